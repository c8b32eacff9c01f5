"""Finds the option that slows an OSD's backfills, but not its recovery of degraded PGs."""

from __future__ import annotations

from collections.abc import Sequence

from ..cluster import replies
from ..cluster.config_dump import RunningOption
from ..cluster.osd_map import OsdMap
from ..cluster.releases import numbers
from ..cluster.view import ClusterView
from ..errors import CommandRefused
from ..rados.holds.backfill_limit import (
    BEST_EFFORT_LIMIT,
    OF_PROFILES,
    PROFILE,
    SLEEP,
    BackfillLimit,
)

QUEUE = "osd_op_queue"
MCLOCK_SINCE = 17, 2, 7
"""Before that, mClock had one class for all backfills and recoveries."""
WPQ_SINCE = (20,)
"""Since then, degraded PGs have a sleep of their own."""
HARD_DISK_SLEEP = 0.1
"""Ceph's default of `osd_recovery_sleep_hdd`."""
_OF_THE_MONITORS = "default", "mon"
"""The sources of a value that the monitors' database overrides."""
BATCH = 100


def limits_of(view: ClusterView, osds: Sequence[int]) -> dict[int, BackfillLimit | str]:
    """Return for each OSD how to limit it, or why that cannot be done. Raises CalamariError."""
    found: dict[int, BackfillLimit | str] = {}
    while len(found) < len(osds):
        asked = osds[len(found) : len(found) + BATCH]
        commands = [("config show", {"who": f"osd.{osd}", "__target__": ["mgr"]}) for osd in asked]
        try:
            shown = view.asker.ask(commands, resume=False)
        except CommandRefused as error:
            if error.status != 404:
                raise
            shown = [*error.results, []]  # the manager knows nothing of an OSD that is down
        for osd, reply in zip(asked, shown, strict=False):
            options = replies.read(reply or [], list[RunningOption], "config show")
            found[osd] = limit_of(view.osd_map, osd, {it.name: it for it in options})
    return found


def limit_of(osd_map: OsdMap, osd: int, running: dict[str, RunningOption]) -> BackfillLimit | str:
    """Return the limit for an OSD that runs with these options, or why it can have none."""
    metadata = osd_map.metadata_by_id.get(osd)
    version = numbers(metadata.ceph_version) if metadata else ()
    if not (running and version):
        return "Ceph does not tell which scheduler is in use"
    usual_queue = "mclock_scheduler" if version >= (17,) else "wpq"
    queue = running[QUEUE].value if QUEUE in running else usual_queue
    if queue == "wpq":
        limit = _under_wpq(osd, running, version)
    elif queue == "mclock_scheduler":
        limit = _under_mclock(osd, running, version)
    else:
        return f"the scheduler {queue} has no limit that Calamari knows"
    if isinstance(limit, str):
        return limit
    for name in limit.options():
        if name in running and running[name].source not in _OF_THE_MONITORS:
            return f"{name} is set locally, as in ceph.conf, which overrides the monitors"
    return limit


def _under_wpq(
    osd: int, running: dict[str, RunningOption], version: tuple[int, ...]
) -> BackfillLimit | str:
    if version < WPQ_SINCE:
        return "under wpq before Ceph 20, a limit would also slow the recovery of degraded PGs"
    sleeps = {f"{SLEEP}_hdd": HARD_DISK_SLEEP}
    for name in (SLEEP, f"{SLEEP}_hdd", f"{SLEEP}_hybrid", f"{SLEEP}_ssd"):
        if name in running:
            sleeps[name] = _number(running[name])
    # The limit must never let backfills go faster, whichever of these applies to the OSD's disks
    return BackfillLimit(osd, SLEEP, usual_sleep=sleeps.get(SLEEP) or max(sleeps.values()))


def _under_mclock(
    osd: int, running: dict[str, RunningOption], version: tuple[int, ...]
) -> BackfillLimit | str:
    if version < MCLOCK_SINCE:
        return "before Ceph 17.2.7, mClock's limit would also slow the recovery of degraded PGs"
    if PROFILE in running and running[PROFILE].value == "custom":
        return "the mClock profile is custom, and Calamari leaves that as it is"
    # An OSD that starts with the profile `custom` reserves nothing for recovery or for clients
    shares = tuple(
        (name, f"{_number(option):g}")
        for name, option in sorted(running.items())
        if name.startswith(OF_PROFILES) and name.endswith(("_res", "_wgt")) and _number(option)
    )
    if not shares:
        return "Ceph does not tell the values of the mClock profile"
    return BackfillLimit(osd, BEST_EFFORT_LIMIT, shares)


def _number(option: RunningOption) -> float:
    return replies.read(option.value, float, "config show")
