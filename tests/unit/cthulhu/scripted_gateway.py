"""A scripted salt-gateway (docs/dev/wire.md), and cthulhu as a real process."""

from __future__ import annotations

import os
import socket
import struct
import subprocess
import sys
import threading
import time
import zlib
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Any

import msgpack
import msgspec

from cthulhu.rpc.client import LostRemote, RpcClient

from .world import FSID

MINION = "node1.example.com"


class ScriptedGateway:
    """Answers cthulhu's calls; `returns` plays whichever minion is asked: (function, arg, kwarg) to
    its return."""

    def __init__(self, path: Path) -> None:
        self.published: list[dict[str, Any]] = []
        self.returns: Callable[[str, list[Any], dict[str, Any]], Any] = lambda *_: None
        self.cache: dict[str, Any] = {}
        self._asked: dict[str, str] = {}
        self._clients: list[socket.socket] = []
        self._lock = threading.Lock()
        self._server = socket.socket(socket.AF_UNIX)
        self._server.bind(str(path))
        self._server.listen()
        threading.Thread(target=self._accept, daemon=True).start()

    def close(self) -> None:
        self._server.close()
        for client in self._clients:
            client.close()

    @property
    def connections(self) -> int:
        """How many there have been so far."""
        return len(self._clients)

    def event(self, tag: str, data: dict[str, Any]) -> None:
        self._send([0, "event", {"tag": tag, "data": data, "stamp": ""}])

    def cluster_says(
        self,
        fsid: str = FSID,
        versions: dict[str, Any] | None = None,
        minion_id: str = MINION,
        **maps: Any,
    ) -> None:
        """A monitor's host reports; a map is `(version, data)`, data being JSON or bytes of it."""
        objects = {name: packed(*value) for name, value in maps.items()}
        payload = {
            "fsid": fsid,
            "name": "ceph",
            "period": 600,  # it does not report again by itself
            "leader": True,
            "versions": versions or {},
            "objects": objects,
        }
        self.event(f"ceph/cluster/{fsid}", {"id": minion_id, "data": payload})

    def _accept(self) -> None:
        with suppress(OSError):
            while True:
                client, _ = self._server.accept()
                self._clients.append(client)
                self._send([0, "master", {"up": True, "error": None}])
                threading.Thread(target=self._serve, args=(client,), daemon=True).start()

    def _serve(self, client: socket.socket) -> None:
        with suppress(OSError), client.makefile("rb") as stream:
            while header := stream.read(4):
                frame = stream.read(*struct.unpack(">I", header))
                call_id, operation, arguments = msgpack.unpackb(frame)
                self._send([call_id, "ok", self._answer(operation, arguments)])

    def _answer(self, operation: str, arguments: dict[str, Any]) -> Any:
        if operation == "job":
            jid = arguments["jid"]
            returned = self.cache.get(jid)
            minion_id = self._asked.get(jid, MINION)
            return {} if returned is None else {minion_id: {"return": returned, "success": True}}
        if operation == "publish":
            self.published.append(arguments)
            self._asked[arguments["jid"]] = arguments["minions"][0]
            threading.Thread(target=self._run, args=(arguments,), daemon=True).start()
            return {"jid": arguments["jid"], "minions": arguments["minions"]}
        return []

    def _run(self, job: dict[str, Any]) -> None:
        value = self.returns(job["fun"], job["arg"], job["kwarg"])
        if value is None:
            return
        jid = job["jid"]
        self.cache[jid] = value
        minion_id = self._asked[jid]
        data = {"id": minion_id, "jid": jid, "return": value, "success": True, "retcode": 0}
        self.event(f"salt/job/{jid}/ret/{minion_id}", data)

    def _send(self, value: Any) -> None:
        frame = msgpack.packb(value)
        with self._lock:
            for client in self._clients:
                with suppress(OSError):
                    client.sendall(struct.pack(">I", len(frame)) + frame)


def packed(version: int | str, data: Any) -> dict[str, Any]:
    raw = data if isinstance(data, bytes) else msgspec.json.encode(data)
    return {"version": version, "encoding": "zlib+json", "data": zlib.compress(raw)}


class CthulhuProcess:
    """`python -m cthulhu` in a directory of its own, with a migrated SQLite database."""

    def __init__(self, directory: Path, database: Path, **settings: str) -> None:
        self.directory = directory
        directory.mkdir(exist_ok=True)
        (directory / "calamari.db").write_bytes(database.read_bytes())
        self.config = directory / "calamari.conf"
        lines = [f"{key} = {value}" for key, value in settings.items()]
        self.config.write_text(
            f"[calamari]\nstate_dir = {directory}\nrun_dir = {directory}\nlog_dir = {directory}\n"
            + "\n".join(lines)
        )
        self.log = directory / "cthulhu.log"
        self.socket = directory / "cthulhu.sock"
        self.gateway = ScriptedGateway(directory / "salt-gateway.sock")
        self.rpc = RpcClient(self.socket)
        self.process: subprocess.Popen[bytes] | None = None

    def environment(self) -> dict[str, str]:
        return {**os.environ, "CALAMARI_CONFIG": str(self.config)}

    def start(self) -> None:
        connections = self.gateway.connections
        with self.log.open("ab") as log:
            self.process = subprocess.Popen(
                [sys.executable, "-m", "cthulhu"], env=self.environment(), stderr=log, stdout=log
            )
        wait_for(lambda: self._connected() and self.gateway.connections > connections, self.log)

    def _connected(self) -> bool:
        assert self.process is not None
        assert self.process.poll() is None, self.log.read_text()
        try:
            return self.rpc.status().gateway.connected
        except LostRemote:
            return False

    def kill(self) -> None:
        if self.process is not None:
            self.process.kill()
            self.process.wait()

    def run(self) -> subprocess.CompletedProcess[str]:
        """A start that is expected to end by itself."""
        return subprocess.run(
            [sys.executable, "-m", "cthulhu"],
            env=self.environment(),
            capture_output=True,
            text=True,
            timeout=60,
            check=False,
        )

    def close(self) -> None:
        self.kill()
        self.gateway.close()
        self.rpc.close()

    def get(self, resource: str, identifier: str | None = None, **words: Any) -> Any:
        words = {"fsid": FSID} | words
        if identifier is None:
            return self.rpc.list(resource, **words).decode()
        return self.rpc.get(resource, identifier, **words).decode()


def wait_for(condition: Callable[[], Any], log: Path | None = None, seconds: float = 30.0) -> Any:
    deadline = time.monotonic() + seconds
    while not (value := condition()):
        assert time.monotonic() < deadline, log.read_text()[-3000:] if log else condition
        time.sleep(0.02)
    return value


def migrated(directory: Path) -> Path:
    """A database file with all tables, in `directory`; it may be copied."""
    config = directory / "calamari.conf"
    config.write_text(f"[calamari]\nstate_dir = {directory}\nrun_dir = {directory}\n")
    subprocess.run(
        [sys.executable, "-m", "calamari_web", "migrate", "--verbosity=0"],
        env={**os.environ, "CALAMARI_CONFIG": str(config)},
        check=True,
    )
    return directory / "calamari.db"


@contextmanager
def cthulhu_process(directory: Path, database: Path, **settings: str) -> Iterator[CthulhuProcess]:
    process = CthulhuProcess(directory, database, **settings)
    try:
        process.start()
        yield process
    finally:
        process.close()
