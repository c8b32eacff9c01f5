"""A real Manager on `ModelCeph` and a virtual clock, with the calls that an operator makes."""

from __future__ import annotations

import logging
from functools import cache
from random import Random
from types import SimpleNamespace

import gevent
import msgspec

from calamari_api.resources.cluster_spec import PlannedRow
from calamari_ctl import stored_work
from cthulhu.base.clock import now
from cthulhu.config import Config
from cthulhu.declared.storage.controller import StorageController
from cthulhu.declared.storage.entry import Entry
from cthulhu.errors import CalamariError
from cthulhu.manager import Manager
from cthulhu.monitoring.alerts import measures
from cthulhu.orchestrator.snapshot import HostState
from cthulhu.persistence import orchestrator
from cthulhu.requests.user_request import State
from cthulhu.resource import Caller, ClusterResource, discover
from cthulhu.rpc_server.cluster_calls import ClusterCalls
from cthulhu.rpc_server.service_calls import ServiceCalls
from cthulhu.storage.cephfs import ranks
from tests.fixtures.orchestrator.model import FSID

from . import stand_ins
from .model_ceph import ModelCeph
from .model_mirror import SECOND
from .virtual_time import TICK_SECONDS, VirtualTime

GLOBAL = "host", "orchestrator", "work_pause", "recovery_plan"
NEW_VERSION = "18.2.7"
resources = cache(lambda: discover(()))


class Site:
    def __init__(self, monkeypatch, config: Config, seed=0):
        self.clock = VirtualTime(monkeypatch)
        self.chance = Random(seed)
        self.ceph = ModelCeph(self.chance)
        self.events, self.sent, self.after_tick = [], [], lambda: None
        self.stalled, self.failing = set(), set()
        """The commands that hang, and those that fail."""
        self.slowness = self.crashes_per_write = 0.0
        self._is_calling = self._has_crashed = False
        self.second_site, self.caller = None, Caller("ada")
        self._config, self._journal, self._declared = config, {}, None
        self._store = stand_ins.MemoryStore(self._may_crash)
        for name, value in {
            "storage.cephfs.ranks.live": ranks.mirrored,
            "movement.calculator.read": stand_ins.read_placement,
            "movement.calculator._add_monitors": lambda *_: None,
            "movement.calculator.run": stand_ins.calculate,
            "rados.osds.safety.safe_to_destroy": stand_ins.safe_to_destroy,
            "orchestrator.safety_checks.safe_to_destroy": stand_ins.safe_to_destroy,
            "recovery.prerequisites.checks": lambda *_: [],
        }.items():
            monkeypatch.setattr(f"cthulhu.{name}", value)
        monkeypatch.setattr(logging.Logger, "exception", _raise_again)
        hosts = [host.desired for host in self.ceph.hosts.values()]
        for row in (self.ceph.cluster, *hosts, *self.ceph.services.values()):
            self._store.run(orchestrator.save, row)
        self.restart()

    # The server

    def _may_crash(self):
        """Stop this greenlet and each that writes later, until the next tick restarts cthulhu."""
        if gevent.getcurrent().parent and not self._is_calling:
            self._has_crashed |= self.chance.random() < self.crashes_per_write
            if self._has_crashed:
                gevent.sleep(1e6)

    def _load(self):
        self.clock.kill_all()
        self._has_crashed = False
        self.manager = manager = Manager(self._config, resources(), store=self._store)
        manager.eventer.emit = lambda severity, message, **_: self.events.append(message)
        manager.work.load()
        return manager

    def restart(self):
        """Kill cthulhu wherever it waits, and start it again."""
        manager, self._seen = self._load(), None
        self.monitor = stand_ins.Monitor(self.ceph, manager.servers)
        self.monitor.slowness = self.slowness
        manager.cluster_table._monitors[FSID] = self.monitor
        if self.second_site:
            self._connect_second_site()
        manager.maintenance._offer_check(FSID)
        manager.hosts.state_of = self._state_of
        manager.hosts.report = lambda minion: self._reports[minion.partition(".")[0]]
        manager.requests.drivers = dict.fromkeys(manager.requests.drivers, self._driver)
        engine = manager.orchestrator
        engine.before_pass.clear()
        engine.after_pass.clear()
        self._report()
        engine._load_disruptions()
        manager.requests.resume()
        for feature in (manager.holds, manager.maintenance, manager.movements, manager.recovery):
            feature._resume()
        self._start_spec()

    def _connect_second_site(self):
        self.second_site = stand_ins.Monitor(self.ceph, self.manager.servers, SECOND, "second")
        self.manager.cluster_table._monitors[SECOND] = self.second_site

    def plan_recovery(self):
        """Create the plan `dr`, unless it exists, and return its path."""
        if self.second_site is None:
            self._connect_second_site()
            clusters = {"primary": FSID, "secondary": SECOND}
            self.call("POST", "recovery_plan", name="dr", namespaces=["data"], **clusters)
        return "recovery_plan/dr"

    def backup(self):
        return dict(self._store.rows)

    def restore(self, backup):
        replaced = stored_work._unfinished_of(self._load())
        self._store.rows = dict(backup)
        stored_work._pause(self._load(), replaced)
        self.restart()

    def declare(self, pool=None, file_system=None):
        """Apply the storage of a cluster spec with `drift: repair`."""
        entries = [
            Entry("pool", "data", {}, pool or {}),
            Entry("file system", "home", {}, file_system or {}),
        ]
        plan = [msgspec.to_builtins(PlannedRow("Change", storage=entry.key)) for entry in entries]
        version = self._declared[0].version + 1 if self._declared else 1
        row = orchestrator.Declaration("lab", version, FSID, "", plan, now(), "ada")
        self._declared = row, {entry.key: entry for entry in entries}
        self._start_spec()

    def _start_spec(self):
        registry = self.manager.declared
        for controller in registry.all():
            controller.storage.stop()
        if self._declared:
            row, entries = self._declared
            storage = StorageController(row, entries, True, registry.engine, self.manager.eventer)
            registry._controllers["lab"] = SimpleNamespace(
                row=row,
                storage=storage,
                repairs=False,
                work=list,
                document=SimpleNamespace(hostnames=self.ceph.hosts),
            )
            storage.start()

    def _state_of(self, host):
        return HostState(host, self._reports[host.name], self.ceph.hosts[host.name].online)

    def _report(self):
        if self._seen == self.ceph.epoch:
            return
        self._seen, self._reports = self.ceph.epoch, {}
        for name, host in self.ceph.hosts.items():
            facts = {"boot_id": f"boot {self.ceph.boots[name]}", "needs_reboot": name == "n4"}
            self._reports[name] = msgspec.structs.replace(host.report(), facts=facts)
        self.monitor.refresh()
        self.manager.orchestrator.wake([FSID])

    def _driver(self, request, gateway, jobs, commit, set_status):
        def run():
            gevent.sleep(1)
            host = self.ceph.hosts.get(request.plan.note.get("host"))
            names = {command.removeprefix("ceph_daemon.") for command, _ in request.plan.commands}
            if names & self.stalled or not (host.online if host else self.ceph.has_quorum()):
                return
            error = "E: no" if names & self.failing else self._execute(request, host)
            request.record.state = str(State.VERIFYING)
            end = State.FAILED if error else State.COMPLETE
            commit(request, request.move(end, error_message=error))

        return SimpleNamespace(run=run)

    def _execute(self, request, host):
        """Return the request's error. Like the agent's journal, it keeps the first outcome."""
        if request.id not in self._journal:
            self._journal[request.id] = self._send(request, host)
        return self._journal[request.id]

    def _send(self, request, host):
        try:
            for command, given in request.plan.commands:
                self.sent.append((command, given))
                print("    sent:", command, request.plan.note.get("host", ""), str(given)[-110:])
                if host:
                    getattr(self.ceph, command.replace("ceph_daemon.", "_"))(host, given)
                else:
                    self.ceph._by_monitors(command, given)
        except KeyError as missing:
            return f"{missing} does not exist"
        finally:
            self.ceph.epoch += 1
            self._report()
        return ""

    # Time

    def tick(self):
        outs = len(self.ceph.marked_out)
        self.ceph.advance()
        self.ceph.epoch += len(self.ceph.marked_out) - outs
        self._report()
        self.clock.tick()
        if self._has_crashed:
            self.restart()
        self.after_tick()

    def wait(self, seconds):
        for _ in range(round(seconds / TICK_SECONDS)):
            self.tick()

    def reaches(self, condition, seconds):
        for _ in range(round(seconds / TICK_SECONDS)):
            if condition():
                return True
            self.tick()
        return bool(condition())

    def until(self, condition, seconds=1500):
        assert self.reaches(condition, seconds), [(w.headline, w.status) for w in self.work()]

    # Calls

    def call(self, method, path, **body):
        """Call the RPC, and return the decoded reply. Raises CalamariError."""
        if method != "GET":
            print("  ", method, path, body)
        name, *rest = path.split("/")
        resource, fsid = resources()[name], None if name in GLOBAL else FSID
        calls = ClusterCalls if isinstance(resource, ClusterResource) else ServiceCalls

        def run():
            try:
                if method == "GET":
                    return calls(self.manager).read(resource, fsid, rest, {}, None)
                return calls(self.manager).write(resource, fsid, method, rest, body, self.caller)
            except CalamariError as error:
                return error

        self._report()
        self._is_calling = True
        greenlet = self.clock.spawn(run)
        self.clock.run_ready()
        self.until(greenlet.ready)
        self._is_calling = False
        if isinstance(greenlet.value, CalamariError):
            raise greenlet.value
        return msgspec.json.decode(greenlet.value.body or b"null")

    def command(self, path, command, **body):
        return self.call("POST", f"{path}/command/{command}", **body)

    def by_hand(self, command, **given):
        self.ceph._by_monitors(command, given)

    def work(self, kind=None):
        return [work for work in self.manager.work.of(FSID) if kind in (None, work.kind)]

    def pause(self, paused=True):
        self.call("PATCH", f"work_pause/{FSID}", paused=paused)

    def upgrade(self):
        given = {"version": NEW_VERSION, "accept_risks": ["risky_version"]}
        self.command(f"orchestrator/{FSID}", "start_upgrade", **given)

    def reserve(self, host, **more):
        return "host_reservation/" + self.call("POST", "host_reservation", host=host, **more)["id"]

    def granted(self, host, **more):
        path = self.reserve(host, **more)
        self.until(lambda: self.row(path).state == "granted")
        return path

    def row(self, path):
        keeper = self.manager.maintenance
        return keeper.row(keeper.reservations.by_id[path.partition("/")[2]])

    def safe_hosts(self):
        keeper = self.manager.maintenance
        rows = map(keeper.row, keeper.reservations.open(FSID))
        return [row.host for row in rows if row.verdict.state in ("ok", "warning")]

    def alerting(self):
        """Return the reason for each measure whose value is above 0."""
        watched = measures.STALLED, measures.RESERVATION_OVERDUE, measures.UNSAFE_GRANTS
        samples = [self.manager._sampled(FSID, measure) for measure in watched]
        return [
            found.reasons[key] for found in samples for key, value in found.values.items() if value
        ]


def _raise_again(*_):
    """cthulhu's loops log an internal error and go on, which would hide it."""
    raise
