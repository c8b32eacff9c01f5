"""The one rule for what is planned: work declares the trouble's objects, and acted on them when it began.

Problems and incidents both use it. Work may end before its effects are judged, so each of them keeps
a record of what work has acted on, and when.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence

import msgspec

from calamari_api.resources.work import Kind

from ..base.host_names import is_same_host
from ..cluster.osd_map import OsdMap
from .claims import Work
from .objects import Objects

RETURN_GRACE_SECONDS = 120.0
"""Work can end when it has started a daemon, which is before Ceph marks that daemon up."""
NOTICE_DELAY_SECONDS = 15.0
"""The maps and the register are seen at different times."""
MAX_RECORDED_WORK = 500
ANY_OSD = "osd.*"
"""Only incidents that 2.4.0 has stored have it."""


class PlannedWork(msgspec.Struct):
    """A time in which work acted on the same objects. It is stored, so a new field needs a default."""

    id: str
    kind: Kind
    name: str
    user: str
    daemons: list[str]
    """They include the OSDs of `hosts`."""
    since: float
    ended_at: float | None = None
    has_stopped_daemons: bool = False
    hosts: list[str] = []
    pools: list[str] = []
    flags: list[str] = []
    is_seen_late: bool = False

    @property
    def takes_hosts_down(self) -> bool:
        """Return whether its daemons may also vanish without an orderly stop."""
        return bool(self.hosts) or self.kind in (Kind.RESERVATION, Kind.MAINTENANCE)

    def covers(self, objects: Objects) -> bool:
        """Return whether it acts on all of these objects. Their daemons are on their hosts."""
        if objects.hosts and all(map(self._has_host, objects.hosts)):
            return True
        if objects.daemons:
            return all(map(self._has_daemon, objects.daemons)) and not self._is_elsewhere(objects)
        if objects.pools:
            return objects.pools.issubset(self.pools)
        return bool(objects.flags) and objects.flags.issubset(self.flags)

    def _has_host(self, host: str) -> bool:
        return any(is_same_host(own, host) for own in self.hosts)

    def _has_daemon(self, daemon: str) -> bool:
        return daemon in self.daemons or (daemon.startswith("osd.") and ANY_OSD in self.daemons)

    def _is_elsewhere(self, objects: Objects) -> bool:
        """Return whether their host only shares its short name with one of these, as OSDs report it."""
        short_names = {host.partition(".")[0].lower() for host in self.hosts}
        return any(host.partition(".")[0].lower() in short_names for host in objects.hosts)


def record_work(
    recorded: list[PlannedWork], present: Iterable[Work], osd_map: OsdMap, moment: float
) -> None:
    """Bring the record up to date with the work that is in the register now."""
    running = [entry for entry in recorded if entry.ended_at is None]
    for work in present:
        entry = _entry_for(work, osd_map, moment)
        if not any(_declared(entry)[1:]):
            continue
        former = next((known for known in running if _declared(known) == _declared(entry)), None)
        if former:
            running.remove(former)
        else:
            recorded.append(entry)
    for entry in running:
        entry.ended_at = moment
    surplus = max(0, len(recorded) - MAX_RECORDED_WORK)
    for entry in [entry for entry in recorded if entry.ended_at is not None][:surplus]:
        recorded.remove(entry)


def work_behind(
    recorded: Sequence[PlannedWork],
    objects: Objects,
    began_at: float,
    *,
    is_orderly: bool = True,
    still_at: float | None = None,
    grace: float = RETURN_GRACE_SECONDS,
    inaccuracy: float = NOTICE_DELAY_SECONDS,
) -> PlannedWork | None:
    """Return the work that explains trouble with these objects, from its beginning on.

    `still_at` is a time at which the trouble was still seen. That may be `grace` seconds after the
    work. `is_orderly` is false for a daemon that is known to have ended without being stopped.
    `began_at` may be too early by `inaccuracy` seconds.
    """
    covering = [work for work in recorded if work.covers(objects)]
    is_going_on = any(work.ended_at is None for work in covering)
    last_end = max((work.ended_at or 0.0 for work in covering), default=0.0)
    if still_at and not is_going_on and still_at > last_end + grace:
        return None
    for work in reversed(covering):
        lead = NOTICE_DELAY_SECONDS if work.is_seen_late else inaccuracy
        is_before = began_at < work.since - lead
        is_after = work.ended_at is not None and began_at > work.ended_at + NOTICE_DELAY_SECONDS
        if not is_before and not is_after and (is_orderly or work.takes_hosts_down):
            return work
    return None


def _entry_for(work: Work, osd_map: OsdMap, moment: float) -> PlannedWork:
    objects = work.acts_on
    for claim in work.claims:
        objects |= claim.acts_on
    osds = {f"osd.{osd}" for host in objects.hosts for osd in osd_map.osds_on(host)}
    return PlannedWork(
        work.id,
        work.kind,
        work.name,
        work.user,
        daemons=sorted(objects.daemons | osds),
        since=moment,
        hosts=sorted(objects.hosts),
        pools=sorted(objects.pools),
        flags=sorted(objects.flags),
        is_seen_late=work.is_seen_late,
    )


def _declared(entry: PlannedWork) -> tuple[object, ...]:
    return entry.id, entry.daemons, entry.hosts, entry.pools, entry.flags
