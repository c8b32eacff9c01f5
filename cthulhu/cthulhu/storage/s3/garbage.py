"""The gateway's garbage, which is the parts of deleted objects, and collecting it."""

from __future__ import annotations

import time
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass, field, replace

import msgspec

from calamari_api.resources.garbage_collection import GarbageCollectionInput

from ...cluster.command_output import typed
from ...cluster.full_read import JOB_TIMEOUT
from ...cluster.queries import QUERY_TIMEOUT
from ...cluster.view import ClusterView
from ...errors import CalamariError, Conflict
from ...requests.factory import RequestFactory
from ...requests.plan import Plan
from .gateways import ask, require_gateway, zone_pools
from .plans import command

MAX_AGE, MAX_AGE_AFTER_CHANGE = 60.0, 3.0
EARLY_RISK = "A client that is still reading a deleted or overwritten object then gets an error"


class ClusterFull(Conflict):
    code, title = "cluster_full", "The cluster is full"


class _InPool(msgspec.Struct):
    buckets: dict[str, int]
    due_at: float


class _Reply(msgspec.Struct):
    pools: dict[str, _InPool]
    read: int
    left: int
    after: dict[str, int]


@dataclass
class Garbage:
    """What the entries that were read from the gateway's queues name."""

    when: float
    pools: dict[str, Counter[str]] = field(default_factory=dict)
    """The bytes in each pool, by the instance of their bucket."""
    due_at: dict[str, float] = field(default_factory=dict)
    """When the last entry of each pool is due."""
    read: int = 0
    length: int = 0
    """The bytes of the queues, of which `read` were read."""

    @property
    def is_exact(self) -> bool:
        return self.read == self.length

    @property
    def scale(self) -> float:
        """The factor that leads from what was read to all of the garbage."""
        return self.length / self.read if self.read else 1.0

    def add(self, reply: _Reply) -> None:
        for name, found in reply.pools.items():
            self.pools.setdefault(name, Counter()).update(found.buckets)
            self.due_at[name] = max(found.due_at, self.due_at.get(name, 0))
        self.read += reply.read
        self.length = self.read + reply.left


@dataclass
class _Known:
    measured: Garbage | None = None
    figures: object = None
    """Those of the pools at the last look."""


def recent(view: ClusterView, figures: object) -> Garbage | str:
    """Return the garbage as one job finds it, or why it cannot be read. The queues are read again
    sooner if the `figures` of the pools have changed."""
    known = view.state(_Known)

    def look() -> Garbage:
        known.figures = figures
        return next(_read(view, QUERY_TIMEOUT))

    cache = view.cache("s3 garbage", lambda: known.measured and known.measured.when)
    max_age = MAX_AGE if figures == known.figures else MAX_AGE_AFTER_CHANGE
    try:
        found: Garbage = cache.get(None, look, max_age).value
    except CalamariError as error:
        return error.detail
    if found.is_exact:
        return found
    if known.measured and known.measured.read > found.read:
        return replace(known.measured, length=found.length)
    return found


def measure(view: ClusterView) -> Iterator[float]:
    """Read all of the queues, and yield the fraction that is done after each job."""
    for found in _read(view, JOB_TIMEOUT):
        view.state(_Known).measured = found
        yield found.read / (found.length or 1)


def _read(view: ClusterView, timeout: float) -> Iterator[Garbage]:
    found, after = Garbage(time.time()), None
    while True:
        reply = typed(ask(view, "gc read", timeout, after=after), _Reply)
        found.add(reply)
        yield found
        if not reply.left:
            return
        after = reply.after


def why_blocked(view: ClusterView) -> str | None:
    """Return why the collection cannot run now: `radosgw-admin` would wait until it can write."""
    full = {pool.name for pool in view.osd_map.pools if "full" in pool.flags}
    roles = zone_pools(view) if full else []
    needed = sorted(name for name, role, _ in roles if role in ("log", "control") and name in full)
    if not needed:
        return None
    return (
        f"The garbage collection cannot run while the pool {needed[-1]} is full. First free other "
        "space, or raise the full ratio for a while"
    )


class GarbageRequestFactory(RequestFactory):
    def create(self, given: GarbageCollectionInput) -> Plan:
        require_gateway(self.view)
        if reason := why_blocked(self.view):
            raise ClusterFull(reason)
        line = ["radosgw-admin", "gc", "process", *["--include-all"] * given.include_all]
        return Plan(
            kind="s3_long",
            headline="Running the garbage collection of the S3 gateway",
            commands=[command("gc process", line, include_all=given.include_all)],
        )
