"""Simulated hosts with a real salt-master, salt-gateway, cthulhu and web.

`make sim` runs it in a temporary directory until Ctrl-C.
"""

from __future__ import annotations

import argparse
import asyncio
import shutil
import signal
import sys
import tempfile
import threading
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any

from calamari_demo import processes, reaper
from calamari_demo.api_client import ApiClient
from calamari_demo.errors import DemoError
from calamari_demo.salt_cluster import SaltCluster
from calamari_demo.server import CalamariServer
from calamari_sim.control import CONTROL, Shape, tell

SIMULATOR = "simulator"
SALT_OFFSET = 500
LARGE_SITE = 500
"""From this many hosts on, docs/reference/settings.md recommends `lean_master`."""


class SimulatedStack:
    """Everything in `directory`; the web on `port`, Salt on `port` + 500 and the next."""

    def __init__(
        self,
        directory: Path,
        port: int,
        shape: Shape,
        settings: Mapping[str, Mapping[str, str]] | None = None,
        say: Callable[[str], None] = lambda _: None,
    ) -> None:
        self.directory = directory.resolve()
        self.shape = shape
        self.salt = SaltCluster(self.directory / "salt", [], port + SALT_OFFSET)
        self.salt.lean = shape.hosts >= LARGE_SITE
        self.server = CalamariServer(
            self.directory / "srv", port, self.salt.master_config, settings, say
        )
        self.simulated = self.directory / "sim"
        self._say = say

    def start(self, timeout: float = 300, copy_keys: bool = False) -> None:
        """Start everything, accept the minion keys, wait until all hosts are listed. DemoError.

        `copy_keys` puts the keys into the master's directory, which saves a login of each host.
        """
        self.salt.start()
        self.server.configure()
        self.server.initialize()
        self.server.start()
        self.start_hosts()
        if copy_keys:
            self.copy_keys()
        else:
            self.accept_keys(timeout)
        self.wait_for_clusters(timeout)

    def start_hosts(self) -> None:
        argv = [
            *(sys.executable, "-m", "calamari_sim"),
            *("--dir", str(self.simulated)),
            *("--master", f"127.0.0.1:{self.salt.publish_port}"),
            *("--hosts", str(self.shape.hosts)),
            *("--clusters", str(self.shape.clusters)),
            *("--osds-per-host", str(self.shape.osds_per_host)),
            *("--answer-after", str(self.shape.answer_after)),
            *(["--manage"] if self.shape.manage else []),
        ]
        self._say(f"Simulator: {self.shape.hosts} hosts")
        processes.spawn(self.directory, SIMULATOR, argv, log=self.directory / "simulator.log")
        if not processes.wait_until((self.simulated / CONTROL).exists, 30):
            raise DemoError(f"The simulator did not start: see {self.directory}/simulator.log")

    def stop(self) -> None:
        """The simulator is killed: a clean shutdown of hundreds of minions is not needed."""
        processes.end(self.directory, [SIMULATOR], number=signal.SIGKILL)
        self.server.stop()
        self.salt.stop()

    def take_over(self) -> None:
        """What hosts see of a takeover: their connections die, and a salt-master answers that has
        the same keys and nothing else. Returns as cthulhu starts from the database.

        A standby's salt-master already runs, so the hosts find this one only once it has started.
        """
        self.tell("master_falls_silent")
        self.server.kill("cthulhu")
        self.server.kill("salt-gateway")
        self.salt.stop_master(signal.SIGKILL)
        shutil.rmtree(self.salt.master_dir / "cache")
        self.salt.start_master()
        self.server.restart("salt-gateway")
        if not processes.wait_until(self._master_answers, 120, 0.5):
            raise DemoError(f"salt-master did not start: see {self.salt.master_dir}")
        self.server.launch("cthulhu")
        self.tell("master_is_replaced")

    def _master_answers(self) -> bool:
        """By salt-gateway's log: cthulhu, which would tell, does not run."""
        log = (self.server.log_dir / "salt-gateway.log").read_text()
        return "Connected to salt-master" in log.rpartition("Serving ")[2]

    def pids(self) -> dict[str, int | None]:
        """Of the server's processes and the simulator."""
        return {**self.server.pids(), SIMULATOR: processes.pid_of(self.directory, SIMULATOR)}

    def tell(self, do: str, **arguments: Any) -> dict[str, Any]:
        """Trigger an action now, or query the `status`. DemoError."""
        answer = asyncio.run(tell(self.simulated, {"do": do, **arguments}))
        if not answer["ok"]:
            raise DemoError(str(answer["error"]))
        return answer

    def accept_keys(self, timeout: float) -> None:
        """Accept each minion key with the simulator's fingerprint, through the REST API."""
        self._say("Calamari: accepting the minion keys by fingerprint")
        client = self.server.admin()
        status = self.tell("status")

        def all_accepted() -> bool:
            for key in client.rows("key?status=pre"):
                if key["status"] == "pre" and key["fingerprint"] == status["fingerprint"]:
                    self._accept(client, key)
            return bool(self.tell("status")["connected"] == self.shape.hosts)

        if not processes.wait_until(all_accepted, timeout, 0.5):
            raise DemoError(f"Not every host has connected: {self.tell('status')}")

    def copy_keys(self) -> None:
        accepted = self.salt.master_dir / "pki/minions"
        if not processes.wait_until(accepted.exists, 60):
            raise DemoError(f"salt-master did not start: see {self.salt.master_dir}")
        for name, cluster in self.tell("status")["clusters"].items():
            for host in cluster["hosts"]:
                shutil.copy(self.simulated / "pki/minion.pub", accepted / f"{host}.{name}.sim")

    def _accept(self, client: ApiClient, key: Mapping[str, Any]) -> None:
        body = {"status": "accepted", "fingerprint": key["fingerprint"]}
        reply = client.patch(f"key/{key['id']}", body)
        # 404: the master rewrites the key at each login attempt; the next poll finds it
        if 400 <= reply.status_code < 500 and reply.status_code != 404:
            raise DemoError(f"The minion key of {key['id']} was not accepted: {reply.text}")

    def wait_for_clusters(self, timeout: float) -> None:
        """Wait until every host is a managed server and every cluster is current. DemoError."""
        client = self.server.admin()
        seen: list[str] = []

        def all_shown() -> bool:
            clusters = [row for row in client.rows("cluster") if not row["stale"]]
            managed = [row for row in client.rows("server") if row["managed"]]
            seen[:] = [f"{len(clusters)} current clusters, {len(managed)} managed servers"]
            return (len(clusters), len(managed)) == (self.shape.clusters, self.shape.hosts)

        if not processes.wait_until(all_shown, timeout, 0.5):
            raise DemoError(f"After {timeout:g} s Calamari shows only {seen[0]}")


def main() -> int:
    parser = argparse.ArgumentParser(prog="calamari_sim.stack", description=__doc__)
    shape = Shape()
    parser.add_argument("--port", type=int, default=8100, help="web server port (%(default)s)")
    parser.add_argument("--hosts", type=int, default=shape.hosts)
    parser.add_argument("--clusters", type=int, default=shape.clusters)
    given = parser.parse_args()
    shape = Shape(given.hosts, given.clusters)
    # A short name: it holds unix sockets
    directory = Path(tempfile.mkdtemp(prefix="cal-sim-", dir="/tmp"))
    stack = SimulatedStack(directory, given.port, shape, say=lambda text: print(text, flush=True))
    guard = reaper.guard(stack.directory)
    ended = threading.Event()
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, lambda *_: ended.set())
    try:
        stack.start()
        print(f"{stack.server.url}  user admin, password {stack.server.password()}")
        print(f"Simulator: {stack.simulated}", flush=True)
        ended.wait()
    except DemoError as error:
        print(error, file=sys.stderr)
        return 1
    finally:
        stack.stop()
        guard.communicate(timeout=60)
    return 0


if __name__ == "__main__":
    raise SystemExit(main())
