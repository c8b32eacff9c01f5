"""The calamari-ctl command lines that are equivalent to an API call."""

from __future__ import annotations

import json
import shlex
from collections.abc import Iterator, Sequence
from typing import Any

from calamari_api.inputs import Input, Unset
from calamari_api.resources.cluster import ClusterCreate
from calamari_api.resources.cluster_spec import (
    ClusterAdoption,
    ClusterDeclaration,
    ClusterReversion,
)
from calamari_api.resources.disk import Zap
from calamari_api.resources.host import HostCreate
from calamari_api.resources.host_reservation import (
    HostExtension,
    HostRelease,
    HostReservationCreate,
)
from calamari_api.resources.movement import MovementCreate, MovementUpdate
from calamari_api.resources.osd_removal import OsdRemovalCreate, OsdRemovalUpdate
from calamari_api.resources.rolling_reboot import RollingRebootCreate
from calamari_api.resources.service import ServiceSpecInput
from cthulhu.manager import Manager
from cthulhu.orchestrator.actions.services import checked
from cthulhu.orchestrator.specs import write_specs
from cthulhu.resource import ServiceResource


class CtlResource(ServiceResource):
    """A resource whose calls have equivalent calamari-ctl commands."""

    def commands_for(
        self,
        manager: Manager,
        fsid: str | None,
        method: str,
        rest: Sequence[str],
        attributes: Input | None,
    ) -> Sequence[str]:
        """Empty if calamari-ctl has no such command. Raises Invalid for an invalid service spec."""
        chosen = ["--cluster", fsid] if fsid is not None and len(manager.clusters()) > 1 else []
        if isinstance(attributes, ServiceSpecInput) and fsid and manager.foreign.of(fsid):
            # cephadm has types and options that our own specs lack
            spec = attributes.spec
            text = spec if isinstance(spec, str) else json.dumps(spec)
            return [_line(["service", "apply", "-f", "-", *chosen], text.rstrip() + "\n")]
        return [
            _line([*words, *chosen], text)
            for words, text in lines_for(self.name, method, rest, attributes)
        ]


def lines_for(
    resource: str, method: str, rest: Sequence[str], given: Input | None
) -> Iterator[tuple[list[str], str]]:
    """The words of each command, and what it reads from standard input."""
    override = _option("--force", getattr(given, "force", False))
    for entry in getattr(given, "accept_risks", ()):
        override += _option("--accept-risk", entry)
    plan = _option("--plan-id", getattr(given, "plan_id", None))
    match given:
        case HostCreate(name=name, labels=labels):
            options = [word for label in labels or () for word in ("--label", label)]
            options += _option("--addr", given.addr)
            for pair in (given.location or {}).items():
                options += ["--location", "=".join(pair)]
            yield ["host", "add", name, *options, *override], ""
        case HostReservationCreate(host=host, reason=reason, expires_in=seconds):
            options = [*_option("--reason", reason), "--expires-in", f"{seconds}s"]
            yield ["reservation", "create", host, *options, *override], ""
        case HostRelease(finished=finished):
            yield ["reservation", "release", rest[0], *_option("--finished", finished)], ""
        case HostExtension(expires_in=seconds):
            yield ["reservation", "extend", rest[0], "--expires-in", f"{seconds}s"], ""
        case RollingRebootCreate():
            yield ["reboot", "start", *_of_reboot(given), *override], ""
        case ServiceSpecInput(spec=spec):
            yield _apply(spec, override)
        case OsdRemovalCreate(osd=first, others=others, replace=replace, zap=zap, paced=paced):
            verb, osds = "replace" if replace else "remove", map(str, [first, *others])
            yield (
                ["osd", verb, *_option("--zap", zap), *_option("--paced", paced), *override, *osds],
                "",
            )
        case OsdRemovalUpdate(new_disk=str(path), force=Unset(), zap=Unset(), accept_risks=[]):
            yield ["osd", "new-disk", rest[0], path], ""
        case MovementCreate(kind=kind):
            yield ["movement", kind.replace("_", "-"), *_of_movement(given)], ""
        case MovementUpdate():
            yield ["movement", "update", rest[0], *_of_movement(given)], ""
        case Zap(uuid=uuid):
            host, _, name = rest[0].partition(":")
            path = f"/dev/{name.replace('!', '/')}"
            yield ["disk", "zap", host, path, *_option("--uuid", uuid), *override], ""
        case ClusterDeclaration(document=document):
            text = document if isinstance(document, str) else json.dumps(document)
            yield ["apply", "--name", rest[0], *plan, *override, "-f", "-"], text.rstrip() + "\n"
        case ClusterAdoption(fsid=fsid, storage=storage):
            options = [*_option("--storage", storage), "--cluster", fsid]
            yield ["declared", "adopt", rest[0], *options], ""
        case ClusterReversion(version=version):
            yield ["declared", "revert", rest[0], str(version), *plan, *override], ""
        case ClusterCreate(host=host, address=address, join=join) as new if not new.settings:
            joining = ["--join", *join] if join else []
            yield ["cluster", "create", host, *_option("--address", address), *joining], ""
            yield from map(_apply, new.services)
    match (resource, method, *rest):
        case ("host" | "service", "DELETE", name):
            yield [resource, "remove", *override, name], ""
        case ("host", "POST", name, _, "give_up"):
            yield ["host", "remove", "--dead", *override, name], ""
        case ("host" | "daemon" | "service" | "movement", "POST", name, _, verb):
            yield [resource, verb.replace("_", "-"), *override, name], ""
        case ("host_reservation", "POST", name, _, "cancel"):
            yield ["reservation", "cancel", name], ""
        case ("rolling_reboot", "POST", _, _, verb):
            yield ["reboot", verb], ""
        case ("osd_removal", "DELETE", osd):
            yield ["osd", "keep", osd], ""
        case ("cluster_spec", "DELETE", name):
            yield ["declared", "delete", name], ""
        case ("cluster_spec", "POST", name, _, "purge"):
            yield ["declared", "delete", name, "--confirm", name], ""
        case ("cluster_spec", "POST", name, _, "release"):
            yield ["declared", "release", name], ""
        case ("orchestrator", "POST", fsid, _, "give_up"):
            yield ["cluster", "give-up", *override, fsid], ""


def _option(name: str, value: object) -> list[str]:
    """Nothing for an empty value, and only the name for true."""
    return [name] if value is True else [name, str(value)] if value else []


def _of_movement(given: Input) -> Iterator[str]:
    for name, value in given.given().items():
        if name in ("weights", "rules"):
            for each in value:
                yield from (f"--{name[:-1]}", "=".join(map(str, each.values())))
        elif name == "windows":
            yield from (word for each in value or ["Mon-Sun"] for word in ("--window", each))
        elif name == "accept_risks":
            yield from (word for each in value for word in ("--accept-risk", each))
        elif name != "kind":
            shown = ",".join(value) if isinstance(value, list) else value
            shown = f"{value}B" if name == "max_bytes" else "none" if value is None else shown
            yield from _option(f"--{name.replace('_', '-')}", shown)


def _of_reboot(given: RollingRebootCreate) -> list[str]:
    return [
        *_option("--hosts", ",".join(given.hosts)),
        *_option("--no-update-packages", not given.update_packages),
        *_option("--only-if-needed", given.only_if_needed),
        *("--return-within", f"{given.return_within}s"),
        *(word for each in given.windows for word in ("--window", each)),
        *_option("--time-zone", given.windows and given.time_zone),
    ]


def _apply(spec: Any, override: Sequence[str] = ()) -> tuple[list[str], str]:
    return ["service", "apply", *override, "-f", "-"], write_specs([checked(spec)])


def _line(words: Sequence[str], text: str) -> str:
    line = shlex.join(["calamari-ctl", *words])
    end, taken = "END", set(text.splitlines())
    while end in taken:
        end += "_"
    return f"{line} <<'{end}'\n{text}{end}" if text else line
