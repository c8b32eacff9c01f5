"""cthulhu and the web process of some release, on the settings and data that a release has left.

There is no Ceph and no Salt behind them: what they tell is what they have kept.
"""

from __future__ import annotations

import os
import re
import signal
import subprocess
import sys
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path

import urllib3

from calamari_demo import processes
from calamari_demo.api_client import ApiClient
from calamari_demo.server import listener_of

HOME = "/srv/calamari"
"""Where the servers of all sets say that they live."""
WEB_PORT, CARBON_PORT, QUERY_PORT, MGR_PORT = 8000, 2003, 7002, 4507
CARBON_OFFSET, QUERY_OFFSET, MGR_OFFSET = 1, 2, 3
MONITOR_PORTS = 3300, 6789, 3301, 6790, 3302, 6791
"""Where the stored connections say that their monitors listen. cthulhu tries to reach them."""
MONITOR_OFFSET = 4
_WEB = ("-m", "gunicorn", "-c", "python:calamari_web.gunicorn_conf", "calamari_web.wsgi")
PROCESSES = {"cthulhu": ("-m", "cthulhu"), "web": _WEB}
LONGEST_START = 180
"""Seconds on a busy machine: what has ended is noticed at once."""
LONGEST_REPLY = 300
"""The same for a call: the schema takes several seconds of a core."""


def answers(url: str) -> bool:
    try:
        return ApiClient(url, timeout=5).get("info").status_code == 200
    except urllib3.exceptions.HTTPError:
        return False


def _with_ports(text: str, new_ports: Mapping[int, int]) -> str:
    return re.sub(r"(?<=127\.0\.0\.1:)\d+", lambda it: str(new_ports.get(int(it[0]), it[0])), text)


class OpenedServer:
    """`directory` holds a release's `calamari.conf` and `state`. `port` and the nine after it are free.

    `python` is the interpreter of the release that opens them; today's by default.
    """

    def __init__(self, directory: Path, port: int, python: str | Path = sys.executable) -> None:
        self.directory = directory
        self.url = f"http://127.0.0.1:{port}"
        self.mgr_port = port + MGR_OFFSET
        self.monitor_ports = [port + MONITOR_OFFSET + it for it in range(len(MONITOR_PORTS))]
        self._python = str(python)
        self._port = port
        self._config = directory / "calamari.conf"
        self.environment: Mapping[str, str] = {"CALAMARI_CONFIG": str(self._config)}

    def settle(self, database_url: str | None = None, more: str = "") -> None:
        """Tell the settings where they are now; what else they say stays. `more` is added."""
        text = self._config.read_text().replace(HOME, str(self.directory))
        for told, ours in (
            (WEB_PORT, self._port),
            (CARBON_PORT, self._port + CARBON_OFFSET),
            (QUERY_PORT, self._port + QUERY_OFFSET),
            (MGR_PORT, self.mgr_port),
        ):
            text = text.replace(f"127.0.0.1:{told}", f"127.0.0.1:{ours}")
        # Each worker takes seconds of a core to start
        text = text.replace("[calamari_web]\n", "[calamari_web]\nworkers = 1\n")
        if database_url is not None:
            text += f"\n[database]\nurl = {database_url}\n"
        self._config.write_text(text + more)
        for name in ("run", "log"):
            (self.directory / name).mkdir(exist_ok=True)

    def with_own_monitors(self, text: str) -> str:
        """Replace the monitors' stored ports by this server's, on which nothing listens."""
        return _with_ports(text, dict(zip(MONITOR_PORTS, self.monitor_ports, strict=True)))

    def with_stored_monitors(self, text: str) -> str:
        return _with_ports(text, dict(zip(self.monitor_ports, MONITOR_PORTS, strict=True)))

    def ctl(self, *words: str) -> str:
        """What `calamari-ctl` prints. CommandFailed."""
        argv = [self._python, "-m", "calamari_web.ctl", *words]
        return processes.run(argv, environment=self.environment).stdout

    @contextmanager
    def running(self) -> Iterator[None]:
        """`calamari-ctl initialize`, as after each upgrade, then both processes until the end."""
        self.ctl("initialize")
        with self.started(*PROCESSES):
            assert processes.wait_until(self._answers, LONGEST_START), self._last_words()
            yield

    @contextmanager
    def started(self, *names: str) -> Iterator[None]:
        """It does not wait for them."""
        children: list[subprocess.Popen[bytes]] = []
        try:
            for name in names:
                log = self.directory / "log" / f"{name}.log"
                argv = (self._python, *PROCESSES[name])
                environment = {**os.environ, **self.environment}
                children.append(
                    processes.spawn(self.directory, name, argv, log=log, environment=environment)
                )
            yield
        finally:
            processes.end(self.directory, list(names), number=signal.SIGKILL)
            for child in children:
                child.wait()

    def login(self, username: str, password: str) -> ApiClient:
        """DemoError when the server refuses."""
        client = ApiClient(self.url, LONGEST_REPLY)
        client.login(username, password)
        return client

    def _answers(self) -> bool:
        """Whether the web process hears from cthulhu, or one of them has ended."""
        if not all(processes.pid_of(self.directory, name) for name in PROCESSES):
            raise AssertionError(self._last_words())
        return listener_of(self.directory / "run/cthulhu.sock") is not None and answers(self.url)

    def _last_words(self) -> str:
        logs = (self.directory / "log").glob("*.log")
        return "\n".join(f"{log.name}: {log.read_text()[-2000:]}" for log in logs)
