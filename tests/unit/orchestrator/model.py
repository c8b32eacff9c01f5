"""A model of hosts and a cluster that carries out the steps of the reconciler, at once and in memory.

It stands for real daemons where thousands of steps are tried. What it answers is what real ones
answered (`tests/hosts`).
"""

from __future__ import annotations

import itertools
from collections.abc import Callable, Iterable
from typing import Any

import msgspec
from msgspec.structs import replace

from calamari_agent.protocol.hosts import report_digest
from calamari_api.resources.osd import SafeToDestroyRow
from cthulhu.base.clock import now
from cthulhu.cluster.maps import MdsInfo, MdsMap
from cthulhu.cluster.osd_map import Osd, OsdMap, OsdMetadata, Tree, TreeNode
from cthulhu.orchestrator.drives import Device, OsdOnDisk
from cthulhu.orchestrator.live_state import LiveState
from cthulhu.orchestrator.reconciler import decide
from cthulhu.orchestrator.reports import (
    Address,
    ClusterAccess,
    DaemonReport,
    HostReport,
    identity_of,
)
from cthulhu.orchestrator.snapshot import (
    AppliedSpec,
    ClusterSnapshot,
    HostState,
    ModuleState,
    MonState,
)
from cthulhu.orchestrator.specs import ServiceSpec
from cthulhu.orchestrator.steps.step import Finished, Step, Wait
from cthulhu.persistence.orchestrator import DesiredCluster, DesiredHost, DesiredService, OsdRemoval

FSID = "5c3aa5c4-d5d4-4d0a-b8a0-b2a6f3a5d001"
GIB = 1 << 30


class ModelHost:
    """A host, with what runs there."""

    def __init__(self, name: str, number: int, disks: int = 1) -> None:
        self.desired = DesiredHost(
            name, f"{name}.demo", f"{name}.demo", now(), "me", clusters=[FSID]
        )
        self.address = f"10.88.0.{number}"
        self.online = True
        self.manage = True
        self.access = False
        self.mon_host = ""
        self.module = ""
        self.version = "16.2.15"
        self.packages = {"mon", "mgr", "osd", "mds", "rgw", "crash"}
        self.daemons: dict[str, DaemonReport] = {}
        self.disks = [empty_disk(f"/dev/sd{letter}") for letter in "bcdefg"[:disks]]

    def report(self) -> HostReport:
        clusters = {
            FSID: ClusterAccess("/etc/ceph/ceph.conf", self.mon_host, True, True, self.module)
        }
        return HostReport(
            hostname=self.desired.name,
            fqdn=self.desired.fqdn,
            manage=self.manage,
            address=self.address,
            addresses=(Address("eth0", self.address, "10.88.0.0/24"),),
            public_key="PEM",
            packages=dict.fromkeys(_packages(self.packages), self.version),
            clusters=clusters if self.access else {},
            daemons=tuple(self.daemons.values()),
            disks=tuple(self.disks),
        )

    def put_disk(self, disk: Device) -> None:
        self.disks = [disk if each.path == disk.path else each for each in self.disks]


def empty_disk(path: str) -> Device:
    return Device(path, {"size": 6.0 * GIB, "rotational": "1"}, True)


def _packages(kinds: Iterable[str]) -> list[str]:
    from cthulhu.orchestrator.daemon_types import type_of

    return [package for kind in kinds for package in type_of(kind).packages]


class Model:
    """`settle` lets the reconciler work until it has nothing more to do."""

    def __init__(self, hosts: int = 4, disks: int = 1) -> None:
        self.hosts = {f"n{n}": ModelHost(f"n{n}", n, disks) for n in range(1, hosts + 1)}
        self.cluster = DesiredCluster(FSID, mons_made=1)
        self.services: dict[str, DesiredService] = {}
        self.removals: dict[int, OsdRemoval] = {}
        self.osds: dict[int, dict[str, Any]] = {}
        self.silent_mons: set[str] = set()
        self.removed_mons: set[str] = set()
        self.away_for = 0
        self.safe = True
        self.epoch = 1
        self.flags: dict[str, list[str]] = {}
        self.release = "pacific"
        self.cipher = "aes"
        self.module = ModuleState("code", "link")
        self.config: dict[tuple[str, str], str] = {}
        self.failures: dict[str, str] = {}
        self.done: set[str] = set()
        self.steps: list[Step] = []
        self.waits: list[Wait] = []
        self.fails: Callable[[Step], str | None] = lambda _: None
        self._ids = itertools.count()

    def bootstrapped(self, host: str = "n1") -> Model:
        """A cluster with one monitor and one manager."""
        first = self.hosts[host]
        first.access = True
        first.daemons["mon.a"] = self._daemon("mon", "a", "mon", (3300, 6789))
        first.daemons[f"mgr.{host}"] = self._daemon("mgr", host, "mgr")
        first.mon_host = self.mon_host()
        return self

    def apply(self, spec: dict[str, Any]) -> None:
        name = ServiceSpec.from_json(spec).service_name()
        self.services[name] = DesiredService(FSID, name, spec, now(), now(), "me")

    def remove_osd(self, osd_id: int, **how: Any) -> OsdRemoval:
        home = next(h for h in self.hosts.values() if f"osd.{osd_id}" in h.daemons)
        disk = next(d for d in home.disks if d.osd is not None and d.osd.id == osd_id)
        removal = OsdRemoval(
            FSID, osd_id, self.osds[osd_id]["uuid"], home.desired.name, disk.path, now(), "me",
            known_disks=[identity_of(each) for each in home.disks], **how,
        )  # fmt: skip
        self.removals[osd_id] = removal
        return removal

    # What the reconciler sees

    def mon_host(self) -> str:
        return ",".join(mon.addresses for mon in self.mons())

    def mons(self) -> list[MonState]:
        return [
            MonState(
                daemon.id,
                daemon.id not in self.silent_mons and host.online,
                f"[v2:{host.address}:3300,v1:{host.address}:6789]",
                host.desired.name,
                0 if host.online else self.away_for,
            )
            for host in self.hosts.values()
            for daemon in host.daemons.values()
            if daemon.type == "mon" and daemon.id not in self.removed_mons
        ]

    def osd_map(self) -> OsdMap:
        osds = [
            Osd(
                id=number,
                uuid=o["uuid"],
                up=int(o["up"]),
                in_=int(o["in"]),
                state=tuple(o["state"]),
            )
            for number, o in sorted(self.osds.items())
        ]
        buckets = {
            name: sorted(number for number, o in self.osds.items() if o["host"] == name)
            for name in self.hosts
        }
        nodes = [
            TreeNode(-n, name, "host", 1, ids) for n, (name, ids) in enumerate(buckets.items(), 2)
        ]
        return OsdMap(
            epoch=1,
            osds=osds,
            tree=Tree(nodes),
            crush_node_flags=self.flags,
            require_osd_release=self.release,
            osd_metadata=[OsdMetadata(n, osd_objectstore="bluestore") for n in self.osds],
        )

    def mds_map(self) -> MdsMap:
        daemons = (each for host in self.hosts.values() for each in host.daemons.values())
        running = [each.id for each in daemons if (each.type, each.state) == ("mds", "running")]
        return MdsMap(1, [MdsInfo(name, "up:standby") for name in running])

    def live_state(self) -> LiveState:
        """Unless `safe`, every daemon that the check asks the cluster about is needed."""
        running = [
            d for h in self.hosts.values() for d in h.daemons.values() if d.state == "running"
        ]
        mons, mds_map = self.mons(), self.mds_map()
        ranks = [
            (system.mdsmap.fs_name, [mds.name])
            for system in mds_map.filesystems
            for mds in system.mdsmap.info.values()
            if "standby" not in mds.state
        ]
        return LiveState(
            election_epoch=self.epoch,
            quorum_since=0,
            mons=[mon.name for mon in mons],
            quorum=[mon.name for mon in mons if mon.in_quorum and self.safe],
            mgrs=[daemon.id for daemon in running if daemon.type == "mgr"],
            mds_standbys=[mds.name for mds in mds_map.standbys],
            mds_ranks=ranks,
            osds=frozenset(self.osds),
            up_from={number: self.epoch for number, osd in self.osds.items() if osd["up"]},
            unknown_pgs=0 if self.safe else 1,
        )

    def snapshot(self) -> ClusterSnapshot:
        return ClusterSnapshot(
            fsid=FSID,
            name="ceph",
            cluster=self.cluster,
            hosts={n: HostState(h.desired, h.report(), h.online) for n, h in self.hosts.items()},
            services=[
                AppliedSpec(service, ServiceSpec.from_json(service.spec))
                for _, service in sorted(self.services.items())
            ],
            removals=list(self.removals.values()),
            mons=self.mons(),
            osd_map=self.osd_map(),
            mds_map=self.mds_map(),
            current=True,
            version="16.2.15",
            safe={n: SafeToDestroyRow([n], self.safe, None) for n in self.removals},
            live=self.live_state(),
            module=self.module,
            failures=self.failures,
            done=frozenset(self.done),
        )

    # What happens

    def settle(self, most: int = 200) -> list[str]:
        """Headlines of the steps that were done, in order."""
        before = len(self.steps)
        for _ in range(most):
            steps, self.waits, finished = decide(self.snapshot())
            if not steps and not finished:
                return [step.plan.headline for step in self.steps[before:]]
            for done in finished:
                self._forget(done)
            for step in steps:
                self.do(step)
        raise AssertionError(f"still at work: {[s.plan.headline for s in self.steps[-10:]]}")

    def do(self, step: Step) -> None:
        self.steps.append(step)
        if step.mon_number is not None:
            self.cluster.mons_made = max(self.cluster.mons_made, step.mon_number + 1)
        if step.annotate_first is not None:
            self.cluster.annotate(*step.annotate_first)
        if why := self.fails(step):
            self.failures[step.key] = why
            return
        self.done.add(step.key)
        if "noting" in step.plan.note:
            self.cluster.annotate(*step.plan.note["noting"])
        for command, arguments in step.plan.commands:
            if step.host:
                name = command.removeprefix("ceph_daemon.")
                getattr(self, f"_{name}")(self.hosts[step.host], arguments)
            else:
                self._by_monitors(command, arguments)

    def _forget(self, done: Finished) -> None:
        item = done.item
        if isinstance(item, DesiredService):
            del self.services[item.name]
        elif isinstance(item, OsdRemoval):
            del self.removals[item.osd_id]
        elif isinstance(item, list):
            self.cluster.daemon_actions = [a for a in self.cluster.daemon_actions if a not in item]
        elif item == "upgrade":
            self.cluster.upgrade = None
        elif isinstance(item, str):
            self.cluster.annotate(item, None)
        elif item.deleting:
            del self.hosts[item.name]
        else:
            item.stopped = []

    def _daemon(
        self, kind: str, name: str, service: str, ports: tuple[int, ...] = ()
    ) -> DaemonReport:
        made = DaemonReport(FSID, kind, name, service, True, "running", 0.0, "16.2.15", 1, 1, ports)
        return replace(made, kv_store="rocksdb") if kind == "mon" else made

    def _take_access(self, host: ModelHost, _given: dict[str, Any]) -> None:
        host.access, host.mon_host = True, self.mon_host()

    def _configure(self, host: ModelHost, given: dict[str, Any]) -> None:
        host.mon_host = given["mon_host"]

    def _install(self, host: ModelHost, given: dict[str, Any]) -> None:
        host.packages |= set(given["types"])
        host.version = given["version"]

    def _create(self, host: ModelHost, given: dict[str, Any]) -> None:
        name = f"{given['type']}.{given['id']}"
        others = [each for each in self.hosts.values() if each is not host]
        assert not any(name in each.daemons for each in others), f"{name} twice"
        ports = (3300, 6789) if given["type"] == "mon" else ()
        made = self._daemon(given["type"], given["id"], given["service"], ports)
        host.daemons[name] = replace(
            made, address=given["address"], options=report_digest(given["options"])
        )

    def _bootstrap(self, host: ModelHost, _given: dict[str, Any]) -> None:
        self.bootstrapped(host.desired.name)

    def _revoke_access(self, host: ModelHost, _given: dict[str, Any]) -> None:
        assert host.access

    def _trial(self, host: ModelHost, _given: dict[str, Any]) -> None:
        pass

    def _restart(self, host: ModelHost, given: dict[str, Any]) -> None:
        daemon = host.daemons[given["name"]]
        self.epoch += 1
        host.daemons[daemon.name] = replace(
            daemon, state="running", pid=daemon.pid + 1, version=host.version
        )

    def _rotate_key(self, host: ModelHost, given: dict[str, Any]) -> None:
        if not given["stopped"]:
            self._restart(host, given)
        host.daemons[given["name"]] = replace(host.daemons[given["name"]], key_type="aes256k")

    def _set_service_cipher(self, _host: ModelHost, _given: dict[str, Any]) -> None:
        self.cipher = "aes256k"

    def _put_module(self, host: ModelHost, _given: dict[str, Any]) -> None:
        host.module = self.module.code

    def _enable_module(self, host: ModelHost, _given: dict[str, Any]) -> None:
        pass

    def _create_osd(self, host: ModelHost, given: dict[str, Any]) -> None:
        disk = next(disk for disk in host.disks if disk.path == given["data"])
        assert disk.available, f"{disk.path} holds data"
        number = given.get("id")
        if number is None:
            number = next(n for n in self._ids if n not in self.osds)
        else:
            assert "destroyed" in self.osds[number]["state"]
        self.osds[number] = {
            "uuid": given["uuid"], "up": True, "in": True, "state": (), "host": host.desired.name,
        }  # fmt: skip
        host.put_disk(
            Device(
                disk.path,
                disk.sys_api,
                False,
                ["Has an OSD"],
                osd=OsdOnDisk(FSID, number, given["uuid"]),
            )
        )
        daemon = self._daemon("osd", str(number), given["service"])
        host.daemons[daemon.name] = msgspec.structs.replace(daemon, uuid=given["uuid"])

    def _stop(self, host: ModelHost, given: dict[str, Any], state: str = "stopped") -> None:
        daemon = host.daemons[given["name"]]
        self.epoch += 1
        fields = {name: getattr(daemon, name) for name in daemon.__struct_fields__}
        host.daemons[daemon.name] = DaemonReport(**{**fields, "state": state})
        if daemon.type == "osd":
            self.osds[int(daemon.id)]["up"] = state == "running"

    def _start(self, host: ModelHost, given: dict[str, Any]) -> None:
        self._stop(host, given, "running")

    def _remove(self, host: ModelHost, given: dict[str, Any]) -> None:
        del host.daemons[given["name"]]

    def _zap(self, host: ModelHost, given: dict[str, Any]) -> None:
        disk = next(disk for disk in host.disks if disk.path == given["path"])
        host.put_disk(empty_disk(disk.path))

    def _leave(self, host: ModelHost, _given: dict[str, Any]) -> None:
        assert not host.daemons
        host.access = False

    def _by_monitors(self, command: str, given: dict[str, Any]) -> None:
        if command in ("osd out", "osd in"):
            for number in given["ids"]:
                self.osds[int(number)]["in"] = command == "osd in"
        elif command == "osd destroy":
            assert not self.osds[given["id"]]["up"]
            self.osds[given["id"]]["state"] = ("destroyed",)
        elif command == "osd purge":
            assert not self.osds[given["id"]]["up"]
            del self.osds[given["id"]]
        elif command == "mon remove":
            self.removed_mons.add(given["name"])
        elif command in ("osd set-group", "osd unset-group"):
            self.flags[given["who"][0]] = [given["flags"]] if command == "osd set-group" else []
        elif command == "osd require-osd-release":
            self.release = given["release"]
        elif command == "config set":
            self.config[given["who"], given["name"]] = given["value"]
        elif command == "config rm":
            self.config.pop((given["who"], given["name"]), None)
        else:
            raise AssertionError(command)
