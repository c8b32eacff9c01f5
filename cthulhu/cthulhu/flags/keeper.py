"""FlagKeeper: remembers why flags are set and until when, and unsets them when their time is over."""

from __future__ import annotations

import logging
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from datetime import datetime
from uuid import uuid4

import gevent

from ..clock import now
from ..cluster.monitor import ClusterMonitor
from ..cluster.sync_objects import SyncType
from ..errors import NotFound
from ..events.eventer import Eventer, Severity
from ..hooks import Hooks
from ..persistence import flags as table
from ..persistence.flags import FlagHold
from ..persistence.store import Store
from ..requests.caller import Caller
from ..requests.collection import RequestCollection
from .places import Place

log = logging.getLogger(__name__)

LOOK_EVERY = 1.0
RETRY = 60.0
"""Seconds until an expired flag is unset once more, after the monitors refused it."""
CALAMARI = Caller(user="calamari")

Key = tuple[str, Place]


class FlagKeeper:
    """A hold is what is known about one flag that was set through us.

    It is on disk before the request that sets the flag, and names it, so that a crash between
    the two leaves nothing behind. It ends when the flag has been unset, by whomever: by our
    request, because its time is over or somebody asked, or by hand. Requests wait by themselves
    for a cluster that cannot be reached, and survive restarts.
    """

    def __init__(
        self,
        store: Store,
        eventer: Eventer,
        requests: RequestCollection,
        cluster_of: Callable[[str], ClusterMonitor],
    ) -> None:
        self._store = store
        self._eventer = eventer
        self._requests = requests
        self._cluster_of = cluster_of
        self._holds: dict[Key, FlagHold] = {}
        self._settled: set[str] = set()
        """Requests that are known to have ended well: they need not be looked up again."""
        self._submitting: set[str] = set()
        """Requests that a hold names already, and that are not in the journal yet."""
        self._retry_at: dict[Key, float] = {}

    def restore(self) -> None:
        for hold in self._store.run(table.load):
            self._holds[_key(hold)] = hold

    def register(self, hooks: Hooks) -> None:
        hooks.on_start.append(lambda: gevent.spawn(self._look_forever))
        hooks.on_restore.append(self.restore)
        hooks.on_forget_cluster.append(self.forget_cluster)

    def hold(self, fsid: str, place: Place) -> FlagHold | None:
        return self._holds.get((fsid, place))

    def holds(self, fsid: str) -> dict[Place, FlagHold]:
        return {place: hold for (of, place), hold in self._holds.items() if of == fsid}

    def is_pending(self, hold: FlagHold) -> bool:
        """Is the request that sets the flag still on its way?"""
        return self._phase(hold.set_request) == "pending"

    def set(
        self, fsid: str, place: Place, reason: str, expires_at: datetime | None, caller: Caller
    ) -> str:
        """Set a flag, or take over one that is set; returns the id of the request."""
        with self._new_request() as identifier:
            before = self._holds.get((fsid, place))
            hold = FlagHold(
                fsid, *place, reason, caller.user, now(), expires_at, set_request=identifier
            )
            self._keep(hold)
            plan = place.plan(True, self._cluster_of(fsid).name, reason)
            try:
                return self._requests.submit(fsid, plan, caller, identifier)
            except BaseException:
                if before is None:
                    self._drop(hold)
                else:
                    self._keep(before)
                raise

    def unset(self, fsid: str, place: Place, caller: Caller) -> str:
        """Unset a flag; returns the id of the request. The hold ends with the flag."""
        with self._new_request() as identifier:
            hold = self._holds.get((fsid, place))
            if hold is not None:
                hold.unset_request = identifier
                self._keep(hold)
            plan = place.plan(False, self._cluster_of(fsid).name)
            return self._requests.submit(fsid, plan, caller, identifier)

    @contextmanager
    def _new_request(self) -> Iterator[str]:
        """Its id. The ticker runs while we wait for the disk, and must not take it for lost."""
        identifier = str(uuid4())
        self._submitting.add(identifier)
        try:
            yield identifier
        finally:
            self._submitting.remove(identifier)

    def forget_cluster(self, fsid: str) -> None:
        self._holds = {key: hold for key, hold in self._holds.items() if key[0] != fsid}
        self._store.run(table.forget, fsid)

    # The ticker

    def _look_forever(self) -> None:
        while True:
            gevent.sleep(LOOK_EVERY)
            for hold in list(self._holds.values()):
                try:
                    self.look(hold)
                except Exception:  # the ticker must not die: nobody else ends what has expired
                    log.exception("Looking at the flag %s failed", _key(hold)[1].id)

    def look(self, hold: FlagHold) -> None:
        """Is it time for this one to end, or has it ended?"""
        key = _key(hold)
        if self._holds.get(key) is not hold or self._phase(hold.set_request) == "pending":
            return
        if hold.unset_request is not None:
            self._look_at_unsetting(hold)
            return
        cluster = self._cluster_of(hold.fsid)
        held = cluster.sync_objects.peek(SyncType.OSD_MAP)
        place = key[1]
        if held is not None and not cluster.stale and not place.is_set(held.data):
            if self._phase(hold.set_request) == "complete":
                self._tell(
                    hold, f"Flag {place.words} of cluster '{cluster.name}' was unset by hand"
                )
            self._drop(hold)
        elif self._is_over(key, hold):
            self._expire(hold, cluster.name)

    def _is_over(self, key: Key, hold: FlagHold) -> bool:
        if hold.expires_at is None or hold.expires_at > now():
            return False
        return time.monotonic() >= self._retry_at.get(key, 0.0)

    def _expire(self, hold: FlagHold, cluster: str) -> None:
        place = _key(hold)[1]
        why = f" (set by {hold.set_by}: {hold.reason})" if hold.reason else ""
        self._tell(hold, f"Flag {place.words} of cluster '{cluster}' has expired{why}")
        self.unset(hold.fsid, place, CALAMARI)

    def _look_at_unsetting(self, hold: FlagHold) -> None:
        phase = self._phase(hold.unset_request or "")
        if phase == "pending":
            return
        if phase == "complete":
            self._drop(hold)
            return
        hold.unset_request = None
        self._retry_at[_key(hold)] = time.monotonic() + (RETRY if phase == "failed" else 0.0)
        if phase == "cancelled":
            # Whoever stopped the unsetting wants the flag to stay.
            hold.expires_at = None
        self._keep(hold)

    def _phase(self, request_id: str) -> str:
        """pending, complete, failed or cancelled; `lost` when the journal has no such request."""
        if request_id in self._submitting:
            return "pending"
        if request_id in self._settled:
            return "complete"
        try:
            row = self._requests.get(request_id)
        except NotFound:
            return "lost"
        if row.state != "complete":
            return "pending"
        if row.phase == "complete":
            self._settled.add(request_id)
        return row.phase

    def _tell(self, hold: FlagHold, message: str) -> None:
        osd = hold.target if hold.scope == "osd" else None
        self._eventer.emit(
            Severity.INFO,
            message,
            fsid=hold.fsid,
            service_type="osd" if osd else None,
            service_id=osd,
        )

    def _keep(self, hold: FlagHold) -> None:
        self._store.run(table.save, hold)
        self._holds[_key(hold)] = hold

    def _drop(self, hold: FlagHold) -> None:
        key = _key(hold)
        if self._holds.get(key) is hold:
            del self._holds[key]
            self._retry_at.pop(key, None)
            self._store.run(table.drop, hold.fsid, *key[1])


def _key(hold: FlagHold) -> Key:
    return hold.fsid, Place(hold.flag, hold.scope, hold.target)
