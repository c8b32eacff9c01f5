"""Case: all that is known about an incident, and the clues that are found in it."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from typing import NamedTuple

from calamari_api.resources.difference import DifferenceRow
from calamari_api.resources.incident import TimelineEntry

from ..monitoring.health.affected import affected
from .evidence import Round
from .layout import Layout

STRONG, MODERATE = 70, 45
"""The scores from which the evidence against a suspect is called so."""
LEAD = 60.0
"""Seconds by which the trouble may be older than its first sign."""


class Subject(NamedTuple):
    """What a clue points to."""

    kind: str
    key: str
    name: str
    host: str | None = None
    osds: tuple[int, ...] = ()


class Clue(NamedTuple):
    subject: Subject
    weight: int
    reason: str
    accuses: bool = True
    """False: it only supports what another clue accuses."""


class Note(NamedTuple):
    topic: str
    text: str


@dataclass(frozen=True)
class Case:
    opened_at: float
    layout: Layout
    now: Round
    before: Round | None = None
    """The previous round: counters are compared with it."""
    changes: Sequence[tuple[float, DifferenceRow]] = ()
    timeline: Sequence[TimelineEntry] = ()
    first_checks: dict[str, list[str]] = field(default_factory=dict)
    """The health checks as they were before the incident."""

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


def osds_in(lines: Iterable[str]) -> list[int]:
    """The OSDs that these lines of health checks name."""
    return [int(it.id) for it in affected("", lines) if it.kind == "osd"]


def names_of(osds: Iterable[int]) -> str:
    return listed([f"osd.{it}" for it in sorted(osds)])


def listed(names: Sequence[str], most: int = 6) -> str:
    if len(names) > most:
        return f"{', '.join(names[: most - 1])} and {len(names) - most + 1} others"
    return " and ".join(filter(None, (", ".join(names[:-1]), *names[-1:])))
