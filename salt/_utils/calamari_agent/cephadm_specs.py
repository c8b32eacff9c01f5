"""Previews and applies service specs through cephadm. The secrets that it keeps never leave the agent."""

from __future__ import annotations

import errno
import json
import re
from collections.abc import Iterator, Mapping
from typing import Any

from .mon_client import MonClient, decoded
from .orchestrator import MGR, exported_specs
from .own_commands import Arguments, replying
from .protocol.orchestrator import APPLY, PREVIEW, service_name
from .protocol.problems import CommandError
from .protocol.secret_rule import HIDDEN, hidden_text, holds_a_secret, names_a_secret

NO_DRY_RUN = ("nfs", "smb", "jaeger-tracing")
"""For the first two, the dry run fails if the service is new, and changes its ranks in the manager's
memory if it is not. The last one stands for several services."""
NO_PLAN = ("osd", "ingress")
"""The dry run validates these, but that of OSDs has no result yet, and that of an ingress ignores the
daemons that exist."""
NVMEOF_DEFAULT_POOL = ".nvmeof"


def preview(client: MonClient, arguments: Arguments) -> list[dict[str, Any]]:
    """For each of `specs`. `add` and `remove` are missing if cephadm has no usable plan."""
    stored, found = exported_specs(client), []
    for given in arguments["specs"]:
        known = stored.get(service_name(given), {})
        spec = _with_secrets(given, known, service_name(given))
        kind, is_same = spec["service_type"], _flat(spec) == _flat(known)
        row: dict[str, Any] = {"unchanged": is_same, "drops": _dropped(spec, known)}
        # cephadm exports a spec for OSDs that have none, and does not accept it back
        if _has_harmless_dry_run(spec) and not (is_same and kind == "osd"):
            plans = _send(client, spec, dry_run=True, format="json")
            if not isinstance(plans, list):
                raise CommandError(errno.EIO, "cephadm's dry run has not answered with JSON")
            if kind not in NO_PLAN:
                _require_same_name(spec, plans[-1])
                row |= {name: plans[-1][name] for name in ("add", "remove")}
        found.append(row)
    return found


def _has_harmless_dry_run(spec: Mapping[str, Any]) -> bool:
    """Tell whether cephadm's dry run of this spec leaves the cluster as it is.

    After Ceph 20, a dry run creates the default pool of NVMe-oF, and deletes the inline certificate
    of a service that is to use a reference.
    """
    options = _flat(spec)
    if spec["service_type"] in NO_DRY_RUN:
        return False
    if spec["service_type"] == "nvmeof" and options.get("pool") in (None, "", NVMEOF_DEFAULT_POOL):
        return False
    return options.get("certificate_source") != "reference"


def _require_same_name(spec: Mapping[str, Any], plan: Mapping[str, Any]) -> None:
    """Raise CommandError if cephadm would store the spec as another service than the checked one."""
    name = service_name(spec)
    planned_name = plan.get("service_name", name)
    if planned_name != name:
        why = f"{name}: cephadm calls this service {planned_name}. Correct or remove service_id"
        raise CommandError(errno.EINVAL, why)


def apply(client: MonClient, arguments: Arguments) -> Any:
    name = service_name(arguments["spec"])
    known = exported_specs(client).get(name, {})
    return _send(client, _with_secrets(arguments["spec"], known, name))


def _send(client: MonClient, spec: Mapping[str, Any], **options: Any) -> Any:
    if spec["service_type"] == "host":
        raise CommandError(errno.EINVAL, "cephadm adds the host of a host spec even in a dry run")
    text = json.dumps(spec, ensure_ascii=False)
    code, out, message = client.raw({"prefix": "orch apply", **options}, text.encode(), MGR)
    if not code:
        return decoded(out)
    if message.startswith("Traceback"):
        message = message.strip().splitlines()[-1]
    for secret in _secrets(spec):  # its errors repeat parts of the spec
        message = message.replace(secret, HIDDEN).replace(repr(secret)[1:-1], HIDDEN)
    raise CommandError.from_reply(code, f"{service_name(spec)}: {hidden_text(message)}")


def _with_secrets(given: Any, known: Any, path: str) -> Any:
    """Raises CommandError unless it is certain which secret each `(hidden)` stands for."""
    if HIDDEN not in str(given):
        return given
    if isinstance(given, dict):
        old = known if isinstance(known, dict) else {}
        return {
            key: _with_secrets(new, old.get(key), f"{path}.{key}") for key, new in given.items()
        }
    if _stands_for(given, known):
        return known
    raise CommandError(
        errno.EINVAL, f"{path} has {HIDDEN}, but is new or has been edited: give its whole value"
    )


def _stands_for(shown: Any, known: Any) -> bool:
    if shown == HIDDEN:
        return known is not None
    if isinstance(shown, list) and isinstance(known, list):
        return len(shown) == len(known) and all(map(_stands_for, shown, known))
    if isinstance(shown, dict) and isinstance(known, dict):
        return shown.keys() == known.keys() and all(_stands_for(shown[k], known[k]) for k in shown)
    if isinstance(known, str):
        return shown in (known, hidden_text(known), f"{known.partition('=')[0]}={HIDDEN}")
    return bool(shown == known)


def _flat(spec: Mapping[str, Any]) -> dict[str, Any]:
    """cephadm takes an option both inside and outside of `spec`."""
    options = {**spec, **(spec.get("spec") or {})}
    return {name: value for name, value in options.items() if name not in ("spec", "service_name")}


def _dropped(spec: Mapping[str, Any], known: Mapping[str, Any]) -> list[str]:
    """The options with a certificate or a secret that the stored spec has, and this one lacks."""
    return [
        name
        for name, value in _flat(known).items()
        if not _flat(spec).get(name)
        if any(_secrets(value, name)) or re.search("-BEGIN .*CERTIFICATE-", str(value))
    ]


def _secrets(value: Any, name: str = "") -> Iterator[str]:
    if isinstance(value, Mapping):
        for key, inner in value.items():
            yield from _secrets(inner, name if names_a_secret(name) else key)
    elif isinstance(value, list):
        for inner in value:
            yield from _secrets(inner, "secret" if "PRIVATE KEY-----" in str(value) else name)
    elif value and isinstance(value, str) and (names_a_secret(name) or holds_a_secret(value)):
        yield value


COMMANDS = {PREVIEW: replying(preview), APPLY: replying(apply)}
