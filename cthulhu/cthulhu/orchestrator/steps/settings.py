"""Keeps the `config` of service and cluster specs in Ceph's configuration database."""

from __future__ import annotations

from collections.abc import Iterator
from hashlib import sha256

from ...requests.plan import Command, Plan
from ..daemon_types import type_of
from ..snapshot import ClusterSnapshot
from ..specs import ServiceSpec
from . import failure_domain
from .step import Finding, Step, by_monitors

KEY = "config "
REPORTER_LEVEL = "mon_osd_reporter_subtree_level"


def steps(snapshot: ClusterSnapshot) -> Iterator[Finding]:
    if snapshot.current:
        yield from missing(snapshot)


def missing(snapshot: ClusterSnapshot) -> Iterator[Step]:
    """If both specs set an option, the service's value wins."""
    gone = {key for key in snapshot.cluster.annotations if key.startswith(KEY)}
    for about, who, name, value in {each[1:3]: each for each in desired(snapshot)}.values():
        key = f"{KEY}{who} {name}"
        gone.discard(key)
        if not is_set(snapshot, who, name, value):
            mark = _mark(value)
            command = ("config set", {"who": who, "name": name, "value": value})
            yield _step(f"Setting {name} of {who}", command, key, about).annotating(key, mark)
    for key in sorted(gone):
        _, who, name = key.split(" ", 2)
        command = ("config rm", {"who": who, "name": name})
        yield _step(f"Unsetting {name} of {who}", command, key, "config").annotating(key, None)


def desired(snapshot: ClusterSnapshot) -> Iterator[tuple[str, str, str, str]]:
    """Service, section, option and value. The section `mds.home` holds for `mds.home.n1`."""
    config = snapshot.cluster.policy.get("config", {})
    # Ceph marks an OSD down when OSDs of two hosts report it, and otherwise only after 15 minutes
    if failure_domain.is_one_host(snapshot) and REPORTER_LEVEL not in config.get("global", {}):
        yield "config", "mon", REPORTER_LEVEL, "osd"
    for who, options in config.items():
        yield from (("config", who, name, value) for name, value in options.items())
    for applied in snapshot.services:
        who = section_of(applied.spec)
        for name, value in applied.spec.config.items():
            yield applied.name, who, name, as_text(value)


def section_of(spec: ServiceSpec) -> str:
    return type_of(spec.service_type).entity(spec.service_id or "").rstrip(".")


def is_set(snapshot: ClusterSnapshot, who: str, name: str, value: str) -> bool:
    return snapshot.cluster.annotations.get(f"{KEY}{who} {name}") == _mark(value)


def _mark(value: str) -> str:
    return sha256(value.encode()).hexdigest()[:16]  # some values are secrets


def as_text(value: object) -> str:
    return str(value).lower() if isinstance(value, bool) else str(value)


def _step(headline: str, command: Command, key: str, about: str) -> Step:
    plan = Plan(kind="rados", headline=headline, commands=[command])
    return by_monitors(plan, key=key, about=about)
