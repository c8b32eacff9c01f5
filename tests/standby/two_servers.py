"""Two Calamari servers with keepalived in the network of a rack, set up as docs/server.md says.

Each server is a network namespace with a salt-master of its own. A thread restarts what exits, as
systemd would. PostgreSQL and the test are in the switch's namespace.
"""

from __future__ import annotations

import contextlib
import ctypes
import os
import signal
import sys
import threading
from collections.abc import Iterator
from pathlib import Path

import pytest
import urllib3

from calamari_demo import processes
from calamari_demo.api_client import ApiClient, ApiResponse
from calamari_demo.rack import Rack, unmet_prerequisite
from calamari_demo.rack.initial_cluster import wait_for_hosts
from calamari_demo.rack.salt import RackSalt
from calamari_demo.rack.server import RackServer
from calamari_demo.rack.switch import BRIDGE, NETWORK, Switch
from tests.fixtures.private_postgres import PrivatePostgres
from tests.fixtures.rack import Managed

VIRTUAL = Switch.address
"""The hosts' salt-master from the start."""
DATABASE = f"{NETWORK}.250"
PORT, CARBON_PORT = 8000, 2003
SETTINGS = {
    "calamari_web": {
        "workers": "1",
        "bind": f"0.0.0.0:{PORT}",
        "allowed_hosts": ",".join(f"{NETWORK}.{last}" for last in (251, 252, 254)),
    }
}
CLONE_NEWNET = 0x40000000


@contextlib.contextmanager
def inside(namespace: str) -> Iterator[None]:
    """This thread, and the threads and processes that it starts, are in that network."""
    setns = ctypes.CDLL(None, use_errno=True).setns
    with open("/proc/thread-self/ns/net") as before, open(namespace) as wanted:
        assert setns(wanted.fileno(), CLONE_NEWNET) == 0, os.strerror(ctypes.get_errno())
        try:
            yield
        finally:
            setns(before.fileno(), CLONE_NEWNET)


class Machine:
    """A server's machine. To RackSalt and RackServer it looks like the switch."""

    address = VIRTUAL

    def __init__(self, rack: Rack, name: str, last: int) -> None:
        self.name = name
        self.own_address = f"{NETWORK}.{last}"
        self.directory = rack.directory / name
        self._switch = rack.switch
        self._lock = threading.Lock()
        self._is_on = False
        self._stopped: set[str] = set()
        # Outside its directory, so that its network outlasts its processes
        self._network = Switch(rack.directory / f"{name}-network")
        self._network.start()
        self.entrance = self._network.entrance
        pid = self._network.namespace.split("/")[2]
        self._switch._ip(
            f"link add {name} type veth peer name eth0 netns {pid}",
            f"link set {name} master {BRIDGE} up",
        )
        self.ip(
            f"link delete {BRIDGE}",
            f"address add {self.own_address}/24 dev eth0",
            "link set eth0 up",
        )
        self.salt = RackSalt(self.directory, list(rack.hosts.values()), self)
        self.salt._rack, self.salt.minion_dir = rack.directory, rack.salt.minion_dir
        self.server = RackServer(
            self.directory / "srv",
            PORT,
            self.salt.master_config,
            SETTINGS,
            print,
            CARBON_PORT,
            self,
        )
        self.server._inside["web"] = self.entrance
        self.server.url = f"http://{self.own_address}:{PORT}"

    def ip(self, *commands: str) -> None:
        self._network._ip(*commands)

    def ctl(self, *words: str, check: bool = True, password: str = ""):
        argv = [*self.entrance, sys.executable, "-m", "calamari_ctl.main", *words]
        environment = self.server.environment() | {"CALAMARI_PASSWORD": password}
        return processes.run(argv, check=check, environment=environment)

    def has_virtual_address(self) -> bool:
        return f" {VIRTUAL}/" in processes.run([*self.entrance, "ip", "-o", "address"]).stdout

    def boot(self) -> None:
        # The demo's Salt configuration overrides master.d/
        self.salt._settings["interface"] = "0.0.0.0"
        self.salt.configure_master()
        self._switch.turn(self.name, "up")
        self._is_on = True

    def supervise(self) -> None:
        with self._lock:
            if not self._is_on:
                return
            self.salt.start_master()
            for name in self.server.services.keys() - self._stopped:
                self.server.launch(name)
            home = self.server.directory
            if "keepalived" not in self._stopped and not processes.pid_of(home, "keepalived"):
                for stale in home.glob("*.keepalived"):
                    stale.unlink()
                argv = [
                    *(*self.entrance, "keepalived", "--dont-fork", "--log-console", "--no-syslog"),
                    *("--vrrp", f"--use-file={home}/keepalived.conf"),
                    *(f"--pid={home}/main.keepalived", f"--vrrp_pid={home}/vrrp.keepalived"),
                ]
                processes.spawn(home, "keepalived", argv, log=home / "log/keepalived.log")

    @contextlib.contextmanager
    def without(self, name: str) -> Iterator[None]:
        """`systemctl stop`, and `start` afterwards."""
        with self._lock:
            self._stopped.add(name)
            self.server.kill(name, signal.SIGTERM)
        try:
            yield
        finally:
            self._stopped.remove(name)

    def cut(self) -> None:
        """Its packets are dropped, and its link stays up."""
        self._switch._ip(f"link set {self.name} nomaster")

    def mend(self) -> None:
        self._switch._ip(f"link set {self.name} master {BRIDGE}")

    def power_off(self) -> None:
        """No packet tells anybody."""
        with self._lock:
            self._is_on = False
            self.cut()
            processes.sweep(self.directory)
        self.ip(f"address flush dev eth0 to {VIRTUAL}")
        (self.server.directory / "run/active-until").unlink(missing_ok=True)

    def power_on(self) -> None:
        self.mend()
        self._is_on = True

    def freeze(self) -> None:
        """As a paused virtual machine, whose kernel answers nothing either."""
        self.cut()
        self.signal(signal.SIGSTOP)

    def thaw(self) -> None:
        self.mend()
        self.signal(signal.SIGCONT)

    def signal(self, number: int, name: str | None = None) -> None:
        for process in processes.find(self.directory):
            if name in (None, process.name):
                processes.send(process.pid, number)


class TwoServers:
    """At first only `first` runs, on SQLite, and has the address that later moves."""

    def __init__(self, directory: Path, hosts: int) -> None:
        self.rack = rack = Rack(directory, hosts)
        directory.mkdir(parents=True, exist_ok=True)
        rack.switch.start()
        rack.switch._ip(
            f"address delete {VIRTUAL}/24 dev {BRIDGE}", f"address add {DATABASE}/24 dev {BRIDGE}"
        )
        self.first, self.second = Machine(rack, "one", 251), Machine(rack, "two", 252)
        self.machines = self.first, self.second
        self.postgres = PrivatePostgres(5432, DATABASE)
        self._ending = threading.Event()
        self._supervisor = threading.Thread(target=self._supervise, daemon=True)

    def start_alone(self) -> None:
        first, rack = self.first, self.rack
        first.ip(f"address add {VIRTUAL}/32 dev eth0")
        first.salt.configure_master()
        first.salt.start_master()
        for host in rack.hosts.values():
            rack._install(host)
        first.server.configure()
        first.server.initialize()
        first.server.start()
        first.salt.accept_keys()
        first.salt.wait_for_minions()
        self.managed = Managed(first.server, rack)
        self.managed.admin.url = f"http://{VIRTUAL}:{PORT}"
        wait_for_hosts(self.managed.admin, rack)

    def add_standby(self) -> None:
        first, second, postgres = self.first, self.second, self.postgres
        postgres.start()
        postgres.create_database()
        first.server.stop()
        first.salt.stop_master()
        url = f"postgresql://calamari@{DATABASE}/calamari"
        first.ctl("database", "move", url, password=postgres.password)
        self.file = file = str(self.rack.directory / "standby.join")
        first.ctl(
            *("standby", "prepare", file, "--name", first.name, "--address", first.own_address),
            *("--standby-address", second.own_address, "--virtual-address", VIRTUAL),
        )
        first.ip(f"address delete {VIRTUAL}/32 dev eth0")
        first.boot()
        self._supervisor.start()
        second.salt.configure_master()
        second.server.configure()
        self.managed.wait_for(lambda: self.states() == {"one": "active"}, 120, 0.5)
        self.managed.wait_for(lambda: postgres.query("SELECT keys_of FROM cthulhu_lease"), 60)
        second.ctl("standby", "join", file, "--name", second.name)
        second.boot()
        self.wait_until_both_are_ready()

    def call(self, method: str, path: str, *more, timeout: float = 3) -> ApiResponse | None:
        """A call to the virtual address; None without an answer."""
        client = ApiClient(f"http://{VIRTUAL}:{PORT}", timeout)
        client.cookies = self.managed.admin.cookies
        try:
            return client.request(method, path, *more)
        except urllib3.exceptions.HTTPError:
            return None

    def states(self) -> dict[str, str]:
        """The state of each server, or its problem."""
        reply = self.call("GET", "management_server")
        rows = reply.json() if reply and reply.status_code == 200 else []
        return {row["id"]: row["problem"] or row["state"] for row in rows}

    def wait_until_both_are_ready(self) -> tuple[Machine, Machine]:
        """The active server and the standby."""
        seen = {}

        def are_ready() -> bool:
            seen.clear()
            seen.update(self.states())
            return sorted(seen.values()) == ["active", "standby"]

        if not processes.wait_until(are_ready, 180, 0.5):
            pytest.fail(f"the servers are not ready: {seen}")
        self.managed.admin._pool.clear()  # its connections may be those of the other server
        return self.machines if seen["one"] == "active" else self.machines[::-1]

    def _supervise(self) -> None:
        while not self._ending.wait(1):
            for machine in self.machines:
                machine.supervise()

    def destroy(self) -> None:
        self._ending.set()
        if self._supervisor.is_alive():
            self._supervisor.join()
        self.rack.destroy()
        self.postgres.destroy()


@contextlib.contextmanager
def two_servers(directory: Path, hosts: int) -> Iterator[TwoServers]:
    if reason := unmet_prerequisite():
        pytest.skip(reason)
    made = TwoServers(directory, hosts)
    try:
        with inside(made.rack.switch.namespace):
            made.start_alone()
            yield made
    finally:
        made.destroy()
