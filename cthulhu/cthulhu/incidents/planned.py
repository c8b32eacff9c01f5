"""Which outages the register of work explains. Nothing else counts as planned.

Work may begin and end between two rounds of evidence, so an open incident records each piece of
work that may stop daemons, with the time in which it was in the register."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

import msgspec

from calamari_api.resources.work import Kind, State

from ..cluster.osd_map import OsdMap
from ..work.claims import Claims, Work

RETURN_GRACE_SECONDS = 120.0
"""Work can end when it has started a daemon, which is before Ceph marks that daemon up."""
NOTICE_DELAY_SECONDS = 15.0
"""The maps and the register are seen at different times."""
MAX_RECORDED_WORK = 500
ANY_OSD = "osd.*"


class PlannedWork(msgspec.Struct):
    """It is stored, so a new field needs a default."""

    id: str
    kind: Kind
    name: str
    user: str
    daemons: list[str]
    since: float
    ended_at: float | None = None
    has_stopped_daemons: bool = False

    @property
    def takes_hosts_down(self) -> bool:
        """Return whether its daemons may also vanish without an orderly stop."""
        return self.kind in (Kind.RESERVATION, Kind.MAINTENANCE)

    def covers(self, daemon: str) -> bool:
        return daemon in self.daemons or (daemon.startswith("osd.") and ANY_OSD in self.daemons)


def record_work(
    recorded: list[PlannedWork], present: Iterable[Work], osd_map: OsdMap, moment: float
) -> None:
    """Bring the recorded work up to date with the work that is in the register now."""
    running = {entry.id: entry for entry in recorded if entry.ended_at is None}
    for work in present:
        if not (daemons := _daemons_of(work, osd_map)):
            continue
        if entry := running.pop(work.id, None):
            entry.daemons = sorted({*entry.daemons, *daemons})
        else:
            recorded.append(
                PlannedWork(work.id, work.kind, work.name, work.user, sorted(daemons), moment)
            )
    for entry in running.values():
        entry.ended_at = moment
    del recorded[:-MAX_RECORDED_WORK]


def _daemons_of(work: Work, osd_map: OsdMap) -> set[str]:
    """Return the daemons that this work may stop."""
    if work.absence:
        return set(Claims([work]).absent_daemons(osd_map))
    if work.kind is Kind.MAINTENANCE and work.state is not State.NEEDS_PERSON:
        # It is cephadm's, or it is starting its daemons again
        return {f"osd.{osd}" for osd in osd_map.osds_on(work.object)}
    if work.kind is Kind.OSD_REMOVAL:
        return {f"osd.{work.object}"}
    restarts_osds = work.kind is Kind.UPGRADE or (
        work.kind is Kind.ROLLING_RESTART and work.object.partition(".")[0] == "osd"
    )
    return {ANY_OSD} if restarts_osds and work.state in (State.RUNNING, State.WAITING) else set()


def work_behind(
    recorded: Sequence[PlannedWork],
    daemon: str,
    went_down_at: float,
    *,
    is_orderly: bool,
    still_down_at: float | None = None,
) -> PlannedWork | None:
    """Return the work that explains this outage of a daemon, from its beginning until now."""
    for work in reversed(recorded):
        if not work.covers(daemon) or not (is_orderly or work.takes_hosts_down):
            continue
        if went_down_at < work.since - NOTICE_DELAY_SECONDS:
            continue
        if work.ended_at is None:
            return work
        is_late = bool(still_down_at and still_down_at > work.ended_at + RETURN_GRACE_SECONDS)
        is_taken_over = any(other.ended_at is None and other.covers(daemon) for other in recorded)
        if went_down_at <= work.ended_at + NOTICE_DELAY_SECONDS and (is_taken_over or not is_late):
            return work
    return None
