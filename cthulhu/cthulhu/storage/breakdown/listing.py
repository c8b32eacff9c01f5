"""The objects of a pool by prefix, from a measurement.

The agent lists slices of the pool's hash range. Each slice is a random sample, so a listing that
ends early is extrapolated.
"""

from __future__ import annotations

import time
from collections import Counter
from collections.abc import Callable
from dataclasses import dataclass, field
from math import inf
from typing import NamedTuple

import msgspec

from calamari_agent.protocol import space as agent
from calamari_api.breakdown import LARGEST, LargeObject

from ...cluster import agent_commands
from ...cluster.command_output import typed
from ...cluster.view import ClusterView
from ...unclean.words import counted
from . import raw
from .claims import SLACK, UNCOUNTED
from .subject import Progress, Steps, Subject

OBJECTS_IN_SLICE = 1000
JOB_SECONDS = 3.0
KEPT_SECONDS = 86400.0
MAX_GROUPS = 200_000
"""Further prefixes are counted as one group."""


class Prefix(NamedTuple):
    namespace: str
    text: str


OTHERS = Prefix("", "")
Recogniser = Callable[[list[Prefix]], set[Prefix]]
"""Returns those that belong to a service."""


class _Reply(msgspec.Struct):
    slices: int
    """How many were listed."""
    groups: list[tuple[str, str, int, int]]
    """Namespace, prefix, objects and bytes."""


@dataclass
class Listing:
    when: float
    """Epoch seconds at which it began."""
    stored: int
    """That of the pool when it began."""
    slices: int
    listed: int = 0
    objects: Counter[Prefix] = field(default_factory=Counter)
    sizes: Counter[Prefix] = field(default_factory=Counter)
    """The holes in an object count too, so these are upper bounds."""
    known: set[Prefix] = field(default_factory=set)
    """Those that a service has recognised. They stay its own after it has deleted them."""

    @property
    def is_complete(self) -> bool:
        return self.listed >= self.slices

    def bytes_of(self, prefix: Prefix) -> int:
        return self.sizes.get(prefix, 0) * self.slices // self.listed

    def growth(self, subject: Subject) -> int:
        """Return by how much the pool has grown since, or 0."""
        return max(subject.figures.stored - self.stored, 0)

    def has_shrunk(self, subject: Subject) -> bool:
        return subject.figures.stored < self.stored * (1 - UNCOUNTED) - SLACK

    def upper_bound(self, size: int, subject: Subject) -> float:
        """Return the most that objects which had this size can hold now."""
        return size + self.growth(subject) if self.is_complete else inf

    def unknown(self) -> list[Prefix]:
        """Return the prefixes that no service has recognised, the largest first."""
        found = (prefix for prefix in self.sizes.keys() - self.known if self.sizes[prefix])
        return sorted(found, key=lambda prefix: (-self.sizes[prefix], prefix))

    def largest_unknown(self) -> list[LargeObject]:
        return [self._large(prefix) for prefix in self.unknown()[:LARGEST]]

    def _large(self, prefix: Prefix) -> LargeObject:
        objects = counted(self.objects[prefix] * self.slices // self.listed, "object")
        where = f" in the namespace {prefix.namespace}" if prefix.namespace else ""
        return LargeObject(
            resource="prefix",
            id=f"{prefix.namespace}/{prefix.text}" if prefix.namespace else prefix.text,
            name=f"{prefix.text}*" if prefix.text else "(other names)",
            bytes=self.bytes_of(prefix),
            message=f"It has {objects}{where}.{_origin_of(prefix.text)}",
        )


def _origin_of(text: str) -> str:
    if text.startswith("benchmark_"):
        return " `rados bench` has left them, and `rados cleanup` removes them."
    if text.startswith(agent.IMAGE_DATA):
        return " They are the data of an image that no pool with the application rbd lists."
    return ""


class _Listings(dict[int, Listing]):
    """By the id of the pool."""


def last(view: ClusterView, pool_id: int) -> Listing | None:
    found = view.state(_Listings).get(pool_id)
    return found if found and time.time() - found.when < KEPT_SECONDS else None


def measure(subject: Subject, recognise: Recogniser) -> Steps:
    """List the pool. The listing replaces an earlier one as soon as its first job has ended."""
    view, figures = subject.view, subject.figures
    listing = Listing(time.time(), figures.stored, figures.objects // OBJECTS_IN_SLICE + 1)
    unit = raw.stripe_width(view.osd_map, subject.pool)
    while not listing.is_complete:
        yield Progress(listing.listed / listing.slices, "Listing the pool's objects")
        answer = agent_commands.ask(
            view,
            agent.LIST_OBJECTS,
            agent.LIST_LIMIT + 10,
            pool_id=subject.pool.id,
            first=listing.listed,
            slices=listing.slices,
            unit=unit,
            seconds=JOB_SECONDS,
        )
        reply = typed(answer, _Reply)
        # Before the listing changes, because a reader may run while this waits
        known = recognise([Prefix(*group[:2]) for group in reply.groups])
        _add(listing, reply)
        listing.known |= known
        view.state(_Listings)[subject.pool.id] = listing


def _add(listing: Listing, reply: _Reply) -> None:
    listing.listed += reply.slices
    for namespace, text, objects, size in reply.groups:
        prefix = Prefix(namespace, text)
        if prefix not in listing.sizes and len(listing.sizes) >= MAX_GROUPS:
            prefix = OTHERS
        listing.objects[prefix] += objects
        listing.sizes[prefix] += size
