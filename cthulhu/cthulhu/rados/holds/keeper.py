"""Holds: stores who holds which setting. A greenlet for each cluster makes Ceph follow."""

from __future__ import annotations

import logging
import time
from collections.abc import Callable, Hashable, Iterable, Iterator, Sequence
from contextlib import suppress
from copy import copy
from datetime import datetime
from uuid import uuid4

import gevent
from gevent.event import Event
from gevent.lock import RLock
from msgspec.structs import replace

from calamari_api.resources.work import Kind, State

from ...base.clock import from_epoch, iso
from ...base.hooks import Hooks
from ...cluster.monitor import ClusterMonitor
from ...errors import CalamariError, NotFound
from ...events.eventer import Eventer
from ...persistence.store import Store
from ...requests.caller import Caller
from ...requests.collection import RequestCollection
from ...work.claims import Claim, HeldByWork, Work
from ...work.objects import NO_OBJECTS
from ...work.register import Register, Source
from ...work.table import Table
from ..flags.scopes import ScopedFlag
from .hold import PERSON, Hold, Holder, why_pending
from .raising import RatioRaising
from .settings import SET, UNSET, Flag, FullRatio, Setting
from .writer import Writer

log = logging.getLogger(__name__)

PASS_INTERVAL_SECONDS = 1.0


class Holds:
    """Its methods wait for the database, but never for a cluster."""

    def __init__(
        self,
        store: Store,
        eventer: Eventer,
        requests: RequestCollection,
        cluster_of: Callable[[str], ClusterMonitor],
        work: Register,
    ) -> None:
        self._requests = requests
        self._cluster_of = cluster_of
        self.work = work
        self.lock = RLock()
        self.table = Table(store, "hold", Hold, lambda hold, _: work.on_change(hold.fsid))
        self.writer = Writer(self.table, self.lock, eventer, requests, work)
        self._woken: dict[str, Event] = {}
        """Of each cluster whose greenlet runs."""

    def register(self, hooks: Hooks) -> None:
        source = Source(Kind.SETTING, self._list, self.table.fsids, [self.table.load], False)
        self.work.sources.append(source)
        hooks.on_start.append(self._resume)
        self._requests.register(RatioRaising())
        self._requests.on_end.append(lambda request: self._wake(request.record.fsid or ""))

    def find(self, fsid: str, setting: Setting) -> Hold | None:
        holds = self.table.of(fsid)
        return next((hold for hold in holds if hold.setting.identity == setting.identity), None)

    def flags(self, fsid: str) -> dict[ScopedFlag, Hold]:
        holds = self.table.of(fsid)
        return {hold.setting.scoped: hold for hold in holds if isinstance(hold.setting, Flag)}

    def forget_cluster(self, fsid: str) -> None:
        with self.lock:
            self.table.drop(self.table.of(fsid))

    # For work

    def of(self, fsid: str, work: str) -> list[Hold]:
        """Return what this work holds, and what is still being restored for it."""
        return [hold for hold in self.table.of(fsid) if hold.concerns(work)]

    def settings_of(self, fsid: str, work: str) -> list[Setting]:
        return [hold.setting for hold in self.table.of(fsid) if hold.holder(work)]

    def claims_of(self, fsid: str, work: str) -> list[Claim]:
        return [hold.claim_of(work) for hold in self.of(fsid, work)]

    def why_pending(self, fsid: str, work: str) -> str:
        return why_pending(self.of(fsid, work))

    def keep(self, fsid: str, holder: Holder, settings: Iterable[Setting]) -> None:
        """Let the holder have exactly these settings."""
        wanted = {setting.identity: setting for setting in settings}
        with self.lock:
            holds = self._current(fsid)
            for identity, setting in wanted.items():
                hold = holds.get(identity) or new_hold(fsid, setting)
                hold.follow_holder(setting)
                former = hold.holder(holder.work)
                hold.add(replace(holder, since=former.since if former else time.time()))
                self.table.save(hold)
            for identity, hold in holds.items():
                if identity not in wanted and (former := hold.holder(holder.work)):
                    hold.remove([former])
                    self.table.save(hold)
        self._wake(fsid)

    def release(self, fsid: str, work: str) -> None:
        self.keep(fsid, Holder(work, "", ""), ())

    # For users

    def set_flag(
        self,
        fsid: str,
        scoped: ScopedFlag,
        reason: str,
        expires_at: datetime | None,
        caller: Caller,
    ) -> str:
        """Set a flag, or take over one that is set. Return the id of the request."""
        cluster = self._cluster_of(fsid)
        cluster.require_writable()
        expiry = expires_at.timestamp() if expires_at else None
        with self.lock:
            former = self._current(fsid).get(Flag(scoped))
            hold = copy(former) if former else new_hold(fsid, Flag(scoped))
            hold.add(Holder(PERSON, caller.user, reason, False, time.time(), expiry))
            return self._write_flag(cluster, hold, former, SET, caller)

    def unset_flag(self, fsid: str, scoped: ScopedFlag, caller: Caller) -> str:
        """Unset a flag, and return the id of the request. Raises HeldByWork."""
        cluster = self._cluster_of(fsid)
        cluster.require_writable()
        with self.lock:
            former = self._current(fsid).get(Flag(scoped))
            if former is None:
                return self._requests.submit(fsid, scoped.plan(False, cluster.name), caller)
            for work, claim in self.work.claims(fsid).held_as(former.claim):
                if not claim.yields_to_people:
                    raise HeldByWork(f"{work.holding(claim)}. End that work first")
            hold = copy(former)
            hold.remove(hold.holders)
            return self._write_flag(cluster, hold, former, UNSET, caller)

    def _write_flag(
        self, cluster: ClusterMonitor, hold: Hold, former: Hold | None, value: str, caller: Caller
    ) -> str:
        hold.before = UNSET
        return self.write_now(cluster, hold, former, value, caller)

    def write_now(
        self, cluster: ClusterMonitor, hold: Hold, former: Hold | None, value: str, caller: Caller
    ) -> str:
        """Store `hold` in place of `former`, and return the id of its request. It needs `lock`."""
        try:
            return self.writer.submit(cluster, [(hold, value)], caller)
        except Exception:  # a change that got no request must not stay recorded
            if former:
                self.table.save(former)
            else:
                self.table.drop([hold])
            raise
        finally:
            self._wake(hold.fsid)

    def _list(self, fsid: str) -> Iterator[Work]:
        """List the settings that belong to no other work, and that Calamari has yet to restore."""
        for hold in self.of(fsid, PERSON):
            owner = hold.owner
            if owner is None or (hold.holders and owner.expires_at is None):
                continue
            expires_at = owner.expires_at or 0.0
            is_due = not hold.holders or expires_at < time.time()
            status = f"It expires at {iso(from_epoch(round(expires_at)))}"
            reason = f" ({owner.reason})" if owner.reason else ""
            verb = "Unsetting" if isinstance(hold.setting, Flag) else "Restoring"
            name = hold.setting.scoped.id if isinstance(hold.setting, Flag) else hold.id
            when = "at its expiry"
            if isinstance(hold.setting, FullRatio):
                name, when = "full_ratio", "when there is room again"
                status = f"It is raised from {hold.before} to {hold.setting.value}. {status}"
            yield Work(
                kind=Kind.SETTING,
                object=name,
                headline=f"{verb} {hold.claim} {when}{reason}",
                state=State.WAITING,
                status=hold.status if hold.failure or not hold.holders else status,
                user=owner.user,
                started_at=from_epoch(owner.since),
                acts_on=NO_OBJECTS if is_due else hold.claim.acts_on,
                progress=() if is_due else None,
            )

    # After a restore

    def take_over(self, fsid: str, newer: Sequence[Hold], known_work: set[str]) -> None:
        """Add the holds of the database that a backup has replaced, and doubt all values.

        A holder that the backup does not know expires as soon as the cluster is resumed.
        """
        for hold in newer:
            older = self.find(fsid, hold.setting)
            leaving = [holder for holder in hold.holders if holder.work not in known_work]
            hold.remove([holder for holder in leaving if holder.work != PERSON])
            if not hold.holders and hold.owner:
                hold.add(replace(hold.owner, work=PERSON, is_needed=False, expires_at=time.time()))
            for holder in older.holders if older else ():
                hold.add(hold.holder(holder.work) or holder)
            hold.id = older.id if older else hold.id
            hold.request = ""
            self.table.save(hold)
        for hold in self.table.of(fsid):
            hold.is_in_effect = False
            self.table.save(hold)

    # Passes

    def _current(self, fsid: str) -> dict[Hashable, Hold]:
        holds = self.table.of(fsid)
        with suppress(CalamariError):
            for hold in holds:
                hold.follow_bucket(self._cluster_of(fsid).view.osd_map)
        return {hold.setting.identity: hold for hold in holds}

    def _resume(self) -> None:
        for fsid in self.table.fsids():
            self._wake(fsid)

    def _wake(self, fsid: str) -> None:
        if fsid in self._woken:
            self._woken[fsid].set()
        elif self.table.of(fsid):
            self._woken[fsid] = Event()
            gevent.spawn(self._run, fsid)

    def _run(self, fsid: str) -> None:
        woken = self._woken[fsid]
        while self.table.of(fsid):
            woken.clear()
            try:
                self.writer.run(self._cluster_of(fsid))
            except NotFound:
                log.debug("The holds of %s wait until it reports again", fsid)
            except Exception:  # the settings must still be restored one day
                log.exception("A pass over the holds of %s failed", fsid)
            woken.wait(PASS_INTERVAL_SECONDS)
        del self._woken[fsid]


def new_hold(fsid: str, setting: Setting) -> Hold:
    return Hold(id=str(uuid4()), fsid=fsid, created_at=time.time(), setting=setting)
