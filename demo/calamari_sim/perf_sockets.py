"""Admin sockets that replay recorded replies: many OSDs on one host, without Ceph.

    python -m calamari_sim.perf_sockets DIRECTORY tests/fixtures/recorded/osd_16.2.15.json --osds 24

A recording holds a real daemon's replies to `perf schema` and `perf dump`. Counters grow by `OPS`
per second, and averages by as many operations of `LATENCY` seconds.
"""

from __future__ import annotations

import argparse
import json
import socketserver
import struct
import threading
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

OPS = 200
LATENCY = 0.004
_AVERAGE, _COUNTER = 4, 8

Answer = Callable[[dict[str, Any]], bytes]


class Daemon:
    """`began` (monotonic seconds) is when its counters began to grow."""

    def __init__(self, recording: Path, fsid: str) -> None:
        recorded = json.loads(recording.read_text())
        self.schema: dict[str, dict[str, Any]] = recorded["perf schema"]
        self.dump: dict[str, dict[str, Any]] = recorded["perf dump"]
        self.fsid = fsid
        self.began = time.monotonic()

    def answer(self, command: dict[str, Any]) -> bytes:
        """The reply's bytes, without their length."""
        match command.get("prefix"):
            case "perf schema":
                reply: Any = self.schema
            case "perf dump":
                reply = self.grown(time.monotonic() - self.began)
            case "config get":
                reply = {"fsid": self.fsid}
            case other:
                reply = {"error": f"no answer to {other} was recorded"}
        return json.dumps(reply).encode()

    def grown(self, seconds: float) -> dict[str, dict[str, Any]]:
        """The dump after `seconds`."""
        done = int(OPS * seconds)
        grown: dict[str, dict[str, Any]] = {}
        for section, counters in self.dump.items():
            grown[section] = dict(counters)
            for name, value in counters.items():
                kind = self.schema[section][name]["type"]
                if kind & _AVERAGE:
                    count, total = value["avgcount"] + done, value["sum"] + done * LATENCY
                    grown[section][name] = value | {"avgcount": count, "sum": total}
                elif kind & _COUNTER and isinstance(value, int):
                    grown[section][name] = value + done
        return grown


class _Handler(socketserver.StreamRequestHandler):
    server: _Server

    def handle(self) -> None:
        request = b""
        while not request.endswith(b"\0"):
            part = self.request.recv(4096)
            if not part:
                return
            request += part
        reply = self.server.answer(json.loads(request[:-1]))
        self.wfile.write(struct.pack(">I", len(reply)) + reply)


class _Server(socketserver.ThreadingUnixStreamServer):
    daemon_threads = True

    def __init__(self, path: Path, answer: Answer) -> None:
        self.answer = answer
        super().__init__(str(path), _Handler)


class PerfSocket:
    """A socket at `path`, served by a thread while the context is open; removed at its end."""

    def __init__(self, path: Path, answer: Answer) -> None:
        self.path = path
        path.unlink(missing_ok=True)
        self._server = _Server(path, answer)

    def __enter__(self) -> PerfSocket:
        threading.Thread(target=self._server.serve_forever, args=(0.05,), daemon=True).start()
        return self

    def __exit__(self, *_error: object) -> None:
        self._server.shutdown()
        self._server.server_close()
        self.path.unlink(missing_ok=True)


def main() -> None:
    parser = argparse.ArgumentParser(
        prog="calamari_sim.perf_sockets", description="Simulated OSD admin sockets"
    )
    parser.add_argument("directory", type=Path, help="where the sockets are created")
    parser.add_argument("recording", type=Path, help="a real OSD's replies")
    parser.add_argument("--osds", type=int, default=24)
    parser.add_argument("--fsid", default="00000000-0000-4000-8000-000000000000")
    given = parser.parse_args()
    given.directory.mkdir(parents=True, exist_ok=True)
    for number in range(given.osds):
        daemon = Daemon(given.recording, given.fsid)
        PerfSocket(given.directory / f"ceph-osd.{number}.asok", daemon.answer).__enter__()
    print("ready", flush=True)
    threading.Event().wait()


if __name__ == "__main__":
    main()
