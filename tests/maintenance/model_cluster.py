"""A model in place of `ClusterAccess`, for more runs than real daemons allow. The passes, the tables
and the admission check are the real ones. Requests take a tick, as do recoveries, and outlast a
kill as they do in the journal."""

from __future__ import annotations

import json
from collections import Counter
from contextlib import contextmanager, suppress
from types import SimpleNamespace

import msgspec
from cthulhu.maintenance.records import Reservation, Series
from cthulhu.maintenance.table import Table

from cthulhu.availability.live_state import LiveState, Pg, PoolLimits, osd_ids
from cthulhu.cluster.osd_map import OsdMap
from cthulhu.errors import ClusterUnavailable
from cthulhu.maintenance import daemons, rebooting, reserving
from cthulhu.maintenance.daemons import Daemon, Running
from cthulhu.orchestrator.snapshot import ClusterSnapshot
from cthulhu.persistence import maintenance as rows
from cthulhu.persistence.orchestrator import DesiredCluster

FSID, TICK, MIN_SIZE = "f", 15.0, 2
HOSTS = [f"h{number}" for number in range(6)]
"""Two in each rack."""
HOMES = {f"osd.{number}": host for number, host in enumerate(HOSTS)}
HOMES |= {"mon.a": "h0", "mon.b": "h2", "mon.c": "h4", "mgr.x": "h0", "mgr.y": "h1"}
PGS = [(a, b, c) for a in (0, 1) for b in (2, 3) for c in (4, 5)]


class Killed(BaseException):
    pass


class Model:
    cephadm = None

    def __init__(self, chance, faults=0.0):
        self.chance, self.faults, self.now = chance, faults, 1e9
        self.starts = dict.fromkeys(HOMES, 1)
        self.down, self.behind, self.lost = set(), set(), set()
        self.active, self.flags, self.requests = "mgr.x", {}, {}
        self.boots, self.off_until, self.failing = Counter(), {}, set()
        self._changing, self._disk, self._in_pass = {}, {}, False
        self.restart()

    def restart(self):
        self.reservations = Table(self, "r", Reservation, self._on_save)
        self.series = Table(self, "s", Series, lambda *_: None)
        self.reservations.restore()
        self.series.restore()

    def tick(self):
        self.now += TICK
        self._carry_out()
        table, self._in_pass = self.reservations, True
        try:
            step = reserving.Pass(self, table.open(FSID), table.save, lambda: self.now)
            step.run(self.chance.randrange(9))
            for series in self.series.open(FSID):
                rebooting.Pass(series, table.by_id, step, self.series.save).run()
        except Killed:
            self._in_pass = False
            self.restart()
        self._in_pass = False

    def until(self, condition, ticks=400):
        for _ in range(ticks):
            if condition():
                return
            self.tick()
        raise AssertionError([*self.reservations.open(FSID), *self.series.open(FSID)])

    def reserve(self, host, expires_in=7200):
        name = str(len(self.reservations.by_id))
        given = {"host": host, "expires_in": expires_in, "created_at": self.now}
        self.reservations.save(Reservation(id=name, fsid=FSID, user="a", **given))
        return name

    def release(self, name, finished=False):
        self[name].released_at, self[name].is_finished = self.now, finished
        self.reservations.save(self[name])

    def __getitem__(self, name):
        return self.reservations.by_id[name]

    # What happens to hosts

    def reboot(self, host):
        self.boots[host] += 1
        self.off_until[host] = self.now + TICK * self.chance.randint(1, 8)
        self.down |= on(host)

    def restart_daemons(self, host):
        self.starts |= {name: self.starts[name] + 1 for name in on(host)}

    def _carry_out(self):
        self.behind = {name for name in sorted(self.behind) if self.chance.random() < 0.5}
        for name in sorted(self.down - self.lost):
            if self.off_until.get(HOMES[name], 0) <= self.now:
                self.down.remove(name)
                self.behind.add(name)
                self.starts[name] += 1
        self.flags = {flag: why for flag, why in (self.flags | self._changing).items() if why}
        self._changing = {}
        for request in self.requests.values():
            if not request.completed_at:
                is_failing = (request.host, request.function) in self.failing
                request.completed_at, request.phase = 1, "failed" if is_failing else "complete"
                if not is_failing and request.boot_id == f"boot {self.boots[request.host]}":
                    self.reboot(request.host)

    def require_harmless(self, host):
        """Judged by what really runs, without the admission check."""
        others = [r.host for r in self.reservations.open(FSID) if r.granted_at]
        gone = on(host).union(self.down, *map(on, others))
        usable = {*osd_ids(HOMES.keys() - gone - self.behind)}
        own = [pg for pg in PGS if HOSTS.index(host) in pg]
        assert all(len(usable & {*pg}) >= MIN_SIZE for pg in own), (host, others)
        assert sum(name.startswith("mon") for name in gone) <= 1, (host, others)
        assert self.active not in gone
        assert f"osd.{HOSTS.index(host)}" in self.down or host in [f.target for f in self.flags]

    def _on_save(self, new, old):
        if new.state == "granted" != old.state:
            self.require_harmless(new.host)

    def _may_fail(self, error=Killed):
        if self._in_pass and self.chance.random() < self.faults:
            raise error

    # The Store

    def run(self, function, kind, *more):
        if function is rows.load:
            return [json.loads(text) for (of, _), text in self._disk.items() if of == kind]
        self._may_fail()
        self._disk[kind, more[0]] = json.dumps(more[1])
        return self._may_fail()

    # ClusterAccess

    def running(self):
        self._may_fail(ClusterUnavailable("No monitor answers"))
        up = [name for name in HOMES if name not in self.down]
        osd_map = {
            "epoch": 1,
            "osds": [{"osd": n, "up": int(f"osd.{n}" in up), "in": 1} for n in range(len(HOSTS))],
            "tree": {
                "nodes": [
                    {"id": -1 - n, "name": host, "type": "host", "children": [n]}
                    for n, host in enumerate(HOSTS)
                ]
            },
            "crush_node_flags": {flag.target: ["noout"] for flag in self.flags},
        }
        found = [Daemon(n, HOMES[n], 0 if "mon" in n else self.starts[n]) for n in up]
        monitors = [name for name in HOMES if "mon" in name]
        return Running(found, monitors, self.active, msgspec.convert(osd_map, OsdMap, strict=False))

    def _live(self, names):
        osds, up = frozenset(osd_ids(names)), HOMES.keys() - self.down
        whole = osd_ids(up - self.behind)
        pgs = [Pg(1, True, 1, pg, tuple(o for o in pg if o in whole)) for pg in PGS if osds & {*pg}]
        quorum, managers = ([n[4:] for n in up if kind in n] for kind in ("mon", "mgr"))
        of_osds = osds, dict.fromkeys(osd_ids(up), 1), 0, {1: PoolLimits("p", MIN_SIZE)}, pgs
        return LiveState(1, 0, [*"abc"], quorum, managers, [], [], *of_osds)

    @contextmanager
    def checking(self, running, host):
        others = [r for r in self.reservations.open(FSID) if r.holds_host and r.host != host]
        known = {"reserved": {d.name: r.host for r in others for d in r.daemons}}
        known["live"] = self._live(on(host))
        snapshot = ClusterSnapshot(FSID, "ceph", DesiredCluster(FSID), {}, **known)
        yield daemons.objections(snapshot, running, host)

    def why_not_recovered(self, names):
        return daemons.why_not_recovered(self._live(names), OsdMap(1))

    def fail_manager(self, name):
        self.active = "mgr.y" if name == "mgr.x" else "mgr.x"
        self.down.add(name)
        self._may_fail()

    def is_changing(self, flag):
        return flag in self._changing

    def reason_of(self, flag):
        return self.flags.get(flag)

    def set_flag(self, flag, reason, user):
        self._changing[flag] = reason
        self._may_fail()

    def unset_flag(self, flag, user):
        self.set_flag(flag, None, user)

    def facts_of(self, host):
        facts = {"boot_id": f"boot {self.boots[host]}", "needs_reboot": host == "h3"}
        return facts if self.off_until.get(host, 0) <= self.now else {}

    def request(self, identifier):
        return self.requests.get(identifier)

    def submit(self, identifier, host, function, headline, user, boot_id=None):
        assert identifier not in self.requests
        if boot_id:
            self.require_harmless(host)
        given = {"host": host, "function": function, "boot_id": boot_id, "error_message": "E: no"}
        self.requests[identifier] = SimpleNamespace(completed_at=None, **given)
        self._may_fail()

    def cancel(self, identifier):
        with suppress(KeyError):
            del self.requests[identifier]


def on(host):
    return {name for name, home in HOMES.items() if home == host}
