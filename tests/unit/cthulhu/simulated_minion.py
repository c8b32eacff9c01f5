"""A minion and the way to it, simulated: what docs/dev/wire.md and docs/dev/agent.md promise, and faults.

The parts under test are real: RequestCollection, Runner, Jobs, ClusterMonitor, SyncObjects. Only
what lies beyond the gateway's socket, and the database, are simulated, because their faults must
come at an exact moment, hundreds of times a second.
"""

from __future__ import annotations

import errno
import json
import time
import zlib
from collections.abc import Callable
from functools import partial
from typing import Any, cast

import gevent

from cthulhu.base.clock import now
from cthulhu.cluster.monitor import ClusterMonitor
from cthulhu.cluster.servers import ServerMonitor
from cthulhu.config import Config
from cthulhu.errors import GatewayError, GatewayUnavailable
from cthulhu.events.eventer import Eventer
from cthulhu.events.stream import Stream
from cthulhu.orchestrator.host_runner import HostRunner
from cthulhu.orchestrator.hosts import HostInventory
from cthulhu.persistence import clusters, health
from cthulhu.persistence import requests as journal
from cthulhu.persistence.models import UserRequestRecord
from cthulhu.persistence.store import Store
from cthulhu.rados.pools import kinds as pool_kinds
from cthulhu.remote.gateway import Gateway
from cthulhu.remote.jobs import Jobs
from cthulhu.requests.collection import RequestCollection
from cthulhu.requests.user_request import State

from .world import FSID

MINION = "node1"
REJECTED = "the monitors refuse this"


class SimulatedCeph:
    """Pools by name, an epoch, and a count of every creation: creating twice is not the same."""

    def __init__(self) -> None:
        self.epoch = 10
        self.pools: dict[str, int] = {}
        self.creations: list[str] = []
        self.scrubs = 0
        self.refuse = False
        self.pgs_created = True

    def execute(self, prefix: str, arguments: dict[str, Any]) -> None:
        if prefix == "osd pool create":
            self.epoch += 1
            self.creations.append(arguments["pool"])
            self.pools[arguments["pool"]] = len(self.creations)
        else:
            self.scrubs += 1

    def versions(self) -> dict[str, int | str]:
        return {"osd_map": self.epoch, "pg_summary": f"{self.epoch}-{self.pgs_created}"}

    def object(self, sync_type: str) -> dict[str, Any]:
        if sync_type == "osd_map":
            pools = [
                {"pool": number, "pool_name": name, "pg_num": 8, "crush_rule": 0}
                for name, number in self.pools.items()
            ]
            data: dict[str, Any] = {"epoch": self.epoch, "fsid": FSID, "pools": pools}
        else:
            state = "active+clean" if self.pgs_created else "creating+peering"
            by_pool = {str(number): {state: 8} for number in self.pools.values()}
            data = {"by_osd": {}, "by_pool": by_pool, "all": {}}
        return {
            "type": sync_type,
            "fsid": FSID,
            "version": self.versions()[sync_type],
            "encoding": "zlib+json",
            "data": zlib.compress(json.dumps(data).encode()),
        }


class SimulatedMinion:
    """The `ceph` module with its journal. Once dead, it receives nothing, and what it ran is cut off."""

    def __init__(self, ceph: SimulatedCeph) -> None:
        self.ceph = ceph
        self.alive = True
        self.journal: dict[str, dict[str, Any]] = {}
        self.executed: list[str] = []
        self.running: set[str] = set()
        self.die: str | None = None
        """Where the next execution is cut off: "begun", when its "effect" is there, or "finished"
        but not yet returned."""
        self.slow = 0.0
        self.lists_jobs = True
        self.versions_known = True
        self.raises: str | None = None

    def call(self, function: str, arg: list[Any], kwarg: dict[str, Any], jid: str) -> Any:
        """The function's return; raises _Died when the minion does."""
        if function == "ceph.rados_commands":
            self._forbid_late(kwarg["request_key"], kwarg["not_after"])
            return self._rados_commands(arg[2], kwarg["request_key"], jid)
        if function == "ceph.request_outcome":
            return self._outcome(*arg)
        if function == "ceph.get_cluster_objects":
            return {"fsid": FSID, "objects": {name: self.ceph.object(name) for name in arg[1]}}
        if function == "ceph_daemon.trial":
            return self._failure(errno.EADDRINUSE, REJECTED)
        if function == "saltutil.find_job":
            return {"jid": arg[0]} if arg[0] in self.running and self.lists_jobs else {}
        if function == "saltutil.kill_job":
            return None
        raise AssertionError(function)

    def _forbid_late(self, key: str, not_after: float) -> None:
        if time.time() > not_after:
            self.journal.setdefault(key, {"state": "forbidden"})

    def _rados_commands(self, commands: list[Any], key: str, jid: str) -> Any:
        known = self.journal.get(key)
        if known is not None:
            if known["state"] == "finished":
                return known["result"]
            code = errno.ECANCELED if known["state"] == "forbidden" else errno.EOWNERDEAD
            return self._failure(code, known["state"])
        self.journal[key] = {"state": "started", "by": jid}
        self.running.add(jid)
        try:
            self._maybe_die("begun")
            if self.slow:
                gevent.sleep(self.slow)
            if self.raises is not None:
                raise _Raised(self.raises)
            if self.ceph.refuse:
                result = self._failure(errno.EPERM, REJECTED)
            else:
                self.executed.append(key)
                for prefix, arguments in commands:
                    self.ceph.execute(prefix, arguments)
                self._maybe_die("effect")
                result = {
                    "error": False,
                    "error_status": "",
                    "error_code": 0,
                    "results": [None],
                    "versions": self.ceph.versions() if self.versions_known else {},
                    "fsid": FSID,
                }
            self.journal[key] = {"state": "finished", "result": result}
            self._maybe_die("finished")
            return result
        finally:
            self.running.discard(jid)

    def _maybe_die(self, where: str) -> None:
        if self.die == where or not self.alive:
            self.die = None
            self.alive = False
            raise _Died

    def _outcome(self, key: str, forbid: bool = False) -> dict[str, Any]:
        if forbid:
            self.journal.setdefault(key, {"state": "forbidden"})
        entry = self.journal.get(key, {"state": "absent"})
        lost = entry["state"] == "started" and entry["by"] not in self.running
        return {"state": entry["state"], "result": entry.get("result"), "lost": lost}

    def _failure(self, code: int, words: str) -> dict[str, Any]:
        return {
            "error": True,
            "error_status": words,
            "error_code": code,
            "results": [],
            "versions": {},
            "fsid": FSID,
        }


class _Died(Exception):
    pass


class _Raised(Exception):
    pass


class SimulatedGateway:
    """Publishes to the minion and keeps the job cache; loses and delays on demand."""

    def __init__(self, minion: SimulatedMinion) -> None:
        self.minion = minion
        self.up = True
        self.refuses = False
        self.lose_publish = 0
        self.delay_publish = 0
        self.lose_event = 0
        self.lose_return = 0
        self.late: list[Callable[[], None]] = []
        self.cache: dict[str, dict[str, Any]] = {}
        self.on_return: Callable[[str, dict[str, Any]], None] = lambda _jid, _data: None
        self.published: list[str] = []

    @property
    def error(self) -> str | None:
        return None if self.up else "gone"

    def publish(
        self,
        minion_id: str,
        function: str,
        arguments: list[Any],
        jid: str,
        keywords: dict[str, Any] | None = None,
    ) -> None:
        if not self.up:
            raise GatewayUnavailable("gone")
        if self.refuses:
            raise GatewayError("no_minion", f"{minion_id} has no key")
        self.published.append(function)
        job = json.loads(json.dumps([arguments, keywords or {}]))
        commands = function == "ceph.rados_commands"
        if commands and self.lose_publish:
            self.lose_publish -= 1
        elif commands and self.delay_publish:
            self.delay_publish -= 1
            self.late.append(lambda: self._deliver(function, *job, jid))
        else:
            gevent.spawn(self._deliver, function, *job, jid)

    def job(self, jid: str) -> dict[str, dict[str, Any]]:
        if not self.up:
            raise GatewayUnavailable("gone")
        return {MINION: self.cache[jid]} if jid in self.cache else {}

    def deliver_late(self) -> None:
        late, self.late = self.late, []
        for deliver in late:
            gevent.spawn(deliver)

    def _deliver(self, function: str, arg: list[Any], kwarg: dict[str, Any], jid: str) -> None:
        if not self.minion.alive:
            return
        try:
            data = as_salt_returns_it(self.minion.call(function, arg, kwarg, jid))
        except _Died:
            return
        except _Raised as error:
            data = {"return": str(error), "success": False, "retcode": 1}
        if function == "ceph.rados_commands" and self.lose_return:
            self.lose_return -= 1
            return
        self.cache[jid] = data
        if function == "ceph.rados_commands" and self.lose_event:
            self.lose_event -= 1
        elif self.up:
            self.on_return(jid, data)


def as_salt_returns_it(value: Any) -> dict[str, Any]:
    """A dict whose `result` or `success` is false counts as a failure in Salt's eyes."""
    told = (
        [value.get(key, True) for key in ("result", "success")] if isinstance(value, dict) else []
    )
    return {"return": value, "success": all(told), "retcode": int(not all(told))}


class MemoryJournal:
    """Stands for the Store: what counts after a crash is what `save` has taken."""

    def __init__(self) -> None:
        self.rows: dict[str, dict[str, Any]] = {}
        self.maps: dict[str, clusters.StoredMap] = {}
        self.steps: list[tuple[State, State]] = []
        self.crash: str | None = None
        """The next step of a request is the last: the process dies "before" or "after" it."""

    def run(self, function: Callable[..., Any], *args: Any) -> Any:
        gevent.sleep(0)
        if function is journal.insert:
            self.rows[args[0].id] = _columns(args[0])
            return None
        if function is journal.save:
            return self._save(*args)
        if function is journal.get:
            return self.record(args[0]) if args[0] in self.rows else None
        if function is journal.unfinished:
            return [
                self.record(key)
                for key, row in self.rows.items()
                if row["state"] not in journal.FINISHED
            ]
        if function is health.load:
            return [], []
        raise AssertionError(function)

    def later(self, function: Callable[..., Any], *args: Any) -> None:
        if function is journal.save and self.crash != "dead":
            self.rows[args[0]].update(args[1])
        elif function is clusters.keep and self.crash != "dead":
            _, sync_type, version, raw, _ = args
            self.maps[sync_type] = clusters.StoredMap(sync_type, version, now(), raw)

    def record(self, identifier: str) -> UserRequestRecord:
        return UserRequestRecord(**self.rows[identifier])

    def _save(self, identifier: str, changes: dict[str, Any]) -> None:
        if self.crash in ("before", "dead"):
            self.crash = "dead"
            raise gevent.GreenletExit
        row = self.rows[identifier]
        if "state" in changes:
            self.steps.append((State(row["state"]), State(changes["state"])))
        row.update(changes)
        if self.crash == "after":
            self.crash = "dead"
            raise gevent.GreenletExit


def _columns(record: UserRequestRecord) -> dict[str, Any]:
    columns = {field.name: getattr(record, field.name) for field in record._meta.fields}
    for name in ("params", "progress"):
        columns[name] = json.loads(json.dumps(columns[name]))
    return columns


class QuietEventer:
    def __init__(self) -> None:
        self.messages: list[str] = []

    def emit(self, severity: Any, message: str, **_: Any) -> None:
        self.messages.append(message)


class HostsInContact:
    def is_in_contact(self, _minion_id: str) -> bool:
        return True


class NoServers:
    def compare(self, *_: Any) -> None: ...

    def on_osd_map(self, *_: Any) -> None: ...

    def on_mon_map(self, *_: Any) -> None: ...

    def on_mds_map(self, *_: Any) -> None: ...


class SimulatedWorld:
    """One cthulhu over a simulated minion. `restart` is what follows a kill -9."""

    def __init__(self, config: Config) -> None:
        self.config = config
        self.ceph = SimulatedCeph()
        self.minion = SimulatedMinion(self.ceph)
        self.gateway = SimulatedGateway(self.minion)
        self.store = MemoryJournal()
        self.eventer = QuietEventer()
        self._boot()

    def _boot(self) -> None:
        self.jobs = Jobs(cast(Gateway, self.gateway))
        self.gateway.on_return = self.jobs.on_return
        self.stream = Stream()
        self.monitor = ClusterMonitor(
            FSID,
            "ceph",
            self.config,
            cast(Store, self.store),
            self.stream,
            cast(Eventer, self.eventer),
            cast(ServerMonitor, NoServers()),
            self.jobs,
            lambda _: ["pool"],
        )
        self.requests = RequestCollection(
            cast(Store, self.store),
            self.stream,
            cast(Eventer, self.eventer),
            cast(Gateway, self.gateway),
            self.jobs,
            lambda _: self.monitor,
        )
        pool_kinds.register(self.requests)
        hosts = cast(HostInventory, HostsInContact())
        self.requests.drivers["host"] = partial(HostRunner, hosts=hosts, turns={}, check=None)
        maps = list(self.store.maps.values())
        self.monitor.restore(clusters.StoredCluster(FSID, "ceph", now(), maps))
        self.heartbeat()

    def heartbeat(self) -> None:
        """A mon host announces its versions (another host than the minion's)."""
        versions = self.ceph.versions()
        self.monitor.on_heartbeat(MINION, {"versions": versions, "period": 1000, "leader": True})

    def push_map(self) -> None:
        """A monitor's host sends the maps themselves."""
        objects = {name: self.ceph.object(name) for name in ("osd_map", "pg_summary")}
        self.monitor.on_heartbeat(MINION, {"objects": objects, "period": 1000, "leader": True})

    def crash(self) -> None:
        """All greenlets of the requests end where they are; nothing more reaches the journal."""
        self.store.crash = "dead"
        for active in list(self.requests._active.values()):
            active.greenlet.kill(block=True)

    def restart(self) -> None:
        self.crash()
        self.store.crash = None
        self._boot()
        self.requests.resume()

    def state(self, identifier: str) -> State:
        """The state on disk."""
        return State(self.store.rows[identifier]["state"])

    def wait_for(self, condition: Callable[[], Any], seconds: float = 5.0) -> None:
        with gevent.Timeout(seconds):
            while not condition():
                gevent.sleep(0.002)

    def finish(self, identifier: str) -> State:
        """Heal everything but what is late, and wait until the request is finished."""
        if self.store.crash is not None:
            self.restart()
        self.minion.alive, self.minion.die, self.minion.slow = True, None, 0.0
        gateway = self.gateway
        gateway.up, gateway.refuses = True, False
        gateway.lose_publish = gateway.delay_publish = 0
        gateway.lose_event = gateway.lose_return = 0
        self.ceph.pgs_created = True

        def finished() -> bool:
            self.heartbeat()
            return self.state(identifier) in (State.COMPLETE, State.FAILED, State.CANCELLED)

        self.wait_for(finished)
        return self.state(identifier)
