"""The `config` of services and documents stands in Ceph's configuration database, for as long as they have it."""

from __future__ import annotations

from collections.abc import Iterator
from hashlib import sha256

from ...requests.plan import Command, Plan
from ..daemon_types import type_of
from ..world import World
from .step import Finding, Step, by_monitors

KEY = "config "


def steps(world: World) -> Iterator[Finding]:
    if not world.current:
        return
    yield from missing(world)


def missing(world: World) -> Iterator[Step]:
    """Of an option that is wanted twice, the service's value holds."""
    gone = {key for key in world.cluster.noted if key.startswith(KEY)}
    for about, who, name, value in {each[1:3]: each for each in wanted(world)}.values():
        key = f"{KEY}{who} {name}"
        gone.discard(key)
        mark = sha256(value.encode()).hexdigest()[:16]  # some values are secrets
        if world.cluster.noted.get(key) != mark:
            command = ("config set", {"who": who, "name": name, "value": value})
            yield _step(f"Setting {name} of {who}", command, key, about).noting(key, mark)
    for key in sorted(gone):
        _, who, name = key.split(" ", 2)
        command = ("config rm", {"who": who, "name": name})
        yield _step(f"Unsetting {name} of {who}", command, key, "config").noting(key, None)


def wanted(world: World) -> Iterator[tuple[str, str, str, str]]:
    """Service, section, option and value. The section `mds.home` holds for `mds.home.n1`."""
    for who, options in world.cluster.policy.get("config", {}).items():
        yield from (("config", who, name, value) for name, value in options.items())
    for wish in world.services:
        who = type_of(wish.spec.service_type).entity(wish.spec.service_id or "").rstrip(".")
        for name, value in wish.spec.config.items():
            yield wish.name, who, name, as_text(value)


def as_text(value: object) -> str:
    return str(value).lower() if isinstance(value, bool) else str(value)


def _step(headline: str, command: Command, key: str, about: str) -> Step:
    plan = Plan(kind="rados", headline=headline, commands=[command])
    return by_monitors(plan, key=key, about=about)
