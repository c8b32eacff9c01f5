"""Case: all that is known about an incident in one round, and the objects that it can point to."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from datetime import datetime
from functools import cached_property
from typing import NamedTuple

from calamari_api.resources.incident import TimelineEntry

from ..cluster.audit_log import LoggedCommand, author
from ..monitoring.health.affected import affected
from ..work.planned import PlannedWork
from .evidence import Crash, Failure, Round
from .layout import Layout
from .wording import names_of

LEAD = 60.0
"""Seconds by which the trouble may be older than its first sign."""
NOTICED_LATE = 10.0
"""Seconds by which a change may be seen later than its effect."""
RECENT_CHANGE = 600.0
"""Seconds before the incident."""


class Subject(NamedTuple):
    """What a hypothesis accuses."""

    kind: str
    key: str
    name: str
    host: str | None = None
    osds: tuple[int, ...] = ()

    @property
    def id(self) -> str:
        return f"{self.kind}:{self.key}"

    @classmethod
    def named(cls, kind: str, name: str) -> Subject:
        return cls(kind, name, name if kind == "daemon" else f"the {kind} {name}")

    @classmethod
    def change_of_pool(cls, name: str) -> Subject:
        return cls("pool", name, f"the change of the pool {name}")


class Change(NamedTuple):
    """Of one object: see `TimelineChange`."""

    when: float
    kind: str
    name: str
    field: str
    before: str | None
    after: str | None


@dataclass(frozen=True)
class Case:
    opened_at: float
    layout: Layout
    now: Round
    before: Round | None = None
    """The previous round: counters are compared with it."""
    timeline: Sequence[TimelineEntry] = ()
    work: Sequence[PlannedWork] = ()

    @cached_property
    def changes(self) -> list[Change]:
        found = []
        for entry in self.timeline:
            if it := entry.change:
                when, field = time_of(entry), it.field or ""
                found += [
                    Change(when, it.kind, name, field, it.before, it.after) for name in it.names
                ]
        return sorted(found, key=lambda change: change.when)

    @cached_property
    def lasting_changes(self) -> list[Change]:
        """The recent ones, the newest first. A change that has been undone does not count, nor does
        undoing one."""
        net: dict[tuple[str, str, str], Change] = {}
        for it in self.changes:
            key = it.kind, it.name, "" if it.kind == "config_option" else it.field
            net[key] = it._replace(before=net.pop(key, it).before)
        since = self.opened_at - RECENT_CHANGE
        return [it for it in reversed(net.values()) if it.when >= since and it.before != it.after]

    @cached_property
    def new_crashes(self) -> list[Crash]:
        """A crash is reported up to ten minutes late, so its own time does not tell."""
        is_old = self.now.checks.get("RECENT_CRASH") == self.now.earlier_checks.get("RECENT_CRASH")
        return [] if is_old else self.now.crashes

    @cached_property
    def logged_failures(self) -> dict[int, Failure]:
        """By OSD. One that is being started again still has the failure of the round before."""
        rounds = (self.before, self.now) if self.before else (self.now,)
        return {
            osd: process.failure
            for each in rounds
            for osd, process in each.processes.items()
            if process.failure and process.failure.when >= self.opened_at - LEAD
            if osd in self.now.down and osd in self.layout.places
        }

    def came_before(self, change: Change) -> bool:
        """A later change is no cause of the incident, and is often an attempt to help."""
        return change.when <= self.opened_at + NOTICED_LATE

    def logged(
        self, pattern: re.Pattern[str], lead: float = LEAD
    ) -> Iterator[tuple[float, re.Match[str]]]:
        """Lines of Ceph's cluster log, from `lead` seconds before the incident on."""
        for entry in self.timeline:
            found = pattern.search(entry.text) if entry.kind == "log" else None
            if found and (when := time_of(entry)) >= self.opened_at - lead:
                yield when, found

    def author_of(self, change: Change, *prefixes: str) -> str | None:
        commands = (
            LoggedCommand(datetime.fromisoformat(it.when), it.who.partition(" ")[0], it.topic)
            for it in self.timeline
            if it.kind == "command" and it.who
        )
        return author(commands, change.when, prefixes)

    def disk(self, osd: int) -> Subject:
        place = self.layout.places.get(osd)
        return (
            self._device("disk", "disk", osd, place.disk) if place and place.disk else self.osd(osd)
        )

    def db_device(self, osd: int) -> Subject:
        return self._device("db_device", "DB device", osd, self.layout.places[osd].db_device)

    def _device(self, kind: str, word: str, osd: int, device: str) -> Subject:
        host = self.layout.host_of(osd)
        osds = self.layout.users_of(host, device)
        identity = self.layout.identities_of(osd).get(device)
        label = f"{device} ({identity})" if identity else device
        name = f"the {word} {label} of {names_of(osds)} on {host}"
        return Subject(kind, f"{host}:{device}", name, host, tuple(osds))

    def osd(self, osd: int) -> Subject:
        host = self.layout.host_of(osd)
        return Subject(
            "osd", str(osd), f"osd.{osd}" + f" on {host}" * bool(host), host or None, (osd,)
        )

    def host(self, host: str) -> Subject:
        return Subject("host", host, f"the host {host}", host, tuple(self.layout.osds_of[host]))

    def link(self, host: str) -> Subject:
        return self.host(host)._replace(kind="link", name=f"the network link of {host}")

    def hosts_or_osds(
        self, osds: Iterable[int], share: float
    ) -> Iterator[tuple[Subject, set[int]]]:
        """A host stands for its OSDs if they are several, and this share of those that are in."""
        by_id = self.layout.osd_map.osd_by_id
        for host, members in self.layout.by_host(osds).items():
            in_use = [it for it in self.layout.osds_of[host] if it in members or by_id[it].in_]
            if len(members) >= max(2, share * len(in_use)):
                yield self.host(host), members
            else:
                yield from ((self.osd(osd), {osd}) for osd in sorted(members))


def time_of(entry: TimelineEntry) -> float:
    return datetime.fromisoformat(entry.when).timestamp()


def osds_in(lines: Iterable[str]) -> list[int]:
    """The OSDs that these lines of health checks name."""
    return [int(it.id) for it in affected("", lines) if it.kind == "osd"]
