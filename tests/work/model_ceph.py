"""A model of six managed hosts in three racks, with PGs that move, recover and report late.

It stands for Ceph where thousands of histories are tried; `test_real_histories.py` has the real one.
It uses none of Calamari's checks: `stopped_pgs` counts where the replicas really are.
"""

from __future__ import annotations

import time
from collections import Counter
from copy import deepcopy
from dataclasses import dataclass, field
from functools import cache
from zlib import crc32

from msgspec.structs import replace

from calamari_agent.protocol.movement import UPMAPS
from calamari_agent.protocol.rbd import CHANGE_MANY
from cthulhu.availability.live_state import Pg, PoolLimits
from cthulhu.cluster.crush import (
    ONE,
    Crush,
    CrushBucket,
    CrushDevice,
    CrushItem,
    CrushRule,
    CrushType,
)
from cthulhu.cluster.maps import FileSystem, MdsInfo, MdsMap, RankMap
from cthulhu.cluster.osd_map import Osd, OsdMap, OsdMetadata, Pool, tree_of
from tests.fixtures.orchestrator.model import Model

from .model_mirror import ModelMirror

HOSTS = [f"n{number}" for number in range(1, 7)]
"""osd.0 is on n1, and so on. Each rack has two."""
RULES = "rack", "host"
TYPES = {"osd": 0, "host": 1, "rack": 3, "root": 11}
PLACEMENTS = {"mon": ["n1", "n3", "n5"], "mgr": ["n1", "n4"], "mds": ["n2", "n3", "n4", "n5"]}
PGS_PER_POOL = 6
DOWN_OUT_SECONDS = 200


@dataclass
class ModelPg:
    pool: int
    holders: list[int]
    behind: set[int] = field(default_factory=set)
    """The holders that have missed writes."""


@cache
def _deployed():
    model = Model(len(HOSTS)).bootstrapped()
    for kind, hosts in PLACEMENTS.items():
        name = {"service_id": "home"} if kind == "mds" else {}
        model.apply({"service_type": kind, **name, "placement": {"hosts": hosts}})
    model.settle()
    osds = {"service_type": "osd", "service_id": "all", "data_devices": {"all": True}}
    model.apply(osds | {"placement": {"hosts": HOSTS}})
    model.settle()
    model.steps = []
    model.cluster.policy = {"replace_after": 100}
    return {name: value for name, value in vars(model).items() if name != "_ids"}


class ModelCeph(Model):
    def __init__(self, chance):
        vars(self).update(deepcopy(_deployed()))
        self.chance = chance
        self.racks = {host: f"r{number // 2}" for number, host in enumerate(HOSTS)}
        self.bucket_names = {host: host for host in HOSTS}
        self.weights = dict.fromkeys(self.osds, ONE)
        self.started = Counter()
        self.down_since, self.off_until, self.boots = {}, {}, Counter()
        self.broken = set()
        """The daemons that do not start."""
        self.cluster_flags, self.is_balancer_on, self.max_mds = set(), True, 2
        self.active_manager = "mgr.n1"
        self.is_frozen = self.is_rank_stuck = False
        self.pools, self.pgs, self.upmaps, self.reported = {}, {}, {}, []
        self.mirror = ModelMirror()
        self.harmful_restarts = []
        self.marked_out = []
        """By the monitors, for being down."""
        self._by_monitors("osd pool create", {"pool": "data"})
        self.advance()
        self.advance()

    # What is true

    def running(self):
        return {
            name: host
            for host, there in self.hosts.items()
            for name, daemon in there.daemons.items()
            if daemon.state == "running"
        }

    def up_osds(self):
        return {number for number, osd in self.osds.items() if osd["up"]}

    def stopped_pgs(self, without=()):
        """Return the PGs that are below min_size, or would be with these hosts down."""
        left = self.up_osds() - {HOSTS.index(host) for host in without}
        return {
            pgid
            for pgid, pg in self.pgs.items()
            if len(left.intersection(pg.holders)) < self.pools[pg.pool].min_size
        }

    def has_quorum(self, without=()):
        mons = self.mons()
        return 2 * sum(mon.in_quorum and mon.host not in without for mon in mons) > len(mons)

    def mds_versions(self):
        daemons = (daemon for host in self.hosts.values() for daemon in host.daemons.values())
        return {daemon.version for daemon in daemons if daemon.type == "mds"}

    def flags_of(self, osd):
        of_bucket = self.flags.get(self.bucket_names[HOSTS[osd]], ())
        return {*self.cluster_flags, *self.osds[osd]["state"], *of_bucket}

    def all_flags(self):
        return {flag for osd in self.osds for flag in self.flags_of(osd) if flag.startswith("no")}

    def pool(self, name):
        return next(pool for pool in self.pools.values() if pool.name == name)

    def chosen(self, pgid, weights=None):
        """Stand in for CRUSH."""
        pool, weights = self.pools[int(pgid.partition(".")[0])], self.weights | (weights or {})
        usable = [number for number, osd in self.osds.items() if osd["in"] and weights[number]]
        by_domain = {}
        for osd in sorted(
            usable, key=lambda osd: crc32(f"{osd} {pgid}".encode()) % 97 / weights[osd]
        ):
            by_domain.setdefault(osd if pool.crush_rule else self.racks[HOSTS[osd]], osd)
        return sorted([*by_domain.values()][: pool.size])

    def up(self, pgid):
        pool, pinned = self.pools[self.pgs[pgid].pool], self.upmaps.get(pgid, ())
        usable = [osd for osd in pinned if osd in self.osds and self.osds[osd]["in"]]
        domains = {osd if pool.crush_rule else self.racks[HOSTS[osd]] for osd in usable}
        if len(domains) == len(pinned) == pool.size and all(self.weights[osd] for osd in usable):
            return pinned
        self.upmaps.pop(pgid, None)  # as the monitors do
        return self.chosen(pgid)

    # What happens by itself

    def advance(self):
        self.mirror.advance()
        for name in [name for name, until in self.off_until.items() if until <= time.time()]:
            del self.off_until[name]
            self.start_host(name)
        for osd, since in [*self.down_since.items()]:
            is_due = (
                osd in self.osds and self.osds[osd]["in"] and time.time() - since > DOWN_OUT_SECONDS
            )
            if is_due and "noout" not in self.flags_of(osd):
                self.osds[osd] |= {"in": False, "autoout": True}
                self.marked_out.append(osd)
        alive, report = self.up_osds(), {}
        for pgid, pg in self.pgs.items():
            up = self.up(pgid)
            self._recover(pg, up, alive)
            acting = alive.intersection(pg.holders)
            target = alive.intersection(up)
            report[pgid] = Pg(
                pg.pool,
                len(acting) >= self.pools[pg.pool].min_size,
                self.epoch,
                tuple(sorted(acting | target)),
                tuple(sorted(acting - pg.behind)),
                () if target == acting else tuple(sorted(target)),
            )
        self.reported = [*self.reported[-1:], report]

    def _recover(self, pg, up, alive):
        pg.behind |= {*pg.holders} - alive
        if self.is_frozen or "norecover" in self.cluster_flags or self.chance.random() < 0.5:
            return
        pg.behind -= alive
        if "norebalance" not in self.cluster_flags and alive.intersection(pg.holders):
            # An OSD that is down keeps what it has, and gets nothing new
            wanted = [osd for osd in up if osd in alive or osd in pg.holders]
            spare = [osd for osd in pg.holders if osd in alive and osd not in up]
            # As with pg_temp, a PG keeps a running replica while one of its `up` set is down
            preferred = sorted([*wanted, *spare], key=lambda osd: osd not in alive)
            pg.holders = sorted(preferred[: self.pools[pg.pool].size])

    def stop_host(self, name):
        self.hosts[name].online = False
        for daemon in self.hosts[name].daemons:
            self.stop(daemon)

    def start_host(self, name):
        self.hosts[name].online = True
        for daemon in sorted(self.hosts[name].daemons.keys() - self.broken - self.running().keys()):
            self._start(self.hosts[name], {"name": daemon})

    def reboot(self, name, seconds=None):
        self.boots[name] += 1
        self.off_until[name] = time.time() + (seconds or self.chance.uniform(5, 30))
        self.stop_host(name)

    def stop(self, daemon):
        if host := self.running().get(daemon):
            self._stop(self.hosts[host], {"name": daemon})

    # What Calamari sees

    def mons(self):
        running = self.running()
        self.silent_mons = {name for name in "abcdefgh" if f"mon.{name}" not in running}
        return super().mons()

    def osd_map(self):
        def bucket(number, name, kind, items):
            weighted = [CrushItem(item, self.weights.get(item, ONE)) for item in items]
            return CrushBucket(number, name, TYPES[kind], kind, items=weighted)

        buckets = [bucket(-1, "default", "root", [-2, -3, -4])]
        for rack in range(3):
            hosts = [-10 - n for n, host in enumerate(HOSTS) if self.racks[host] == f"r{rack}"]
            buckets.append(bucket(-2 - rack, f"r{rack}", "rack", hosts))
        for n, host in enumerate(HOSTS):
            buckets.append(bucket(-10 - n, self.bucket_names[host], "host", {n} & {*self.osds}))
        take = {"op": "take", "item": -1}
        rules = [
            CrushRule(
                n,
                kind,
                steps=[take, {"op": "chooseleaf_firstn", "num": 0, "type": kind}, {"op": "emit"}],
            )
            for n, kind in enumerate(RULES)
        ]
        devices = [CrushDevice(osd, f"osd.{osd}") for osd in self.osds]
        crush = Crush(devices, [CrushType(n, name) for name, n in TYPES.items()], buckets, rules)
        return OsdMap(
            epoch=self.epoch,
            flags=",".join(self.cluster_flags),
            pools=[*self.pools.values()],
            osds=[self._osd(number, osd) for number, osd in self.osds.items()],
            tree=tree_of(crush),
            crush=crush,
            crush_node_flags={name: flags for name, flags in self.flags.items() if flags},
            require_osd_release=self.release,
            osd_metadata=[OsdMetadata(n, HOSTS[n], osd_objectstore="bluestore") for n in self.osds],
        )

    def _osd(self, number, osd):
        state = (*osd["state"], "autoout") if osd.get("autoout") else osd["state"]
        up_from = self.started[f"osd.{number}"] or 1
        return Osd(
            number, osd["uuid"], osd["up"], osd["in"], float(osd["in"]), up_from, state=state
        )

    def mds_map(self):
        names = [name[4:] for name in self.running() if name.startswith("mds.")]
        count = 2 if self.is_rank_stuck else self.max_mds
        info = {name: MdsInfo(name, "up:active") for name in names[:count]}
        ranks = RankMap("home", self.max_mds, 18, [*range(count)], info, data_pools=[1])
        return MdsMap(
            1, [MdsInfo(name, "up:standby") for name in names[count:]], [FileSystem(ranks, 1)]
        )

    def live(self, osds):
        report, alive, pgs = self.reported[0], self.up_osds(), []
        for pg in report.values():
            if {*osds} & {*pg.osds}:
                pgs.append(pg)
            elif len(alive.intersection(pg.complete)) < self.pools[pg.pool].size:
                pgs.append(Pg(pg.pool, pg.active, None, (), pg.complete))
        return replace(
            self.live_state(),
            osds=frozenset(osds),
            up_from={osd: self.started[f"osd.{osd}"] or 1 for osd in alive},
            unknown_pgs=len(self.pgs) - len(report),
            pools={pool.id: PoolLimits(pool.name, pool.min_size) for pool in self.pools.values()},
            pgs=pgs,
        )

    def mapped_daemons(self):
        running = self.running()
        if self.active_manager not in running:
            self.active_manager = next((name for name in running if name.startswith("mgr.")), "")
        return {
            "daemons": [
                [name, host, 0 if name.startswith("mon.") else self.started[name] or 1]
                for name, host in running.items()
                if name.startswith(("mon.", "mgr.", "mds."))
            ],
            "monitors": [f"mon.{mon.name}" for mon in self.mons()],
            "active_manager": self.active_manager,
        }

    # Commands

    def fail_manager(self):
        former = self.active_manager
        self.active_manager = "mgr.n4" if former == "mgr.n1" else "mgr.n1"
        self.started[former] += 2

    def _stop(self, host, given, state="stopped"):
        name = given["name"]
        self.epoch += 1
        if name in host.daemons:
            host.daemons[name] = replace(host.daemons[name], state=state)
        if name.startswith("osd.") and (osd := self.osds.get(int(name[4:]))):
            osd["up"] = state == "running"
            self.down_since[int(name[4:])] = time.time()
            if osd["up"]:
                del self.down_since[int(name[4:])]
                osd["in"] |= osd.pop("autoout", False)

    def _start(self, host, given):
        if given["name"] in host.daemons.keys() - self.broken:
            self._stop(host, given, "running")
            super()._restart(host, given)
            self.started[given["name"]] = self.epoch

    def _restart(self, host, given):
        """It takes no time here, so what it would have stopped is noted."""
        without = [host.desired.name]
        kind = given["name"].partition(".")[0]
        if (kind == "osd" and self.stopped_pgs(without)) or (
            kind == "mon" and not self.has_quorum(without)
        ):
            self.harmful_restarts.append(given["name"])
        self._start(host, given)

    def _create(self, host, given):
        super()._create(host, given)
        self._start(host, {"name": f"{given['type']}.{given['id']}"})

    def _remove(self, host, given):
        host.daemons.pop(given["name"], None)

    def _update_packages(self, host, given):
        pass

    def _reboot(self, host, given):
        if given["boot_id"] == f"boot {self.boots[host.desired.name]}":
            self.reboot(host.desired.name)

    def _by_monitors(self, command, given):
        self.epoch += 1
        match command:
            case "osd set":
                self.cluster_flags.add(given["key"])
            case "osd unset":
                self.cluster_flags.discard(given["key"])
            case "balancer on" | "balancer off":
                self.is_balancer_on = command == "balancer on"
            case "fs set":
                self.max_mds = int(given["val"])
            case "osd crush reweight":
                self.weights[int(given["name"][4:])] = int(given["weight"] * ONE)
            case "osd crush move":
                self.racks[given["name"][:2]] = given["args"][0].partition("=")[2]
            case "osd crush rename-bucket":
                self.bucket_names[given["srcname"][:2]] = given["dstname"]
                self.flags[given["dstname"]] = self.flags.pop(given["srcname"], [])
            case "osd pool create" | "osd pool set" | "osd pool set-quota":
                self._change_pool(command, given)
            case "osd purge" if self.osds[given["id"]]["up"]:
                raise KeyError("An OSD that is down")
            case "osd out":
                self.osds[int(given["ids"][0])] |= {"in": False, "autoout": False}
            case _ if command == CHANGE_MANY:
                self.mirror.change(given)
            case _ if command == UPMAPS:
                self.upmaps |= {pgid: osds for pgid, (osds, _) in given["entries"].items()}
            case _:
                super()._by_monitors(command, given)

    def _set_flags(self, who, flags):
        if not who.startswith("osd.") and who not in self.bucket_names.values():
            raise KeyError(who)
        super()._set_flags(who, flags)

    def _change_pool(self, command, given):
        if command == "osd pool create":
            if any(pool.name == given["pool"] for pool in self.pools.values()):
                return  # Ceph answers that it exists already
            number, size = len(self.pools) + 1, given.get("size", 3)
            rule = RULES.index(given.get("rule", "rack"))
            values = {"size": size, "min_size": size - size // 2, "pg_autoscale_mode": "on"}
            self.pools[number] = Pool(number, given["pool"], crush_rule=rule, **values)
            for pgid in (f"{number}.{seed}" for seed in range(PGS_PER_POOL)):
                self.pgs[pgid] = ModelPg(number, self.chosen(pgid))
            return
        pool, name, value = self.pool(given["pool"]), given.get("var"), given["val"]
        if name == "crush_rule":
            value = RULES.index(value)
        elif name != "pg_autoscale_mode":
            value = int(value)
        if name == "min_size" and value > pool.size:
            raise KeyError("A min_size above the size")
        self.pools[pool.id] = replace(pool, **{name or "quota_max_bytes": value})
