"""A small real cluster, and a client that judges it by writing to every PG.

rack1  node1  osd.0  mon.a  mgr.x
       node4  osd.2
rack2  node2  osd.1  mon.b  mgr.y
rack3  node5  osd.3  osd.4
       node3         mon.c

Each PG has one OSD in each rack, so some pairs of hosts can stop together and others cannot.
"""

from __future__ import annotations

import itertools
import json
import signal
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager

import rados

from calamari_demo import ports, processes
from calamari_demo.ceph_cluster import CephCluster
from calamari_demo.cluster_spec import ClusterSpec
from calamari_demo.errors import CommandFailed
from calamari_demo.mon_commands import MonCommands

HOSTS = ["node1", "node2", "node3", "node4", "node5"]
HOST_OF_OSD = ["node1", "node2", "node4", "node5", "node5"]
RACK_OF_HOST = {"node1": "rack1", "node4": "rack1", "node2": "rack2", "node5": "rack3"}
DOMAINS = ["rack", "host", "osd"]
POOLS = ["replicated", "erasure"]
PGS_PER_POOL = 8
PG_LOG_ENTRIES = 30
HANG_SECONDS = 30
"""A write hangs if it takes longer. An election and the peering after it fit into this."""
OPTIONS = {
    "mon": {"mon_osd_adjust_down_out_interval": "false", "mon_osd_down_out_subtree_limit": "root"},
    "osd": {
        "osd_op_queue": "wpq",
        "osd_recovery_sleep_hdd": "0",
        "osd_recovery_sleep_degraded_hdd": "0",
        "osd_delete_sleep_hdd": "0",
        "osd_max_backfills": "8",
        "osd_max_markdown_count": "1000",
        # With the whole history in its log, a PG would be recovered, and never backfilled
        "osd_min_pg_log_entries": str(PG_LOG_ENTRIES),
        "osd_max_pg_log_entries": str(PG_LOG_ENTRIES),
        "osd_pg_log_trim_min": "1",
    },
}


def say(*words):
    print(time.strftime("%X"), *words, flush=True)


def within(seconds, condition, interval=0.5):
    """Return the condition's first true value, or its last one when the time is over."""
    deadline = time.monotonic() + seconds
    while not (value := condition()) and time.monotonic() < deadline:
        time.sleep(interval)
    return value


class _Cluster(CephCluster):
    def host_of(self, daemon):
        kind, _, number = daemon.partition(".")
        if kind == "osd":
            return self.hosts[HOSTS.index(HOST_OF_OSD[int(number)])]
        return super().host_of(daemon)


class RealCeph:
    def __init__(self, cluster, client):
        self.cluster = cluster
        self.command = MonCommands(client)
        self.slowest_write_seconds = 0.0
        self._client = client
        self._contexts = {}
        self._create_racks_and_pools()
        self._crush_map = client.mon_command(json.dumps({"prefix": "osd getcrushmap"}), b"")[1]
        self._objects = self._object_of_each_pg()
        self.reset()
        for _ in range(2 * PG_LOG_ENTRIES):
            assert not self.hanging(self.pgs())

    def _create_racks_and_pools(self):
        command = self.command
        assert within(120, lambda: all(osd["up"] for osd in self.osds()))
        assert within(120, lambda: ".mgr" in self.pools())
        command("osd set-require-min-compat-client", version="luminous")
        command("config set", who="osd", name="osd_crush_update_on_start", value="false")
        # The balancer and the autoscaler are on for movements to hold, but must move nothing
        command("config set", who="mgr", name="mgr/balancer/upmap_max_deviation", value="100")
        fixed = dict.fromkeys(["pg_num", "pgp_num", "pg_num_min", "pg_num_max"], PGS_PER_POOL)
        for host, rack in RACK_OF_HOST.items():
            command("osd crush add-bucket", name=rack, type="rack", args=["root=default"])
            command("osd crush move", name=host, args=[f"rack={rack}"])
        for domain in DOMAINS:
            name = f"replicated-{domain}"
            command("osd crush rule create-replicated", name=name, root="default", type=domain)
            profile = ["k=2", "m=1", f"crush-failure-domain={domain}"]
            command("osd erasure-code-profile set", name=domain, profile=profile)
            command("osd crush rule create-erasure", name=f"erasure-{domain}", profile=domain)
        command("osd pool set", pool=".mgr", var="crush_rule", val="replicated-rack")
        for pool, more in (("replicated", {}), ("erasure", {"erasure_code_profile": "rack"})):
            rule = f"{pool}-rack"
            command("osd pool create", pool=pool, pool_type=pool, rule=rule, **fixed, **more)
            command("osd pool application enable", pool=pool, app="test")

    def _object_of_each_pg(self):
        """Return names by the number of their PG, which is the same in a pool with fewer PGs."""
        objects = {}
        names = map(str, itertools.count())
        while len(objects) < PGS_PER_POOL:
            mapping = self.command("osd map", pool="replicated", object=next(names))
            objects[int(mapping["pgid"].partition(".")[2], 16)] = mapping["objname"]
        return objects

    def reset(self):
        """Undo all that a history has changed, also one that has failed."""
        command = self.command
        self.start(self.stopped())
        osd_map = command("osd dump")
        for flag in {"noout", "nodown", "norecover", "nobackfill"} & {*osd_map["flags_set"]}:
            command("osd unset", key=flag)
        osds = [f"osd.{osd['osd']}" for osd in osd_map["osds"]]
        command("osd unset-group", flags="noout,nodown", who=[*osds, *osd_map["crush_node_flags"]])
        command("osd in", ids=osds)
        for upmap in osd_map["pg_upmap_items"]:
            command("osd rm-pg-upmap-items", pgid=upmap["pgid"])
        for pool in self.pools().keys() - {".mgr", *POOLS}:
            command("osd pool delete", pool=pool, pool2=pool, yes_i_really_really_mean_it=True)
        command("osd setcrushmap", inbuf=self._crush_map)
        command("osd pool set", pool="replicated", var="size", val="3")
        for pool in POOLS:
            command("osd pool set", pool=pool, var="min_size", val="2")
            command("osd pool set", pool=pool, var="crush_rule", val=f"{pool}-rack")
            command("osd pool set", pool=pool, var="pg_autoscale_mode", val="on")
        self.wait_until_clean()
        command.mgr("balancer on")
        self.slowest_write_seconds = 0.0

    # State

    def osds(self):
        return self.command("osd dump")["osds"]

    def pools(self):
        return {pool["pool_name"]: pool for pool in self.command("osd dump")["pools"]}

    def pg_stats(self):
        return self.command.mgr("pg ls").get("pg_stats", [])

    def wait_until_clean(self):
        epoch = self.command("osd dump")["epoch"]

        def unclean():
            self.hanging(self.pgs(), 1)  # an idle PG is slow to report a new epoch
            return [
                (pg["pgid"], pg["state"])
                for pg in self.pg_stats()
                if not pg["state"].startswith("active+clean") or int(pg["reported_epoch"]) < epoch
            ]

        assert within(120, lambda: not unclean()), unclean()

    def buckets(self):
        """Return the CRUSH ids by name."""
        return {node["name"]: node["id"] for node in self.command("osd tree")["nodes"]}

    def settings(self):
        """Return all that work may hold."""
        osd_map = self.command("osd dump")
        pools = self.pools()
        return {
            "flags": osd_map["flags_set"],
            "flags of buckets": osd_map["crush_node_flags"],
            "flags of OSDs": [{*osd["state"]} & {"noout", "nodown"} for osd in osd_map["osds"]],
            "autoscaler": [pools[name]["pg_autoscale_mode"] for name in (".mgr", *POOLS)],
            "balancer": self.command.mgr("balancer status")["active"],
            "options": {
                (option["section"], option["name"]): option["value"]
                for option in self.command("config dump")
                # Renaming a host bucket stores its OSDs' location, which is meant to stay
                if option["name"] not in ("mgr/balancer/active", "crush_location")
            },
        }

    # Daemons

    def running_on(self, *hosts):
        running = [daemon for daemon, pid in self.cluster.pids().items() if pid]
        return [daemon for daemon in running if self.cluster.host_of(daemon).name in hosts]

    def stopped(self):
        return [daemon for daemon, pid in self.cluster.pids().items() if not pid]

    def stop(self, daemons):
        """Stop the daemons at once. A memstore keeps its data only in an orderly shutdown."""
        processes.end(self.cluster.directory, daemons, timeout=120)

    def start(self, daemons):
        """Start the daemons, and wait until the monitors and OSDs among them have joined."""
        for daemon in daemons:
            self.cluster.start_daemon(daemon)
        awaited = {daemon for daemon in daemons if not daemon.startswith("mgr.")}
        assert within(120, lambda: awaited <= self.joined()), awaited - self.joined()

    def joined(self):
        """Return the monitors of the quorum, and the OSDs that are up."""
        try:
            monitors = {f"mon.{name}" for name in self.command("quorum_status")["quorum_names"]}
            return monitors | {f"osd.{osd['osd']}" for osd in self.osds() if osd["up"]}
        except CommandFailed:
            return set()

    # The judge

    def pgs(self):
        """Return the id of its pool and its number for each PG."""
        pools = self.pools().values()
        return {(pool["pool"], number) for pool in pools for number in range(pool["pg_num"])}

    def hanging(self, pgs, seconds=HANG_SECONDS):
        """Write to each PG, and return those whose write has not succeeded in time."""
        for pool in {pool for pool, _ in pgs} - self._contexts.keys():
            self._client.wait_for_latest_osdmap()
            self._contexts[pool] = self._client.open_ioctx2(pool)
        writes = {
            (pool, number): self._contexts[pool].aio_write_full(self._objects[number], b"x" * 8192)
            for pool, number in pgs
        }
        within(seconds, lambda: all(write.is_complete() for write in writes.values()), 0.05)
        return {
            pg
            for pg, write in writes.items()
            if not write.is_complete() or write.get_return_value()
        }

    def hanging_during(self, action, pgs):
        """Write to the PGs while the action runs, and once after it. Return those that hang."""
        with ThreadPoolExecutor(1) as thread:
            running = thread.submit(action)
            while True:
                is_last = running.done()
                began = time.monotonic()
                hanging = self.hanging(pgs)
                seconds = time.monotonic() - began
                self.slowest_write_seconds = max(self.slowest_write_seconds, seconds)
                if hanging or is_last:
                    running.result()
                    return hanging
                time.sleep(0.5)

    def has_quorum(self):
        """Return whether the monitors can commit a change."""
        try:
            self.command("config-key set", key="test/quorum", val=str(time.time()))
        except CommandFailed:
            return False
        return True

    def marked_out_soon(self):
        """Let the monitors mark out what is down and has no noout. Return those OSDs."""
        option = {"who": "mon", "name": "mon_osd_down_out_interval"}
        self.command("config set", value="1", **option)
        time.sleep(6)
        self.command("config rm", **option)
        return {f"osd.{osd['osd']}" for osd in self.osds() if "autoout" in osd["state"]}


@contextmanager
def real_ceph(directory):
    band = ports.claim_band(600)
    spec = ClusterSpec(band.start, 3, len(HOST_OF_OSD), len(HOSTS), pools=(), extra_conf=OPTIONS)
    cluster = _Cluster.create(directory, spec)
    try:
        cluster.add_mgr()
        timeout = {"rados_mon_op_timeout": str(HANG_SECONDS)}
        with rados.Rados(conffile=str(cluster.conf), conf=timeout) as client:
            yield RealCeph(cluster, client)
    finally:
        cluster.stop(signal.SIGKILL)
        cluster.destroy()
        band.release()
