"""salt-gateway's server: the unix socket, its clients, and their operations."""

from __future__ import annotations

import asyncio
import contextlib
import errno
import logging
import os
import socket
import struct
from collections.abc import Awaitable, Callable
from functools import partial
from pathlib import Path
from typing import Any

from cthulhu.base.watchdog import Watchdog

from . import allowed, frames, key_copies
from .errors import GatewayStartError, Refusal
from .host_grains import HostGrains
from .jobs import JobCache
from .keys import KeyStore
from .master import MasterLink
from .progress import Worker, task_stacks
from .session import Session

log = logging.getLogger(__name__)

Operation = Callable[[dict[str, Any]], Awaitable[Any]]


class GatewayServer:
    """Serves `socket_path` for the master whose options are `opts`.

    Only our own uid, root, and `client_uid` may connect; the socket then belongs to the latter.
    """

    def __init__(
        self,
        socket_path: Path,
        opts: dict[str, Any],
        watchdog: Watchdog,
        client_uid: int | None = None,
        functions: frozenset[str] = allowed.FUNCTIONS,
    ) -> None:
        self._path = socket_path
        self._opts = opts
        self._watchdog = watchdog
        self._client_uid = client_uid
        self._sessions: set[Session] = set()
        self._master = MasterLink(opts, self._on_event, self._on_master, watchdog, functions)
        self._keys = KeyStore(opts)
        self._jobs = JobCache(opts)
        self._host = HostGrains()
        # Salt's key store and job cache block, and are not thread-safe
        self._key_thread = Worker("keys", watchdog)
        self._job_thread = Worker("jobs", watchdog)
        self._operations: dict[str, Operation] = {
            "publish": self._publish,
            "fire": self._fire,
            "job": self._job,
            "keys": self._list_keys,
            "key_set": self._key_set,
            "key_delete": self._key_delete,
            "key_export": self._key_export,
            "key_import": self._key_import,
            "master": self._master_state,
            "ping": self._ping,
            "grains": self._grains,
        }

    async def run(self, stop: asyncio.Event) -> None:
        """Serve until `stop`. Raises GatewayStartError when the socket cannot be bound."""
        listener = take_socket(self._path)
        if self._client_uid is not None:
            os.chown(self._path, self._client_uid, -1)
        server = await asyncio.start_unix_server(self._serve, sock=listener)
        link = asyncio.create_task(self._master.run())
        stopped = asyncio.create_task(stop.wait())
        workers = self._key_thread, self._job_thread
        reports = [asyncio.create_task(worker.report_forever()) for worker in workers]
        self._watchdog.suspended = partial(task_stacks, asyncio.get_running_loop())
        log.info("Serving %s", self._path)
        try:
            await asyncio.wait({link, stopped}, return_when=asyncio.FIRST_COMPLETED)
            if link.done():
                link.result()  # re-raises: clients must not assume that events still arrive
        finally:
            server.close()
            for session in list(self._sessions):
                session.close()
            for task in (link, stopped, *reports):
                task.cancel()
            self._master.close()
            self._path.unlink(missing_ok=True)
            for worker in workers:
                worker.close()
            log.info("Stopped")

    # -- clients -------------------------------------------------------------------------------

    async def _serve(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        uid = peer_uid(writer.get_extra_info("socket"))
        if uid not in (0, os.geteuid(), self._client_uid):
            log.warning("Refused a connection of uid %d", uid)
            writer.close()
            return
        session = Session(reader, writer, self._call)
        state = self._master.state
        session.event(frames.encode([0, "master", {"up": state["up"], "error": state["error"]}]))
        self._sessions.add(session)
        try:
            await session.serve()
        finally:
            self._sessions.discard(session)

    def _on_event(self, event: dict[str, Any]) -> None:
        if not self._sessions:
            return
        try:
            frame = frames.encode([0, "event", event])
        except (frames.FrameTooLarge, ValueError, OverflowError) as error:
            log.warning("The event %s was dropped: %s", event.get("tag"), error)
            for session in self._sessions:
                session.drop()
            return
        for session in self._sessions:
            session.event(frame)

    def _on_master(self, state: dict[str, Any]) -> None:
        frame = frames.encode([0, "master", state])
        for session in self._sessions:
            session.event(frame)

    # -- operations ----------------------------------------------------------------------------

    async def _call(self, operation: str, arguments: dict[str, Any]) -> Any:
        if operation not in self._operations:
            raise Refusal("unknown_operation", f"There is no operation {operation!r}")
        return await self._operations[operation](arguments)

    async def _publish(self, given: dict[str, Any]) -> dict[str, Any]:
        return await self._master.publish(
            _argument(given, "minions", list),
            _argument(given, "fun", str),
            _argument(given, "arg", list, []),
            _argument(given, "kwarg", dict, {}),
            _argument(given, "jid", str),
        )

    async def _fire(self, given: dict[str, Any]) -> dict[str, Any]:
        await self._master.fire(_argument(given, "tag", str), _argument(given, "data", dict))
        return {}

    async def _job(self, given: dict[str, Any]) -> Any:
        jid = _argument(given, "jid", str)
        return await self._job_thread.run(self._jobs.get, jid)

    async def _list_keys(self, given: dict[str, Any]) -> Any:
        if given.get("id") is None:
            return await self._key_thread.run(self._keys.list)
        return await self._key_thread.run(self._keys.get, _argument(given, "id", str))

    async def _key_set(self, given: dict[str, Any]) -> Any:
        minion = _argument(given, "id", str)
        status = _argument(given, "status", str)
        fingerprint = given.get("fingerprint")
        if fingerprint is not None and not isinstance(fingerprint, str):
            raise Refusal("invalid", "fingerprint must be text")
        return await self._key_thread.run(self._keys.set, minion, status, fingerprint)

    async def _key_delete(self, given: dict[str, Any]) -> Any:
        minion = _argument(given, "id", str)
        return await self._key_thread.run(self._keys.delete, minion)

    async def _key_export(self, given: dict[str, Any]) -> Any:
        minion = None if given.get("id") is None else _argument(given, "id", str)
        return await self._key_thread.run(key_copies.export_keys, self._opts, minion)

    async def _key_import(self, given: dict[str, Any]) -> Any:
        keys = _argument(given, "keys", dict)
        return await self._key_thread.run(key_copies.import_keys, self._opts, keys)

    async def _master_state(self, _given: dict[str, Any]) -> dict[str, Any]:
        return self._master.state

    async def _ping(self, _given: dict[str, Any]) -> dict[str, Any]:
        await self._master.ping()
        return {}

    async def _grains(self, _given: dict[str, Any]) -> dict[str, Any]:
        return await self._host.get()


def _argument(given: dict[str, Any], name: str, kind: type, default: Any = None) -> Any:
    value = given.get(name, default)
    if not isinstance(value, kind):
        raise Refusal("invalid", f"{name} must be a {kind.__name__}")
    return value


def take_socket(path: Path) -> socket.socket:
    """Listen on `path`, mode 0600; a stale socket is replaced."""
    path.parent.mkdir(parents=True, exist_ok=True)
    if path.exists():
        if not path.is_socket():
            raise GatewayStartError(f"{path} exists and is not a socket")
        with contextlib.closing(socket.socket(socket.AF_UNIX)) as probe:
            probe.settimeout(2.0)
            try:
                probe.connect(str(path))
            except OSError as error:
                if error.errno not in (errno.ECONNREFUSED, errno.ENOENT):
                    raise GatewayStartError(f"Cannot use {path}: {error.strerror}") from error
                path.unlink(missing_ok=True)
            else:
                raise GatewayStartError(f"Another salt-gateway already serves {path}")
    listener = socket.socket(socket.AF_UNIX, socket.SOCK_STREAM)
    before = os.umask(0o177)
    try:
        listener.bind(str(path))
    except OSError as error:
        listener.close()
        raise GatewayStartError(f"Cannot listen on {path}: {error}") from error
    finally:
        os.umask(before)
    return listener


def peer_uid(connection: socket.socket) -> int:
    credentials = connection.getsockopt(socket.SOL_SOCKET, socket.SO_PEERCRED, 12)
    return int(struct.unpack("3i", credentials)[1])
