"""Decides when a released host is back. The `why_…` functions are empty if nothing is in the way."""

from __future__ import annotations

import time

from ..availability import live_state
from ..availability.pg_availability import PgAvailability
from ..cluster.osd_map import OsdMap
from ..cluster.sync_objects import SyncType
from ..cluster.view import ClusterView
from ..foreign_orchestrator.state import named
from ..orchestrator.disruptions import GRACE
from ..unclean.held import reasons_of
from ..work.claims import Claims
from ..work.pg_waits import prospect_of, reasons_of_pgs
from .daemons import Daemon, Running
from .reservation import Reservation

REBOOT_GRACE_SECONDS = 90.0
"""A reboot may begin this long after the release: `shutdown -r` waits for a minute. Daemons that
have restarted prove nothing before that, because a package update may have restarted them."""
SPARE_MDS_WAIT_SECONDS = 120.0
HINDERING_FLAGS = "noup", "norecover", "nobackfill", "norebalance"


def may_still_go_down(reservation: Reservation) -> bool:
    return not reservation.is_finished and _since_release(reservation) < REBOOT_GRACE_SECONDS


def why_not_back(reservation: Reservation, running: Running, view: ClusterView) -> str:
    missing = running.missing(_awaited_daemons(reservation), reservation.gateways)
    if missing and not _are_only_spare_mds(missing, reservation, running, view):
        return f"Waiting for {named(missing)} to be back"
    unchanged = _not_seen_to_restart(reservation, running)
    if unchanged and not reservation.is_finished:
        waiting = f"Waiting for {reservation.host} to reboot"
        if may_still_go_down(reservation):  # too early for advice that would end the protection
            return waiting
        return (
            f"{waiting}: no restart of {named(unchanged)} has been seen. If the reboot is over, or "
            f"none is coming, run `calamari reservation release {reservation.host} --finished`"
        )
    if may_still_go_down(reservation) or (unchanged and _since_release(reservation) < GRACE):
        return f"Waiting to see that {reservation.host} stays up"
    return ""


def await_recovery(
    reservation: Reservation, view: ClusterView, osds: list[str], claims: Claims
) -> str:
    """Note the PGs that these OSDs have yet to recover, and return what the reservation waits for."""
    live = live_state.read(view, osds)
    availability = PgAvailability(live, view.osd_map, set())
    own = [pg for pg in live.pgs if pg.epoch is not None]
    awaited = [pg for pg in own if not availability.has_recovered(pg, live.osds)]
    reservation.pgs_to_recover = len(awaited)
    if live.unknown_pgs:
        waiting = f"Waiting for the statistics of {live.unknown_pgs} PGs"
        awaited += [pg for pg in live.pgs if not (pg.active or pg.complete)]
    elif awaited:
        waiting = f"Waiting for {len(awaited)} PGs to recover"
    else:
        return ""
    reasons = reasons_of_pgs(reasons_of(view), (pg.id for pg in awaited))
    prospect = prospect_of(reasons, view.osd_map, claims)
    reservation.needs_person = prospect.needs_person
    return prospect.status(waiting, f"{reservation.host} is back, but some PGs are not clean")


def hindering_flags(reservation: Reservation, osd_map: OsdMap) -> list[str]:
    """Return the flags that keep the host's OSDs from coming up, or else from recovering."""
    osds = live_state.osd_ids(reservation.daemon_names)
    present = {flag for osd in osds for flag in osd_map.flags_of_osd(osd)}
    relevant = HINDERING_FLAGS[1:] if reservation.back_at else HINDERING_FLAGS[:1]
    return [flag for flag in relevant if flag in present]


def outcome_of(reservation: Reservation, running: Running, view: ClusterView) -> str:
    """Return the last status, which says what is still missing."""
    osds = [running.osd_map.osd_by_id[osd] for osd in running.osd_map.osds_on(reservation.host)]
    expected = {*reservation.daemon_names, *(f"osd.{osd.id}" for osd in osds if not osd.destroyed)}
    missing = sorted(expected - running.by_name.keys())
    if not missing:
        return "The host is back, and its PGs have recovered"
    if running.on(reservation.host):
        sentence = f"The host is back without {named(missing)}"
    else:
        sentence = f"The host is not back, and the cluster lacks {named(missing)}"
    summary = view.sync_objects.peek(SyncType.PG_SUMMARY)
    states = summary.data.all if summary else {}
    lacking = [state for state in states if "degraded" in state or "undersized" in state]
    count = sum(states[state] for state in lacking)
    return f"{sentence}. {count} PGs lack a replica" if count else sentence


def _awaited_daemons(reservation: Reservation) -> list[Daemon]:
    """Return the daemons to wait for. When one OSD of a host that was down starts, all should."""
    started = live_state.osd_ids(reservation.daemon_names)
    others = [osd for osd in reservation.down_osds if started and osd not in started]
    return [*reservation.daemons, *(Daemon(f"osd.{osd}", reservation.host) for osd in others)]


def _since_release(reservation: Reservation) -> float:
    return time.time() - (reservation.released_at or 0.0)


def _not_seen_to_restart(reservation: Reservation, running: Running) -> list[str]:
    """Return the daemons that may have run all along.

    A monitor's restart can only be watched, and is missed without contact. So on a host with OSDs,
    only the daemons count whose restart the maps record.
    """
    has_osds = any(daemon.type == "osd" for daemon in reservation.daemons)
    return [
        daemon.name
        for daemon in reservation.daemons
        if daemon.start or not has_osds
        if daemon.name not in reservation.stopped and running.by_name.get(daemon.name) == daemon
    ]


def _are_only_spare_mds(
    missing: list[str], reservation: Reservation, running: Running, view: ClusterView
) -> bool:
    """Return whether these may have been removed. No map tells a removed MDS from a failed one."""
    if any(not name.startswith("mds.") or name in running.deployed for name in missing):
        return False
    is_host_up = reservation.is_finished or running.on(reservation.host)
    if not is_host_up or _since_release(reservation) < SPARE_MDS_WAIT_SECONDS:
        return False
    return not any(code.startswith(("FS_", "MDS_ALL_DOWN")) for code in view.health.checks)
