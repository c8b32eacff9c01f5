"""carbon-caches of a test's own, set up as `calamari-ctl metrics configure` does."""

from __future__ import annotations

import pickle
import socket
import struct
import sys
import time
from collections.abc import Iterable, Mapping, Sequence
from pathlib import Path

import psutil
import whisper

from calamari_demo import ports, processes
from cthulhu.config import Config
from cthulhu.metrics.carbon_files import caches, files
from tests.fixtures.whisper_files import is_created


class Carbons:
    """The carbon-cache (or several behind a relay) of one calamari.conf.

    Ports from `port` on: line, pickle, and the queries' from `port` + 10.
    """

    def __init__(
        self,
        directory: Path,
        port: int,
        instances: Sequence[str] = (),
        settings: Mapping[str, str] | None = None,
    ) -> None:
        self.directory = directory
        self.port = port
        self.query_hosts = [f"{ports.LOOPBACK}:{port + 10}"]
        if instances:
            self.query_hosts = [
                f"{ports.LOOPBACK}:{port + 10 + number}:{name}"
                for number, name in enumerate(instances)
            ]
        self.settings = {
            "carbon_line": f"{ports.LOOPBACK}:{port}",
            "carbon_query": ",".join(self.query_hosts),
            "preallocate": "false",
            **(settings or {}),
        }
        self._path = directory / "calamari.conf"

    def configure(self) -> None:
        lines = "".join(f"{key} = {value}\n" for key, value in self.settings.items())
        places = "".join(f"{key} = {self.directory}/{key}\n" for key in ("state_dir", "run_dir"))
        self._path.write_text(
            f"[calamari]\n{places}log_dir = {self.directory}\n[graphite]\n{lines}"
        )
        self.write_files()

    def write_files(self, changes: Mapping[str, str] | None = None) -> None:
        """Carbon's files, with other lines in carbon.conf than usual."""
        self.config.carbon_config.mkdir(exist_ok=True)
        for name, text in files(self.config).items():
            for old, new in (changes or {}).items():
                text = text.replace(old, new)
            (self.config.carbon_config / name).write_text(text)

    @property
    def config(self) -> Config:
        return Config.load(self._path)

    @property
    def whisper(self) -> Path:
        return self.config.whisper_path

    def start(self, instance: str | None = None, before: Sequence[str] = ()) -> None:
        """One carbon-cache; `before`: words in front of its command line."""
        wanted = next(one for one in caches(self.config) if instance in (None, one.instance))
        name = f"carbon-{wanted.instance}"
        argv = [*before, sys.executable, "-m", "cthulhu.metrics.carbon_process", wanted.instance]
        processes.spawn(
            self.directory,
            name,
            argv,
            log=self.log(wanted.instance),
            environment={"CALAMARI_CONFIG": str(self._path)},
        )
        self._wait_for(name, wanted.query, wanted.line)

    def start_relay(self) -> None:
        relay = str(self.config.carbon_config / "relay.conf")
        argv = ["carbon-c-relay", "-f", relay, "-q", "1000000", "-B", "256"]
        processes.spawn(self.directory, "relay", argv, log=self.directory / "relay.log")
        self._wait_for("relay", self.port)

    def _wait_for(self, name: str, *wanted: int) -> None:
        def ready() -> bool:
            assert processes.pid_of(self.directory, name), f"{name} has ended: {self.directory}"
            return not any(ports.is_free(port) for port in wanted)

        assert processes.wait_until(ready, 60), f"{name} does not listen"

    def pid(self, instance: str = "a") -> int | None:
        return processes.pid_of(self.directory, f"carbon-{instance}")

    def log(self, instance: str = "a") -> Path:
        return self.directory / f"carbon-{instance}.log"

    def stop(self, *instances: str) -> None:
        """End carbon-caches in an orderly way: they write what they hold."""
        processes.end(self.directory, [f"carbon-{name}" for name in instances or "ab"], timeout=30)

    def stop_all(self) -> None:
        processes.end(self.directory, ["relay"])
        self.stop()

    def send(self, points: Iterable[tuple[str, float]], stamp: int | None = None) -> None:
        moment = int(time.time()) if stamp is None else stamp
        text = "".join(f"{name} {value} {moment}\n" for name, value in points)
        with socket.create_connection((ports.LOOPBACK, self.port), 10) as connection:
            connection.sendall(text.encode())

    def in_memory(self, instance: str, series: Sequence[str]) -> set[str]:
        """Which of the series a carbon-cache has points of that are not on the disk yet."""
        query = next(one.query for one in caches(self.config) if one.instance == instance)
        asked = pickle.dumps({"type": "cache-query-bulk", "metrics": list(series)}, protocol=2)
        with socket.create_connection((ports.LOOPBACK, query), 10) as connection:
            connection.sendall(struct.pack("!L", len(asked)) + asked)
            with connection.makefile("rb") as reader:
                (length,) = struct.unpack("!L", reader.read(4))
                answer = pickle.loads(reader.read(length))
        return {name for name, points in answer["datapointsByMetric"].items() if points}

    def path(self, series: str) -> Path:
        return self.whisper.joinpath(*series.split(".")).with_suffix(".wsp")

    def on_disk(self, series: str) -> list[float]:
        """The known values of the last hour."""
        if not is_created(self.path(series)):
            return []
        values = whisper.fetch(str(self.path(series)), time.time() - 3600)[1]
        return [value for value in values if value is not None]

    def wait_on_disk(self, series: str, value: float, timeout: float = 60) -> None:
        arrived = processes.wait_until(lambda: value in self.on_disk(series), timeout, 0.1)
        assert arrived, f"{series} has {self.on_disk(series)}, not {value}"


def listening_ports(pid: int) -> set[int]:
    """TCP ports that a process listens on."""
    found = psutil.Process(pid).net_connections("tcp4")
    return {each.laddr.port for each in found if each.status == psutil.CONN_LISTEN}
