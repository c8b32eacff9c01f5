"""The times in which a cluster counted as lost, as activities of the report."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime

from calamari_api.resources.report import ReportActivity

from ..base.clock import iso
from ..cluster.health_log import NO_CONTACT
from ..cluster.monitor import ClusterMonitor

CONTACT = "contact"


@dataclass
class _State:
    last_ended: ReportActivity | None = None


def note_return(cluster: ClusterMonitor) -> None:
    """Keep the end of a loss at its first heartbeat, because it may fall between two passes."""
    lost = _open_loss(cluster)
    if lost and not cluster.stale:
        cluster.view.state(_State).last_ended = _loss(lost, iso(cluster.update_time))


def recent_losses(cluster: ClusterMonitor) -> list[ReportActivity]:
    """Return the loss that has ended last, and the one that lasts."""
    ended, lost = cluster.view.state(_State).last_ended, _open_loss(cluster)
    return [*filter(None, [ended, _loss(lost) if lost else None])]


def _open_loss(cluster: ClusterMonitor) -> datetime | None:
    """Return the time of the last heartbeat before a loss whose end has not been noted."""
    since = cluster.health_log.since(NO_CONTACT)
    ended = cluster.view.state(_State).last_ended
    is_noted = since and ended and ended.started_at == iso(since)
    return None if is_noted else since


def _loss(since: datetime, ended_at: str | None = None) -> ReportActivity:
    return ReportActivity(
        kind=CONTACT,
        object=iso(since),
        headline="The cluster was out of contact",
        started_at=iso(since),
        ended_at=ended_at,
    )
