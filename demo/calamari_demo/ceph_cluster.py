"""A real, small Ceph cluster in one directory, on the loopback interface, without systemd.

    cluster = CephCluster.create(Path("/tmp/demo/ceph"), ClusterSpec(base_port=16789))
    cluster.start()
    cluster.ceph("osd", "out", "0")
    cluster.destroy()

Each daemon is on a simulated host: it reports that host's name, is below it in the CRUSH map, and
has its admin socket in that host's directory.
"""

from __future__ import annotations

import errno
import shutil
import signal
import uuid
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import AbstractContextManager
from pathlib import Path
from typing import Any

from calamari_demo import ceph_bootstrap, mon_commands, ports, processes
from calamari_demo.ceph_conf import cluster_conf
from calamari_demo.cluster_health import settle, wait_for_health
from calamari_demo.cluster_spec import SPEC_FILE, ClusterSpec, Host
from calamari_demo.errors import CommandFailed, DemoError
from calamari_demo.keyring import Entity, write_keyring
from calamari_demo.waiting import cpu_meter, wait_while_progressing

# "ceph-osd.9999.asok" in hosts/node1/run of it must fit into a unix socket's 107 characters
LONGEST_DIRECTORY = 70
POOL_TRIES = 10
"""A monitor tests a new pool's CRUSH rule for at most 5 s, which a busy machine may exceed."""
CREATED = "born"
"""Marker file: the cluster's creation has completed."""
MGR_NAMES = "xyz"
MDS_NAMES = "abcdefg"


class CephCluster:
    """A cluster in `directory`: a new one from `create`, an existing one from `open`."""

    def __init__(
        self, directory: Path, spec: ClusterSpec, say: Callable[[str], None] = lambda _: None
    ) -> None:
        self.directory = directory.resolve()
        self.spec = spec
        self.conf = self.directory / "ceph.conf"
        self.hosts = [self._host(index) for index in range(spec.hosts)]
        self._say = say

    def _host(self, index: int) -> Host:
        name = f"node{index + 1}"
        home = self.directory / "hosts" / name
        return Host(name, f"{name}.{self.spec.domain}", home / "run", home / "etc/ceph")

    # -- lifecycle ------------ -------------------------------------------------------------------

    @classmethod
    def create(
        cls,
        directory: Path,
        spec: ClusterSpec,
        say: Callable[[str], None] = lambda _: None,
        build_osd_map: Callable[[Path], None] | None = None,
    ) -> CephCluster:
        """Create and start a cluster; on return it has its OSDs and pools, but may be unhealthy.

        `build_osd_map` writes the monitors' initial OSD map. Leftovers of an interrupted creation
        are removed first. DemoError when a cluster exists or the path is too long; PortTaken.
        """
        cluster = cls(directory, spec, say)
        if len(str(cluster.directory)) > LONGEST_DIRECTORY:
            raise DemoError(
                f"{cluster.directory} is too long for Ceph's unix sockets:"
                f" choose a directory of at most {LONGEST_DIRECTORY} characters"
            )
        if cluster.is_created:
            raise DemoError(f"{cluster.directory} already holds a cluster")
        if (cluster.directory / SPEC_FILE).exists():
            cluster.destroy()
        ports.require_free(dict.fromkeys(spec.mon_ports(), "--ceph-port"))
        cluster._bootstrap(build_osd_map)
        return cluster

    @classmethod
    def open(cls, directory: Path, say: Callable[[str], None] = lambda _: None) -> CephCluster:
        """DemoError when `directory` holds no cluster."""
        return cls(directory, ClusterSpec.load(directory), say)

    @property
    def is_created(self) -> bool:
        return (self.directory / CREATED).exists()

    @property
    def fsid(self) -> str:
        return (self.directory / "fsid").read_text().strip()

    def _bootstrap(self, build_osd_map: Callable[[Path], None] | None) -> None:
        for part in ("run", "log", "crash", "mgr.x"):
            (self.directory / part).mkdir(parents=True, exist_ok=True)
        self.spec.save(self.directory)
        fsid = str(uuid.uuid4())
        (self.directory / "fsid").write_text(f"{fsid}\n")
        ceph_bootstrap.create_keyrings(self.spec, self.directory, fsid, self.hosts)
        self._write_conf()
        ceph_bootstrap.link_mgr_modules(self.spec, self.directory)
        osd_map = self.directory / "osdmap" if build_osd_map else None
        if build_osd_map and osd_map:
            build_osd_map(osd_map)
        self._say("Ceph: writing the stores of monitors and OSDs")
        with ThreadPoolExecutor(4) as pool:
            mons = pool.submit(ceph_bootstrap.create_mons, self.spec, self.directory, fsid, osd_map)
            uuids = {number: str(uuid.uuid4()) for number in self.spec.osd_ids}
            stores = [
                pool.submit(ceph_bootstrap.create_osd_store, self.directory, number, osd_uuid)
                for number, osd_uuid in uuids.items()
            ]
            mons.result()
            self._say("Ceph: starting monitors, mgr and OSDs")
            self._start_mons()
            for store in stores:
                store.result()
        with self.commands() as command:
            # No real disks here: the module would only create a useless pool
            command(
                "config set",
                who="mgr",
                name="mgr/devicehealth/enable_monitoring",
                value="false",
                force=True,
            )
            self.start_daemon("mgr.x")
            for number, osd_uuid in uuids.items():
                command("osd new", uuid=osd_uuid, id=number)
                self.start_daemon(f"osd.{number}")
            for pool_spec in self.spec.pools:
                self._create_pool(command, pool_spec.name, pool_spec.pg_num, pool_spec.application)
        (self.directory / CREATED).touch()

    @staticmethod
    def _create_pool(
        command: mon_commands.MonCommands, name: str, pg_num: int, application: str
    ) -> None:
        for tries_left in reversed(range(POOL_TRIES)):
            try:
                command("osd pool create", pool=name, pg_num=pg_num, pgp_num=pg_num)
                break
            except CommandFailed as error:
                if error.code != errno.ETIMEDOUT or not tries_left:
                    raise
        command("osd pool application enable", pool=name, app=application)

    def _write_conf(self) -> None:
        """Replace ceph.conf atomically, because a starting daemon exits if it reads it empty."""
        new = self.conf.with_name(f".ceph.conf.{uuid.uuid4().hex}")
        new.write_text(self._conf_text())
        new.replace(self.conf)

    def _conf_text(self) -> str:
        placement = {daemon: self.host_of(daemon) for daemon in self.daemons()}
        return cluster_conf(self.spec, self.fsid, self.directory, placement)

    def start(self, timeout: float = 120) -> None:
        """Start the daemons that are down and wait for health. PortTaken, DemoError."""
        self.start_daemons()
        self.wait_for_health(timeout)

    def start_daemons(self) -> None:
        """Like `start`, but waits only for the monitors' quorum."""
        if not self.is_created:
            raise DemoError(f"{self.directory} holds a cluster whose creation was interrupted")
        if not any(self.pids().values()):
            ports.require_free(dict.fromkeys(self.spec.mon_ports(), "--ceph-port"))
        ceph_bootstrap.link_mgr_modules(self.spec, self.directory)
        self._start_mons()
        for daemon in self.daemons():
            self.start_daemon(daemon)

    def stop(self, number: int = signal.SIGTERM) -> None:
        """Stop all daemons, OSDs before monitors so that they can still notify them."""
        for kind in ("mds.", "osd.", "mgr.", "mon."):
            names = [daemon for daemon in self.daemons() if daemon.startswith(kind)]
            processes.end(self.directory, names, number=number)
        processes.sweep(self.directory)

    def destroy(self) -> None:
        """Kill every daemon and remove the directory."""
        if self.directory.exists() and not (self.directory / SPEC_FILE).exists():
            raise DemoError(f"{self.directory} holds no demo cluster: not removed")
        processes.sweep(self.directory)
        shutil.rmtree(self.directory, ignore_errors=True)

    # -- daemons ---------------------------------------------------------------------------------

    def osd_ids(self) -> list[int]:
        """Ids of the OSDs that have a directory here."""
        found = (path.name.partition(".")[2] for path in self.directory.glob("osd.*"))
        return sorted(int(number) for number in found if number.isdigit())

    def daemons(self) -> list[str]:
        """Names of all daemons (`mon.a`, `mgr.x`, `osd.0`), in start order."""
        mons = [f"mon.{mon}" for mon in self.spec.mon_ids]
        mgrs = [f"mgr.{name}" for name in MGR_NAMES if (self.directory / f"mgr.{name}").is_dir()]
        servers = sorted(path.name for path in self.directory.glob("mds.*") if path.is_dir())
        return [*mons, *mgrs, *(f"osd.{number}" for number in self.osd_ids()), *servers]

    def pids(self) -> dict[str, int | None]:
        """The pid of each daemon, None when it does not run."""
        return {name: processes.pid_of(self.directory, name) for name in self.daemons()}

    def host_of(self, daemon: str) -> Host:
        return self.hosts[self.spec.host_index(daemon)]

    def start_daemon(self, daemon: str) -> None:
        """Start a daemon unless it runs; does not wait for it. DemoError: unknown daemon."""
        if daemon not in self.daemons():
            raise DemoError(f"There is no daemon {daemon}; there are {', '.join(self.daemons())}")
        kind, _, identity = daemon.partition(".")
        # Debian 13's daemons look for their plugins below the working directory
        argv = ["env", "-C", "/", f"ceph-{kind}", "-f", "-i", identity, "-c", str(self.conf)]
        host = self.host_of(daemon)
        log = self.directory / "log" / f"{daemon}.out"
        # Ceph reports NODE_NAME as the daemon's hostname, but only when it believes that it is in a
        # container.
        identity_env = {"NODE_NAME": host.name, "CONTAINER_NAME": daemon}
        identity_env["CEPH_CONF"] = str(self.conf)  # for the programs that mgr modules run
        processes.start(self.directory, daemon, argv, log=log, environment=identity_env)

    def stop_daemon(self, daemon: str, number: int = signal.SIGTERM) -> None:
        """Stop a daemon and wait for its exit."""
        processes.end(self.directory, [daemon], number=number)

    def kill_daemon(self, daemon: str) -> None:
        self.stop_daemon(daemon, signal.SIGKILL)

    def _start_mons(self) -> None:
        names = [f"mon.{mon}" for mon in self.spec.mon_ids]
        for name in names:
            self.start_daemon(name)

        def missing() -> str | None:
            running = {name for name in names if processes.pid_of(self.directory, name)}
            # A monitor that the user has removed from the cluster exits
            if not (self.is_created and running):
                self.require_running(names)
            try:
                status = self.command("quorum_status")
            except CommandFailed as error:
                return str(error)
            found = status["quorum_names"]
            absent = {
                f"mon.{m['name']}" for m in status["monmap"]["mons"] if m["name"] not in found
            }
            return f"the quorum is only {found}" if absent & running else None

        if reason := wait_while_progressing(missing, 45, 0.1, cpu_meter(self.directory, names)):
            raise DemoError(f"The monitors have no quorum: {reason}")

    def require_running(self, daemons: Sequence[str]) -> None:
        """Raise DemoError with the last log lines when one of `daemons` has exited."""
        for daemon in daemons:
            if processes.pid_of(self.directory, daemon) is None:
                log = self.directory / "log" / f"{daemon}.out"
                tail = log.read_text(errors="replace")[-600:] if log.exists() else ""
                raise DemoError(f"{daemon} exited during start-up: {tail.strip()}")

    # -- adding and removing ---- ----------------------------------------------------------------

    def add_osd(self, replaced: int | None = None) -> int:
        """Create and start an OSD; returns its id, which is `replaced` when that is given."""
        given: dict[str, Any] = {}
        if replaced is not None:
            self._remove_directory(f"osd.{replaced}")
            given["id"] = replaced
        osd_uuid = str(uuid.uuid4())
        number = int(self.command("osd new", uuid=osd_uuid, **given)["osdid"])
        self.add_key(f"osd.{number}", ceph_bootstrap.OSD_CAPS)
        self._write_conf()
        ceph_bootstrap.create_osd_store(self.directory, number, osd_uuid)
        self.start_daemon(f"osd.{number}")
        return number

    def remove_osd(self, number: int) -> None:
        """Stop and purge an OSD that `add_osd` created."""
        self.stop_daemon(f"osd.{number}")
        with self.commands() as command:
            if number in {osd["osd"] for osd in command("osd dump")["osds"]}:
                command("osd down", ids=[str(number)])
                command.mgr("osd purge", id=number, force=True)
        self._remove_directory(f"osd.{number}")

    def add_mgr(self) -> str:
        """Add a mgr on the next host and start it; returns its name, such as `mgr.y`."""
        return self._add_keyed_daemon("mgr", MGR_NAMES, ceph_bootstrap.MGR_CAPS)

    def add_mds(self) -> str:
        """Add an MDS on the next host and start it; returns its name, such as `mds.a`."""
        return self._add_keyed_daemon("mds", MDS_NAMES, ceph_bootstrap.MDS_CAPS)

    def remove_daemon(self, daemon: str) -> None:
        """Remove a mgr or an MDS, and its cephx user. mgr.x cannot be removed."""
        if not daemon.startswith(("mgr.", "mds.")) or daemon == "mgr.x":
            raise DemoError(f"{daemon} cannot be removed")
        self.stop_daemon(daemon)
        self.command("auth del", entity=daemon)
        self._remove_directory(daemon)

    def _add_keyed_daemon(self, kind: str, names: str, caps: dict[str, str]) -> str:
        free = [name for name in names if not (self.directory / f"{kind}.{name}").exists()]
        if not free:
            raise DemoError(f"There cannot be more than {len(names)} {kind}s")
        daemon = f"{kind}.{free[0]}"
        self.add_key(daemon, caps)
        self._write_conf()
        self.start_daemon(daemon)
        return daemon

    def add_key(self, daemon: str, caps: dict[str, str]) -> None:
        """Generate a daemon's cephx key, write its keyring, and give it to the monitors."""
        entity = Entity(daemon, caps)
        write_keyring(self.directory / daemon / "keyring", [entity])
        self.command("auth import", inbuf=entity.section().encode())

    def _remove_directory(self, daemon: str) -> None:
        # A mgr or a killed daemon leaves its socket behind, which an agent reports as a problem.
        (self.host_of(daemon).run_dir / f"ceph-{daemon}.asok").unlink(missing_ok=True)
        shutil.rmtree(self.directory / daemon, ignore_errors=True)
        self._write_conf()

    # -- commands --------------------------------------------------------------------------------

    def commands(self) -> AbstractContextManager[mon_commands.MonCommands]:
        """A librados connection as client.admin, for commands with JSON replies."""
        return mon_commands.connect(self.conf)

    def command(self, prefix: str, **arguments: Any) -> Any:
        """Run one command over a new connection; returns its JSON. CommandFailed."""
        with self.commands() as command:
            return command(prefix, **arguments)

    def ceph(self, *words: str, check: bool = True, timeout: float = 60) -> str:
        """Run the `ceph` CLI; returns its output. CommandFailed."""
        argv = ["ceph", "-c", str(self.conf), "--connect-timeout", "20", *words]
        return processes.run(argv, check=check, timeout=timeout).stdout

    def wait_for_health(self, timeout: float = 200) -> None:
        """Wait for HEALTH_OK with all OSDs up and all PGs active+clean; DemoError after `timeout`
        seconds without progress."""
        wait_for_health(self.conf, set(self.osd_ids()), timeout)

    def settle(self, timeout: float = 10) -> str | None:
        """Wait for the daemons that have just started; returns why the cluster is unhealthy."""

        def running() -> set[int]:
            return {n for n in self.osd_ids() if processes.pid_of(self.directory, f"osd.{n}")}

        return settle(self.conf, running, timeout)
