"""Runs the measurement of a pool: on request, within a budget, and one at a time in a cluster."""

from __future__ import annotations

import logging
import time
from collections.abc import Callable, Sequence

import gevent

from calamari_agent.protocol import space as agent
from calamari_api.breakdown import Measurement

from ...base.clock import iso, now
from ...cluster.osd_map import Pool
from ...cluster.view import ClusterView
from ...errors import CalamariError, Conflict, NotFound, NotReady
from ..rbd import cache
from ..usage.pool_contents import rgw_roles
from . import files, image_snapshots, images, listing, s3, statistics
from .listing import Prefix
from .pool import system_kind
from .subject import Steps, Subject

log = logging.getLogger(__name__)

RESOURCES = ("measurement", "breakdown", "pool")
STATISTICS_TIMEOUT = 60.0
LISTING_SHARE = 0.6
"""Of the budget. A sample of the objects is a good estimate, so the other parts keep some time."""

Part = Callable[[Subject], Steps]


class Measurements:
    """The last measurement of each pool of one cluster."""

    def __init__(self) -> None:
        self.ended = 0
        """How many have ended. Each changes the breakdown."""
        self._by_pool: dict[int, Measurement] = {}
        self._running: gevent.Greenlet[..., None] | None = None

    def of(self, pool_id: int) -> Measurement | None:
        return self._by_pool.get(pool_id)

    def start(self, view: ClusterView, pool: Pool, seconds: int) -> Measurement:
        """Raises Conflict while another one runs."""
        for other in self._by_pool.values():
            if other.state == "running":
                running = view.osd_map.pool_by_id.get(other.id)
                name = running.name if running else other.id
                raise Conflict(f"The pool {name} is being measured: wait for that, or cancel it")
        measurement = Measurement(
            id=pool.id, state="running", started_at=iso(now()), seconds=seconds
        )
        self._by_pool[pool.id] = measurement
        self._running = gevent.spawn(self._run, view, pool, measurement)
        view.announce(RESOURCES)
        return measurement

    def cancel(self, view: ClusterView, pool_id: int) -> None:
        """End it if it runs. The agent's last job ends by itself. Raises NotFound."""
        measurement = self._by_pool.get(pool_id)
        if measurement is None:
            raise NotFound.of("measurement", pool_id)
        if measurement.state == "running" and self._running is not None:
            self._running.kill(block=False)
            self._end(view, measurement, "cancelled", None)

    def _run(self, view: ClusterView, pool: Pool, measurement: Measurement) -> None:
        outcome: tuple[str, str | None] = "failed", "It has ended with an internal error"
        try:
            outcome = _measure(view, pool, measurement)
        except CalamariError as error:
            outcome = "failed", str(error)
        finally:
            if measurement.state == "running":
                self._end(view, measurement, *outcome)

    def _end(
        self, view: ClusterView, measurement: Measurement, state: str, why: str | None
    ) -> None:
        measurement.state = state
        measurement.message = why
        measurement.ended_at = iso(now())
        self.ended += 1
        view.announce(RESOURCES)


def _measure(view: ClusterView, pool: Pool, measurement: Measurement) -> tuple[str, str | None]:
    """Return the final state and its message. A part that fails does not prevent the others."""
    deadline = time.monotonic() + measurement.seconds
    figures = statistics.read(view, STATISTICS_TIMEOUT)
    if pool.id not in figures.pools:
        raise NotReady(f"Ceph has no figures for the pool {pool.name} yet")
    subject = Subject(view, pool, figures)
    parts = _parts_for(subject)
    has_more = subject.figures.clones or "rgw" in pool.application_metadata
    errors, is_late = [], False
    for number, part in enumerate(parts):
        left = deadline - time.monotonic()
        seconds = left * LISTING_SHARE if part is _list_objects and has_more else left
        try:
            with gevent.Timeout(max(seconds, 0), _OutOfTime):
                for progress in part(subject):
                    if view.is_closed:
                        return "cancelled", None
                    measurement.progress = (number + progress.fraction) / len(parts)
                    measurement.message = progress.doing
        except _OutOfTime:
            is_late = True
        except CalamariError as error:
            log.info("Measuring the pool %s: %s", pool.name, error)
            errors.append(str(error))
    if errors:
        return "failed", "; ".join(dict.fromkeys(errors))
    if is_late:
        return "out_of_time", "Its results are estimates. A larger budget makes them exact."
    measurement.progress = 1.0
    return "complete", None


class _OutOfTime(BaseException):
    """It is no Exception, so that no handler on its way takes it for a failed query."""


def _parts_for(subject: Subject) -> list[Part]:
    """Return the parts that have something to read in this pool."""
    pool = subject.pool
    if system_kind(subject):
        return []
    parts: list[Part] = []
    roles = {role for role, _ in rgw_roles(subject.view, pool)}
    if roles <= {"data"}:
        parts.append(_list_objects)
    if images.may_have_images(pool):
        parts.append(_compare_snapshots)
    if "rgw" in pool.application_metadata:
        parts.append(s3.measure)
    return parts


def _list_objects(subject: Subject) -> Steps:
    def recognise(prefixes: Sequence[Prefix]) -> set[Prefix]:
        has_buckets = "rgw" in subject.pool.application_metadata
        of_buckets = {each for each in prefixes if has_buckets and each.text == agent.BUCKETS}
        return (
            of_buckets | images.recognised(subject, prefixes) | files.recognised(subject, prefixes)
        )

    return listing.measure(subject, recognise)


def _compare_snapshots(subject: Subject) -> Steps:
    inventory = cache.last_known(subject.view)  # listing the objects has read it, if it matters
    return image_snapshots.measure(subject, images.stored_in(inventory, subject.pool))
