"""Gateway: cthulhu's connection to salt-gateway (docs/dev/wire.md)."""

from __future__ import annotations

import itertools
import logging
import struct
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

import gevent
import msgpack
from gevent import socket
from gevent.event import AsyncResult, Event
from gevent.lock import Semaphore

from ..base.hooks import Listeners
from ..base.yielding import Yielder
from ..errors import GatewayError, GatewayUnavailable
from .sealed_arguments import sealed
from .unpacking import unpack

log = logging.getLogger(__name__)

MAX_FRAME = 64 * 1024 * 1024
CALL_TIMEOUT = 15.0
GRAINS_TIMEOUT = 35.0
RETRY = 0.5

OnEvent = Callable[[str, dict[str, Any]], None]
"""Called with the tag and the data of each event of Salt's bus. Must not block."""


class Gateway:
    """One connection, shared by all greenlets, that reconnects automatically."""

    def __init__(self, path: Path, on_event: OnEvent, on_gap: Callable[[], None]) -> None:
        """`on_gap` is called when events may have been missed: job results must be re-read."""
        self._path = path
        self._on_event = on_event
        self._on_gap = on_gap
        self._socket: socket.socket | None = None
        self._send_lock = Semaphore()
        self._ids = itertools.count(1)
        self._waiting: dict[int, AsyncResult[Any]] = {}
        self._error: str | None = "not connected yet"
        self._reader: gevent.Greenlet[[], None] | None = None
        self._handling_since: float | None = None
        self.connected = Event()
        self.may_act: Callable[[], bool] = lambda: True
        """False once this server may have lost the lease."""
        self.on_key_change = Listeners[[str]]()
        """Gets the minion id before `key_set` or `key_delete` returns."""

    @property
    def error(self) -> str | None:
        """Why jobs cannot be published now, or None."""
        return self._error

    @property
    def waiting(self) -> int:
        return len(self._waiting)

    def start(self) -> None:
        self._reader = gevent.spawn(self._forever)

    def stop(self) -> None:
        if self._reader is not None:
            self._reader.kill()
        self._disconnected()

    def reads(self, within: float) -> bool:
        """False when the reader has died, or has been at one frame for over `within` seconds."""
        since = self._handling_since
        return bool(self._reader) and (since is None or time.monotonic() - since <= within)

    def publish(
        self,
        minion_id: str,
        function: str,
        arguments: list[Any],
        jid: str,
        keywords: dict[str, Any] | None = None,
    ) -> None:
        """Publish a job with our own jid."""

        def public_key() -> str:
            keys = self.call("key_export", id=minion_id)
            if minion_id not in keys:
                raise GatewayError("not_found", f"{minion_id} has no accepted minion key")
            return str(keys[minion_id][1])

        self.call(
            "publish",
            minions=[minion_id],
            fun=function,
            arg=[sealed(function, each, public_key) for each in arguments],
            kwarg={name: sealed(function, it, public_key) for name, it in (keywords or {}).items()},
            jid=jid,
        )

    def job(self, jid: str) -> dict[str, dict[str, Any]]:
        """The returns of a job in salt-master's job cache, by minion."""
        return self.call("job", jid=jid) or {}

    def keys(self, minion_id: str | None = None) -> list[dict[str, Any]]:
        """All minion keys, or those of one minion, which is much cheaper."""
        return self.call("keys", **({} if minion_id is None else {"id": minion_id})) or []

    def key_set(self, minion_id: str, status: str, fingerprint: str | None = None) -> None:
        arguments = {"id": minion_id, "status": status}
        if fingerprint is not None:
            arguments["fingerprint"] = fingerprint
        self.call("key_set", **arguments)
        self.on_key_change(minion_id)

    def key_delete(self, minion_id: str) -> None:
        self.call("key_delete", id=minion_id)
        self.on_key_change(minion_id)

    def grains(self) -> dict[str, Any]:
        """Salt's core grains of the server's own host."""
        grains: dict[str, Any] = self._call("grains", {}, GRAINS_TIMEOUT)
        return grains

    def call(self, operation: str, **arguments: Any) -> Any:
        """Raises GatewayUnavailable (unreachable or timed out) or GatewayError."""
        return self._call(operation, arguments, CALL_TIMEOUT)

    def _call(self, operation: str, arguments: dict[str, Any], timeout: float) -> Any:
        if self._socket is None:
            raise GatewayUnavailable(f"salt-gateway is not connected: {self._error}")
        call_id = next(self._ids)
        result: AsyncResult[Any] = AsyncResult()
        self._waiting[call_id] = result
        try:
            self._send([call_id, operation, arguments])
            return result.get(timeout=timeout)
        except gevent.Timeout:
            raise GatewayUnavailable(
                f"salt-gateway did not respond to {operation!r} within {timeout:.0f} s"
            ) from None
        except OSError as error:
            raise GatewayUnavailable(f"Lost the connection to salt-gateway: {error}") from error
        finally:
            self._waiting.pop(call_id, None)

    def _send(self, value: Any) -> None:
        payload = msgpack.packb(value, use_bin_type=True)
        with self._send_lock:
            if self._socket is None:
                raise OSError("not connected")
            if not self.may_act():
                raise GatewayUnavailable("This server is no longer the active one")
            self._socket.sendall(struct.pack(">I", len(payload)) + payload)

    def _forever(self) -> None:
        while True:
            try:
                self._serve()
            except (OSError, ValueError, TypeError, KeyError, msgpack.UnpackException) as error:
                if self._error != str(error):
                    log.warning("salt-gateway %s: %s", self._path, error)
                self._error = str(error)
            self._disconnected()
            gevent.sleep(RETRY)

    def _serve(self) -> None:
        connection = socket.socket(socket.AF_UNIX, socket.SOCK_STREAM)
        stream = connection.makefile("rb")
        try:
            connection.connect(str(self._path))
            # The kernel accepts for a gateway that is starting or hangs. Its first frame tells
            # whether salt-master is up.
            self._socket, self._error = connection, "salt-gateway has not answered yet"
            pause = Yielder(time.thread_time)
            while True:
                header = stream.read(4)
                if len(header) < 4:
                    raise OSError("salt-gateway closed the connection")
                (length,) = struct.unpack(">I", header)
                if length > MAX_FRAME:
                    raise ValueError(f"frame too large: {length} bytes")
                frame = unpack(stream.read(length), pause)
                self._handling_since = time.monotonic()
                self._handle(frame)
                self._handling_since = None
                if not self.connected.is_set():
                    self.connected.set()
                    log.info("Connected to salt-gateway at %s", self._path)
                    gevent.spawn(self._on_gap)
                pause()  # reading yields only when no data is waiting
        finally:
            self._handling_since = None
            stream.close()
            connection.close()

    def _disconnected(self) -> None:
        self._socket = None
        self.connected.clear()
        for result in self._waiting.values():
            result.set_exception(GatewayUnavailable("Lost the connection to salt-gateway"))

    def _handle(self, frame: list[Any]) -> None:
        call_id, kind, value = frame
        if kind == "event":
            try:
                self._on_event(value["tag"], value["data"])
            except Exception:  # one agent's bad event must not break the connection
                log.exception("Handling the event %s failed", value.get("tag"))
        elif kind == "overflow":
            log.warning("salt-gateway dropped %s events", value.get("dropped"))
            gevent.spawn(self._on_gap)
        elif kind == "master":
            self._error = None if value.get("up") else value.get("error") or "salt-master is down"
            log.log(logging.INFO if value.get("up") else logging.WARNING, "salt-master: %s", value)
        elif call_id in self._waiting:
            result = self._waiting[call_id]
            if kind == "ok":
                result.set(value)
            else:
                result.set_exception(_error_of(value))


def _error_of(value: dict[str, str]) -> Exception:
    code, message = value.get("code", ""), value.get("message", "")
    if code in ("master_down", "timeout"):
        return GatewayUnavailable(message)
    return GatewayError(code, message)
