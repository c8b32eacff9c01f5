"""Every operation of every URL of the web process, and the bodies that the global ones take."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from functools import cache
from typing import Any

from django.urls import URLResolver, get_resolver
from hypothesis import Phase, find, settings
from hypothesis.strategies import from_regex

from tests.fixtures.web.routes import example
from tests.fixtures.web.two_clusters import OURS
from tools.api_reference.routes import split

VERBS = ("get", "post", "put", "patch", "delete")


@dataclass(frozen=True)
class Operation:
    method: str
    template: str
    """As OpenAPI writes it, with `{id}`."""
    patterns: Mapping[str, str]
    """Of the parameters in the path."""

    def __str__(self) -> str:
        return f"{self.method} {self.template}"

    @property
    def words(self) -> list[str]:
        """Its path below the API and the cluster."""
        path = re.sub(r"^/api/v[12]/(cluster/\{fsid\}/)?|^/|(\.json|/)$", "", self.template)
        if path.startswith(("metrics", "render")) and not self.template.startswith("/api/"):
            return ["graphite", *path.split("/")]
        return ["ui"] if path.startswith(("(?!static/)", "manual")) else path.split("/")

    def url(self, **given: Any) -> str | None:
        """None if a value does not fit."""
        values = {name: example(name, pattern) for name, pattern in self.patterns.items()}
        values |= {name: str(value) for name, value in given.items() if name in self.patterns}
        fits = all(re.fullmatch(self.patterns[name], value) for name, value in values.items())
        return self.template.format(**values) if fits else None


@cache
def operations() -> list[Operation]:
    found = []
    for pattern, view in _patterns(get_resolver(), ""):
        pieces = list(split(pattern))
        template = "/" + "".join(f"{{{name}}}" if name else _text(piece) for name, piece in pieces)
        kind = getattr(view, "view_class", None) or getattr(view, "cls", None)
        verbs = getattr(view, "actions", None) or [it for it in VERBS if hasattr(kind, it)] or VERBS
        patterns = {name: piece for name, piece in pieces if name}
        for verb in sorted({*verbs, "options"} - {"head"}):
            found.append(Operation(verb.upper(), template, patterns))
    return found


def _patterns(resolver: URLResolver, prefix: str) -> Iterator[tuple[str, Any]]:
    for entry in resolver.url_patterns:
        pattern = prefix + str(entry.pattern).removeprefix("^").removesuffix(r"\Z")
        if isinstance(entry, URLResolver):
            yield from _patterns(entry, pattern)
        else:
            yield pattern, entry.callback


@cache
def _text(pattern: str) -> str:
    plain = pattern.replace(r"\.", ".").replace("/?", "")
    if re.fullmatch(pattern, plain):
        return plain
    once = settings(database=None, max_examples=1, phases=(Phase.generate,), derandomize=True)
    return find(from_regex(pattern, fullmatch=True), lambda _: True, settings=once)


def body_of(operation: Operation, ids: Mapping[str, Any]) -> Any:
    """A valid body that names the objects in `ids` wherever it can; `{}` if none is known."""
    fsid, host = ids["cluster"], ids["host"]
    resource, last = operation.words[0], operation.words[-1]
    change = {
        "alert_rule": {"threshold": 0.7},
        "disk": {"kept_empty": True},
        "host": {"labels": ["mine"]},
        "key": {"status": "rejected"},
        "orchestrator": {"paused": False},
    }.get(resource, {})
    if operation.method in ("PATCH", "DELETE") and last == resource and resource in ids:
        return [{"id": ids[resource], **(change if operation.method == "PATCH" else {})}]
    if operation.method == "PATCH":
        return change
    document = {"document": {"fsid": fsid, "hosts": [host], "mon": {"count": 1}}}
    rule = {"name": "new", "scope": "osd", "measure": "fill", "threshold": 0.6, "fsid": fsid}
    call = {"method": "PATCH", "path": f"cluster/{fsid}/pool/1", "body": {"size": 2}}
    return {
        "adopt": {"fsid": fsid},
        "alert_mute": {"id": ids["alert_mute"]},
        "alert_rule": rule,
        "board": {"name": "new", "graphs": [{"graph": "osd_ops", "fsid": fsid}]},
        "cluster": {"host": host},
        "commands": {"changes": [call]},
        "debug_job": {"cmd": "ceph.selftest_exception"},
        "host": {"name": host, "cluster": OURS},
        "light": {"light": "ident", "on": True},
        "plan": document,
        "plan_revert": {"version": 1},
        "preview": {"kind": "switch"} if resource == "recovery_plan" else {},
        "purge": {"confirm": ids["cluster_spec"]},
        "revert": {"version": 1},
        "silence": {"fsid": fsid, "duration": 60, "reason": "new"},
        "start_upgrade": {"version": "18.2.7"},
    }.get(last, document if resource == "cluster_spec" and operation.method == "PUT" else {})
