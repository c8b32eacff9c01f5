"""File and object storage on a demo cluster, for as long as a test or benchmark needs it."""

from __future__ import annotations

import contextlib
import signal
import socket
from collections.abc import Callable, Iterator, Sequence
from pathlib import Path

from calamari_demo import processes
from calamari_demo.ceph_cluster import CephCluster
from calamari_demo.errors import DemoError
from calamari_demo.waiting import cpu_meter, wait_while_progressing

RGW = "client.rgw.a"
RGW_CAPS = {"mon": "allow *", "mgr": "allow rw", "osd": "allow rwx tag rgw *=*"}
RGW_POOLS = (".rgw.root", "default.rgw.")
GATEWAY_OFFSET = 490
PG_NUM = 2


@contextlib.contextmanager
def metadata_servers(ceph: CephCluster, count: int = 1) -> Iterator[list[str]]:
    """Standby daemons. Afterwards all file systems are gone, with their pools."""
    names = [ceph.add_mds() for _ in range(count)]
    try:
        _wait(ceph, names, lambda: len(ceph.command("fs dump")["standbys"]) >= count)
        yield names
    finally:
        with ceph.commands() as command:
            for each in command("fs ls"):
                command("fs fail", fs_name=each["name"])
                command("fs rm", fs_name=each["name"], yes_i_really_mean_it=True)
                _delete_pools(ceph, [each["metadata_pool"], *each["data_pools"]])
        for name in names:
            ceph.kill_daemon(name)
            ceph.command("mds fail", role_or_gid=name.removeprefix("mds."))
            ceph.remove_daemon(name)


def create_filesystem(ceph: CephCluster, name: str) -> None:
    """It is active on return. Needs a standby."""
    metadata, data = f"cephfs.{name}.meta", f"cephfs.{name}.data"
    with ceph.commands() as command:
        for pool in (metadata, data):
            command("osd pool create", pool=pool, pg_num=PG_NUM)
        command("fs new", fs_name=name, metadata=metadata, data=data)
        command("fs set", fs_name=name, var="standby_count_wanted", val="0")

        def is_active() -> bool:
            daemons = command("fs get", fs_name=name)["mdsmap"]["info"].values()
            return any(each["state"] == "up:active" for each in daemons)

        _wait(ceph, [it for it in ceph.daemons() if it.startswith("mds.")], is_active)


class Gateway:
    """One radosgw on the loopback interface. Further ones have a `number`, and share its key."""

    def __init__(self, ceph: CephCluster, number: int = 0, options: Sequence[str] = ()) -> None:
        self.ceph, self.options = ceph, options
        self.name = f"{RGW}{number or ''}"
        self.port = ceph.spec.base_port + GATEWAY_OFFSET + number
        self.url = f"http://127.0.0.1:{self.port}"

    @property
    def pid(self) -> int | None:
        return processes.pid_of(self.ceph.directory, self.name)

    def start(self) -> None:
        """Returns when it serves and the service map has it."""
        directory, host = self.ceph.directory, self.ceph.hosts[0]
        options = {
            "keyring": directory / RGW / "keyring",
            "rgw-data": directory / RGW,
            "rgw-frontends": f"beast endpoint=127.0.0.1:{self.port}",
            "rgw-thread-pool-size": 16,
            "admin-socket": host.run_dir / f"ceph-{self.name}.asok",
            "log-file": directory / "log" / f"{self.name}.log",
            "debug-rgw": 0,
        }
        argv = ["env", "-C", "/", "radosgw", "-f", "-n", RGW, "-c", str(self.ceph.conf)]
        argv += [f"--{name}={value}" for name, value in options.items()]
        argv += self.options
        # Ceph 20 aborts at its second start if the locale is not installed
        identity = {"NODE_NAME": host.name, "CONTAINER_NAME": RGW, "LC_ALL": "C"}
        log = directory / "log" / f"{self.name}.out"
        processes.start(directory, self.name, argv, log=log, environment=identity)
        _wait(self.ceph, [self.name], self._serves)

    def kill(self) -> None:
        processes.end(self.ceph.directory, [self.name], number=signal.SIGKILL)
        Path(self.ceph.hosts[0].run_dir, f"ceph-{self.name}.asok").unlink(missing_ok=True)

    def admin(self, *words: str) -> str:
        """The output of `radosgw-admin`. CommandFailed."""
        line = ["radosgw-admin", "-c", str(self.ceph.conf), *self.options, *words]
        return processes.run(line).stdout

    def _serves(self) -> bool:
        with socket.socket() as probe:
            if probe.connect_ex(("127.0.0.1", self.port)):
                return False
        return "rgw" in self.ceph.command("service dump")["services"]


@contextlib.contextmanager
def gateway(ceph: CephCluster) -> Iterator[Gateway]:
    """Afterwards its pools are gone, and so all users and buckets."""
    ceph.add_key(RGW, RGW_CAPS)
    parts = ("log", "control", "meta", "buckets.index", "buckets.data")
    with ceph.commands() as command:
        # It would create them one after the other, and with more PGs
        for pool in (RGW_POOLS[0], *(RGW_POOLS[1] + part for part in parts)):
            command("osd pool create", pool=pool, pg_num=PG_NUM, yes_i_really_mean_it=True)
            command("osd pool application enable", pool=pool, app="rgw")
    made = Gateway(ceph)
    try:
        made.start()
        yield made
    finally:
        made.kill()
        ceph.command("auth rm", entity=RGW)
        pools = [each["poolname"] for each in ceph.command("osd lspools")]
        _delete_pools(ceph, [name for name in pools if name.startswith(RGW_POOLS)])


def _delete_pools(ceph: CephCluster, names: list[str]) -> None:
    with ceph.commands() as command:
        for name in names:
            command("osd pool delete", pool=name, pool2=name, yes_i_really_really_mean_it=True)


def _wait(ceph: CephCluster, daemons: list[str], is_ready: Callable[[], bool]) -> None:
    def missing() -> str | None:
        return None if is_ready() else f"{', '.join(daemons)} did not become ready"

    if why := wait_while_progressing(missing, 90, 0.3, cpu_meter(ceph.directory, daemons)):
        ceph.require_running(daemons)
        raise DemoError(why)
