"""Something that takes points as carbon does: it reads to the end, then closes its half."""

from __future__ import annotations

import socket
import socketserver
import struct
import threading
import time
from types import TracebackType


class Receiver:
    """Listens on `port` (0: a free one) while the context is open; `lines` are what came.

    With `deaf` it accepts connections and reads nothing, like a hung carbon; with `rude` it reads
    and then resets, like one that was killed before it had stored anything.
    """

    def __init__(self, port: int = 0, deaf: bool = False, rude: bool = False) -> None:
        self.lines: list[str] = []
        lines = self.lines
        ending = self._ending = threading.Event()
        connected = self.connected = threading.Event()

        class Handler(socketserver.StreamRequestHandler):
            def handle(self) -> None:
                connected.set()
                if deaf:
                    ending.wait()
                    return
                data = self.rfile.read().decode()
                if rude:
                    # closing without lingering is a reset
                    reset = struct.pack("ii", 1, 0)
                    self.connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, reset)
                    self.connection.close()
                    return
                lines.extend(data.splitlines())

        class Server(socketserver.ThreadingTCPServer):
            allow_reuse_address = True
            daemon_threads = True

        self._server = Server(("127.0.0.1", port), Handler)
        self.port: int = self._server.server_address[1]

    def __enter__(self) -> Receiver:
        threading.Thread(target=self._server.serve_forever, args=(0.02,), daemon=True).start()
        return self

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        self._ending.set()
        self._server.shutdown()
        self._server.server_close()

    def wait_for(self, count: int, timeout: float = 15) -> list[str]:
        """The first `count` lines; fewer when they do not come in time."""
        deadline = time.monotonic() + timeout
        while len(self.lines) < count and time.monotonic() < deadline:
            time.sleep(0.01)
        return self.lines
