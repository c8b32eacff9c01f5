"""Who has stopped a daemon through Calamari, and when. The stored requests are the record."""

from __future__ import annotations

import time
from collections.abc import Iterable

from calamari_api.resources.daemon import StopRow

from ..base.clock import iso
from ..base.hooks import Hooks
from ..persistence import requests as journal
from ..persistence.models import UserRequestRecord
from ..persistence.store import Store
from ..requests.collection import RequestCollection
from ..requests.user_request import State, UserRequest
from .host_runner import KIND
from .hosts import HostInventory
from .reports import ACTIVE, DaemonReport
from .steps.step import ON_BEHALF

STOP = "ceph_daemon.stop"
FUNCTIONS = (STOP, "ceph_daemon.start", "ceph_daemon.restart", "ceph_daemon.redeploy")
OVER = "ran_again"
"""Set in the `progress` of a stop: a daemon that was started in a shell leaves no request."""

Key = tuple[str, str]
"""Host and name of a daemon."""
StopsByDaemon = dict[Key, UserRequestRecord]


class Stops:
    """Keeps the last stop of each daemon until it runs again."""

    def __init__(self, store: Store, hosts: HostInventory, requests: RequestCollection) -> None:
        self._store = store
        self._hosts = hosts
        self._requests = requests
        self._last: dict[str, StopsByDaemon] = {}
        """By fsid."""

    def register(self, hooks: Hooks) -> None:
        hooks.on_restore.append(self.restore)
        self._requests.on_end.append(self._on_end)
        self._hosts.on_change.append(self._drop_running)

    def restore(self) -> None:
        for record in self._store.run(journal.completed, KIND, FUNCTIONS):
            self._take(record)

    def of(self, fsid: str) -> StopsByDaemon:
        """Includes the stops in progress, because a daemon ends before its request does."""
        executing = [
            request.record
            for request in self._requests.under_way(fsid)
            if request.state is not State.NEW and _function(request.record) == STOP
        ]
        return self._last.get(fsid, {}) | {_key(record): record for record in executing}

    def _on_end(self, request: UserRequest) -> None:
        if request.state is State.COMPLETE and _function(request.record) in FUNCTIONS:
            self._take(request.record)

    def _take(self, record: UserRequestRecord) -> None:
        stops = self._last.setdefault(record.fsid or "", {})
        if _function(record) == STOP and not record.progress.get(OVER):
            stops[_key(record)] = record
        else:
            stops.pop(_key(record), None)

    def _drop_running(self, fsids: Iterable[str]) -> None:
        for fsid in fsids:
            stops = self._last.get(fsid, {})
            for key in [key for key, record in stops.items() if self._has_run(record)]:
                record = stops.pop(key)
                progress = {**record.progress, OVER: True}
                self._store.later(journal.save, record.id, {"progress": progress})

    def _has_run(self, record: UserRequestRecord) -> bool:
        """Whether a report from after the stop shows the daemon as active."""
        minion_id, name = record.params["note"]["minion"], _key(record)[1]
        report = self._hosts.report(minion_id)
        if report is None or record.completed_at is None:
            return False
        ahead = self._hosts.clock_of(minion_id) - time.time()
        return report.sent_at - ahead > record.completed_at.timestamp() and any(
            daemon.name == name and daemon.state in ACTIVE
            for daemon in report.daemons_of(record.fsid or "")
        )


def stop_row(record: UserRequestRecord | None, daemon: DaemonReport) -> StopRow | None:
    """None for a daemon that has failed: it must have been started since."""
    if record is None or daemon.state != "stopped":
        return None
    note = record.params["note"]
    # Earlier releases did not record why the reconciler stopped a daemon
    if ON_BEHALF not in note and note.get("step"):
        return StopRow("", iso(record.submitted_at), "request", record.id)
    reason, user = note.get(ON_BEHALF, ("request", record.user))
    return StopRow(user, iso(record.submitted_at), reason, record.id)


def _function(record: UserRequestRecord) -> str | None:
    return record.params["commands"][0][0] if record.kind == KIND else None


def _key(record: UserRequestRecord) -> Key:
    return record.params["note"]["host"], record.params["commands"][0][1]["name"]
