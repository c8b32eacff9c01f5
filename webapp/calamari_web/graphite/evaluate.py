"""Metrics for the API, without HTTP: the values and names that `/graphite` would show.

Safe to call from any view: the work is done in an engine (pool.py), and only the caller waits.
"""

from __future__ import annotations

from collections.abc import Sequence

from .pool import pool
from .wire import Job, Node, NodesAnswer, NodesOf, Refusal, Reply, Series, SeriesAnswer, SeriesOf

__all__ = ["MetricsError", "Node", "Series", "find", "series"]


class MetricsError(Exception):
    """A query failed. `field` names the invalid parameter, if any (`target`, `query`, `from`,
    `max_points`).

    Codes: `invalid`, `too_much` (400); `metrics_busy`, `metrics_too_slow`, `metrics_unavailable`
    (503).
    """

    def __init__(self, refusal: Refusal) -> None:
        super().__init__(refusal.detail)
        self.status = refusal.status
        self.code = refusal.code
        self.detail = refusal.detail
        self.field = refusal.field


def series(
    targets: Sequence[str], start: int, end: int, max_points: int | None = None
) -> list[Series]:
    """Evaluate the targets (paths, patterns or expressions), in order.

    Times are seconds since 1970; points lie after `start`, up to `end`. Series longer than
    `max_points` are consolidated (by `consolidateBy`, else averaged). A target that matches nothing
    adds nothing. Raises MetricsError.
    """
    reply = ask(SeriesOf(list(targets), int(start), int(end), max_points))
    assert isinstance(reply, SeriesAnswer)
    return reply.series


def find(pattern: str) -> list[Node]:
    """Series and branches whose names match, ordered by path; `ceph.cluster.*.osd.*` finds the
    branches of OSDs. Raises MetricsError."""
    reply = ask(NodesOf(pattern))
    assert isinstance(reply, NodesAnswer)
    return reply.nodes


def ask(job: Job) -> Reply:
    """Run a job. Raises MetricsError if it is refused."""
    reply = pool().ask(job)
    if isinstance(reply, Refusal):
        raise MetricsError(reply)
    return reply
