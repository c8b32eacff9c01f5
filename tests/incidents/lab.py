"""A cluster whose disks and links can be made to fail, with a client that keeps it busy.

node1 has three monitors, the manager and an MDS. node2 to node5 have a network namespace each,
behind a switch with jumbo frames, and three BlueStore OSDs on loop devices. The first two OSDs of a
host share a DB device. The test itself runs in the switch's namespace.

The client uses the pool `load`. The RBD pool `vms` and the file system `files` are empty, and the
pool `archive` has objects that nobody reads.
"""

from __future__ import annotations

import contextlib
import ctypes
import os
import signal
import sys
import uuid
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest
import rados

from calamari_agent import admin_socket
from calamari_demo import ceph_bootstrap, processes, storage
from calamari_demo.ceph_cluster import CephCluster
from calamari_demo.cluster_spec import ClusterSpec
from calamari_demo.rack import disks, unmet_prerequisite
from calamari_demo.rack.switch import BRIDGE, NETWORK, Switch
from calamari_demo.salt_cluster import SaltCluster, minion_name
from calamari_demo.server import CalamariServer

from ..fixtures.stack import SETTINGS, Calamari
from .throttle import Throttle

MTU = 9000
OSD_HOSTS = ("node2", "node3", "node4", "node5")
OSDS = range(3 * len(OSD_HOSTS))
DB_SECTORS = 2**21
IOPS = 150
"""Of a healthy data disk."""
ARCHIVED = 3000
CEPHS_DEFAULTS = {
    "mgr": {"mgr_stats_period": "5", "mgr_tick_period": "2"},
    "mon": {"paxos_propose_interval": "1", "mon_tick_interval": "5"},
}


def host_of(osd: int) -> str:
    return OSD_HOSTS[osd // 3]


def osds_of(host: str) -> list[int]:
    return [osd for osd in OSDS if host_of(osd) == host]


def address_of(host: str) -> str:
    return f"{NETWORK}.{host.removeprefix('node')}"


@dataclass(frozen=True)
class _Spec(ClusterSpec):
    def mon_address(self, index: int) -> str:
        port = self.base_port + 2 * index
        return f"[v2:{Switch.address}:{port},v1:{Switch.address}:{port + 1}]"

    def host_index(self, daemon: str) -> int:
        kind, _, number = daemon.partition(".")
        return 1 + int(number) // 3 if kind == "osd" else 0


class _Cluster(CephCluster):
    def _conf_text(self) -> str:
        """Keep Ceph's own heartbeats, which `ceph config set` can then change."""
        lines = super()._conf_text().splitlines(keepends=True)
        return "".join(it for it in lines if not it.startswith("osd_heartbeat_"))


class _Salt(SaltCluster):
    lab: Lab

    def start_minion(self, host) -> None:
        inside = self.lab.inside(host.name)
        self._start(minion_name(host), "salt-minion", self.minion_dir(host), inside)

    def connections(self) -> list[Path]:
        return [Path(f"/proc/{pid}/net/tcp") for pid in self.pids().values() if pid]


class Lab:
    def __init__(self, directory: Path, switch: Switch, throttle: Throttle, erasure: bool) -> None:
        self.erasure = erasure
        """Whether the client's pool is erasure-coded, with k=2 and m=2."""
        self.directory, self.switch, self.throttle = directory, switch, throttle
        self.data_disk: dict[int, str] = {}
        self.db_disk: dict[str, str] = {}
        """Names such as `loop7`, by OSD and by host."""
        self.settle: Callable[[], None] = lambda: None
        """A fault calls it after heavy preparations, so that they are no part of its incident."""
        self.options_tried = 0
        self.losses = (5, 10, 15)
        """Percentages, of which a lossy link gets one."""
        self.ceph: CephCluster
        self._clean_up = contextlib.ExitStack()

    def release_disks(self) -> None:
        """Delete the partitions, after the OSDs have stopped."""
        self._clean_up.close()

    def inside(self, host: str) -> list[str]:
        """The prefix of a command in the host's network."""
        pid = processes.pid_of(self.directory, host)
        return ["nsenter", f"--net=/proc/{pid}/ns/net"] if pid else []

    def ip(self, *commands: str, on: str = "node1") -> None:
        processes.run([*self.inside(on), "ip", "-batch", "-"], stdin="\n".join(commands))

    def build(self) -> None:
        self.ip(f"link set {BRIDGE} mtu {MTU}")
        extra = {name: dict(options) for name, options in CEPHS_DEFAULTS.items()}
        extra["global"] = {"public_addr": Switch.address, "cluster_addr": Switch.address}
        # A host is stopped and cut off many times in a row
        extra["osd"] = {"osd_max_markdown_count": "1000"}
        # Two labs would exceed the kernel's default of fs.aio-max-nr
        extra["osd"]["bdev_aio_max_queue_depth"] = "128"
        # The benchmark would measure a disk in memory, before it is throttled
        extra["osd"]["osd_mclock_skip_benchmark"] = "true"
        for host in OSD_HOSTS:
            self._plug_in(host)
            extra |= self._add_disks(host)
        spec = _Spec(3300, 3, 0, 1 + len(OSD_HOSTS), "bluestore", pools=(), extra_conf=extra)
        extra["global"] |= {"osd_crush_chooseleaf_type": "1", "osd_pool_default_size": "3"}
        extra["global"]["osd_pool_default_min_size"] = "2"
        self.ceph = ceph = _Cluster.create(self.directory / "ceph", spec)
        for osd in OSDS:
            identity = str(uuid.uuid4())
            ceph.command("osd new", uuid=identity, id=osd)
            ceph.add_key(f"osd.{osd}", ceph_bootstrap.OSD_CAPS)
            ceph._write_conf()
            ceph_bootstrap.create_osd_store(ceph.directory, osd, identity)
            self.start_osd(osd)
        with ceph.commands() as command:
            kind = "erasure" if self.erasure else "replicated"
            command("osd pool create", pool="load", pg_num=64, pgp_num=64, pool_type=kind)
            command("osd pool application enable", pool="load", app="demo")
            if self.erasure:
                command("osd pool set", pool="load", var="allow_ec_overwrites", val="true")
            for name, application in (("vms", "rbd"), ("archive", "demo")):
                command("osd pool create", pool=name, pg_num=32, pgp_num=32)
                command("osd pool application enable", pool=name, app=application)
        ceph.add_mds()
        storage.create_filesystem(ceph, "files")
        ceph.wait_for_health()
        self.fill("archive", ARCHIVED, 65536)
        self.limit_disks(IOPS)

    def fill(self, name: str, count: int, size: int) -> None:
        """Writes the first `size` bytes of `object-0`, `object-1` and so on."""
        with rados.Rados(conffile=str(self.ceph.conf)) as cluster, cluster.open_ioctx(name) as pool:
            data = os.urandom(size)
            for first in range(0, count, 16):
                writes = [pool.aio_write(f"object-{it}", data) for it in range(first, first + 16)]
                for it in writes:
                    it.wait_for_complete()

    def limit_disks(self, data: int, db: int = 0) -> None:
        """The IOPS of all data disks and DB devices; 0 is no limit."""
        for devices, iops in ((self.data_disk, data), (self.db_disk, db)):
            for device in devices.values():
                self.throttle.limit(device, iops)

    @contextlib.contextmanager
    def program(self, name: str, *argv: str) -> Iterator[Path]:
        """Runs in the background with this cluster's ceph.conf. Yields its log."""
        log, environment = self.directory / f"{name}.log", {"CEPH_CONF": str(self.ceph.conf)}
        processes.start(self.directory, name, argv, log=log, environment=environment)
        try:
            yield log
        finally:
            processes.end(self.directory, [name], number=signal.SIGKILL)

    def tell(self, daemon: str, prefix: str, **more: object) -> Any:
        socket = self.ceph.host_of(daemon).run_dir / f"ceph-{daemon}.asok"
        return admin_socket.ask(socket, prefix, 30, **more)

    def tell_osds(self, prefix: str, **more: object) -> None:
        for osd in OSDS:
            self.tell(f"osd.{osd}", prefix, **more)

    def recover(self) -> None:
        """Starts what has stopped, and waits until all PGs are clean."""

        def is_well() -> bool:
            for osd in OSDS:
                self.start_osd(osd)
            for daemon in self.ceph.daemons():
                if not daemon.startswith("osd."):
                    self.ceph.start_daemon(daemon)
            status = self.ceph.command("status")
            states = {it["state_name"] for it in status["pgmap"]["pgs_by_state"]}
            lasting = (
                "OSD_DOWN",
                "PG_",
                "SLOW_OPS",
                "MON_DOWN",
                "MON_CLOCK",
                "MDS_",
                "FS_",
                "MGR_DOWN",
            )
            checks = status["health"]["checks"]
            return states == {"active+clean"} and not any(it.startswith(lasting) for it in checks)

        self.limit_disks(0)
        assert processes.wait_until(is_well, 300, 2), self.ceph.ceph("health", "detail")
        self.limit_disks(IOPS)

    def _plug_in(self, host: str) -> None:
        argv = ["unshare", "--net", "sleep", "infinity"]
        holder = processes.spawn(self.directory, host, argv, log=self.directory / "hosts.log")
        name = Path(f"/proc/{holder.pid}/comm")
        assert processes.wait_until(lambda: name.read_text() == "sleep\n", 10)
        # Without segments, a veth passes frames of any size
        frames = f"mtu {MTU} gso_max_segs 1"
        self.ip(
            f"link add {host} {frames} type veth peer name eth0 {frames} netns {holder.pid}",
            f"link set {host} master {BRIDGE} up",
        )
        self.ip(
            "link set lo up", f"address add {address_of(host)}/24 dev eth0", "link set eth0 up",
            on=host,
        )  # fmt: skip

    def _add_disks(self, host: str) -> dict[str, dict[str, str]]:
        """Returns the sections of its OSDs in ceph.conf."""
        self.db_disk[host] = shared = disks.plug_in(self.directory, self.directory / "disks").name
        self._clean_up.enter_context(_without_lasting_partitions(shared))
        sections = {}
        for number, osd in enumerate(osds_of(host), 1):
            self.data_disk[osd] = disks.plug_in(self.directory, self.directory / "disks").name
            sections[f"osd.{osd}"] = own = {
                "bluestore_block_path": f"/dev/{self.data_disk[osd]}",
                **dict.fromkeys(("public_addr", "cluster_addr"), address_of(host)),
            }
            if number <= 2:
                place = (number, number * DB_SECTORS, DB_SECTORS)
                processes.run(["addpart", f"/dev/{shared}", *map(str, place)])
                own["bluestore_block_db_path"] = f"/dev/{shared}p{number}"
        return sections

    def start_osd(self, osd: int) -> None:
        ceph, name = self.ceph, f"osd.{osd}"
        argv = [*self.throttle.entrance, *self.inside(host_of(osd)), "env", "-C", "/", "ceph-osd"]
        identity = {"NODE_NAME": host_of(osd), "CONTAINER_NAME": name}
        argv += ["-f", "-i", str(osd), "-c", str(ceph.conf)]
        log = ceph.directory / "log" / f"{name}.out"
        processes.start(ceph.directory, name, argv, log=log, environment=identity)

    def start_client(self) -> None:
        argv = [sys.executable, str(Path(__file__).with_name("client.py")), str(self.ceph.conf)]
        processes.start(self.directory, "client", argv, log=self.directory / "client.log")

    def calamari(self, name: str = "srv", agents: bool = True, port: int = 8000) -> Calamari:
        """A server with default settings. Without agents, it has yet to be connected."""
        hosts = self.ceph.hosts if agents else []
        salt = _Salt(self.directory / f"{name}-salt", hosts, port + 1, Switch.address)
        salt.lab = self
        salt.start()
        settings = {"calamari_web": SETTINGS["calamari_web"]}
        server = CalamariServer(
            self.directory / name, port, salt.master_config, settings, carbon_port=port + 10
        )
        server.configure()
        server.initialize()
        server.start()
        if agents:
            server.wait_for_cluster(self.ceph.fsid)
        return Calamari(server, self.ceph, salt)


@contextlib.contextmanager
def _entered(namespace: str) -> Iterator[None]:
    """This thread, and whatever it starts."""
    libc = ctypes.CDLL(None, use_errno=True)
    with open("/proc/thread-self/ns/net") as former, open(namespace) as wanted:
        assert libc.setns(wanted.fileno(), 0) == 0, os.strerror(ctypes.get_errno())
        try:
            yield
        finally:
            libc.setns(former.fileno(), 0)


@contextlib.contextmanager
def _without_lasting_partitions(loop: str) -> Iterator[None]:
    """Delete a loop device's partitions before and after its use. The kernel would keep them."""

    def delete() -> None:
        for number in Path("/sys/block", loop).glob(f"{loop}p*/partition"):
            processes.run(["delpart", f"/dev/{loop}", number.read_text().strip()])

    # While the device is open, no other test can get it
    with Path("/dev", loop).open("rb"):
        delete()
        yield
        delete()


@contextlib.contextmanager
def running_lab(directory: Path, erasure: bool = False) -> Iterator[Lab]:
    if reason := unmet_prerequisite() or Throttle.unmet_prerequisite():
        pytest.skip(reason)
    directory.mkdir(parents=True)
    switch, throttle = Switch(directory), Throttle()
    lab = Lab(directory, switch, throttle, erasure)
    try:
        switch.start()
        with _entered(switch.namespace):
            lab.build()
            yield lab
    finally:
        throttle.lift_all()
        processes.sweep(directory)
        throttle.remove()
        lab.release_disks()
