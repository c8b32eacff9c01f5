"""Planned: what the register of work explains."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence

from calamari_api.resources.work import Kind, State

from ..base.host_names import is_same_host
from ..cluster.maps import HealthCheck
from ..work.claims import FLAG, OSD, Claim, Work, work_id
from .outages import Outage

MOVE_DATA = Kind.MOVEMENT, Kind.OSD_REMOVAL
RESTART_DAEMONS = Kind.UPGRADE, Kind.ROLLING_RESTART, Kind.ROLLING_REBOOT
FOREIGN_RESTART_SECONDS = 300.0
_OWN_FLAGS = re.compile(r"(?:\S+ |osd\.)(\S+) has flags ([a-z,]+)")


class Planned:
    """`stopped` has the daemons that requests stop, each with the id of its request.

    With `is_foreign`, cephadm does the upgrades, and does not say which daemon it is restarting.
    """

    def __init__(self, work: Sequence[Work], stopped: Mapping[str, str], is_foreign: bool) -> None:
        self._all_work = work
        self._work = [entry for entry in work if entry.state is not State.NEEDS_PERSON]
        self._stopped = stopped
        self._is_foreign = is_foreign

    def of_outage(self, outage: Outage, seconds: float) -> Work | None:
        """Return work only if every daemon of the outage is explained. It may need a person."""
        found = [self._of_daemon(*item, seconds) for item in outage.daemons.items()]
        return found[0] if all(found) else None

    def _of_daemon(self, daemon: str, host: str, seconds: float) -> Work | None:
        request = work_id(Kind.REQUEST, self._stopped.get(daemon))
        removed = Claim(OSD, daemon.removeprefix("osd."))
        for work in self._all_work:
            absence = work.absence
            if absence and (daemon in absence.daemons or is_same_host(absence.host, host)):
                return work
            if work.id == request or removed in work.claims:
                return work
            is_upgrade = work.kind is Kind.UPGRADE and work.state is State.RUNNING
            if is_upgrade and self._is_foreign and seconds < FOREIGN_RESTART_SECONDS:
                return work
        return None

    def of_service(self) -> Work | None:
        """Return work that makes PGs peer, recover or slow down while no daemon is down."""
        for work in self._work:
            is_running = work.state is not State.PAUSED and work.kind in RESTART_DAEMONS
            if work.absence or work.kind in MOVE_DATA or is_running:
                return work
        return None

    def of_flags(self, check: HealthCheck) -> Work | None:
        """Return work only if every flag of the check is held."""
        owned = filter(None, (_OWN_FLAGS.fullmatch(line.message) for line in check.detail))
        flags = [(flag, found[1]) for found in owned for flag in found[2].split(",")]
        flags = flags or [(flag, "") for flag in check.summary.message.partition(" ")[0].split(",")]
        found = [self._of_flag(*entry) for entry in flags]
        return found[0] if all(found) else None

    def _of_flag(self, flag: str, target: str) -> Work | None:
        for work in self._all_work:
            for claim in (*work.claims, *work.explains):
                words = claim.name.split() if claim.type == FLAG else [""]
                if words[0] == flag and (words[-1] if len(words) > 1 else "") == target:
                    return work
        return None
