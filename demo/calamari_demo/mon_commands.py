"""Ceph commands over librados: a hundred times cheaper than running the `ceph` CLI."""

from __future__ import annotations

import errno
import json
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import rados

from calamari_demo.errors import CommandFailed

CONNECT_TIMEOUT = 15
COMMAND_TIMEOUT = 30


class MonCommands:
    """A connection to a cluster's monitors, from `connect`."""

    def __init__(self, cluster: Any) -> None:
        self._cluster = cluster

    def __call__(self, prefix: str, *, inbuf: bytes = b"", **arguments: Any) -> Any:
        """Run one command and return its JSON (None when it prints nothing); CommandFailed."""
        return self._run(self._cluster.mon_command, prefix, inbuf, arguments)

    def mgr(self, prefix: str, *, inbuf: bytes = b"", **arguments: Any) -> Any:
        """The same, sent to the active mgr."""
        return self._run(self._cluster.mgr_command, prefix, inbuf, arguments)

    def text(self, prefix: str, **arguments: Any) -> str:
        """A monitor command as text, in the CLI's default format unless `format` is set."""
        return self._send(self._cluster.mon_command, prefix, b"", arguments).decode()

    def _run(self, send: Any, prefix: str, inbuf: bytes, arguments: dict[str, Any]) -> Any:
        output = self._send(send, prefix, inbuf, {"format": "json", **arguments})
        return json.loads(output) if output.strip() else None

    @staticmethod
    def _send(send: Any, prefix: str, inbuf: bytes, arguments: dict[str, Any]) -> bytes:
        command = json.dumps({"prefix": prefix, **arguments})
        try:
            code, output, status = send(command, inbuf)
        except rados.Error as error:
            raise CommandFailed(
                f"ceph {prefix}", abs(error.errno or errno.EIO), str(error)
            ) from error
        if code:
            raise CommandFailed(f"ceph {prefix}", abs(code), status)
        return bytes(output)


@contextmanager
def connect(conf: Path, name: str = "client.admin") -> Iterator[MonCommands]:
    """CommandFailed when no monitor responds in time or authentication fails."""
    settings = {
        "client_mount_timeout": str(CONNECT_TIMEOUT),
        "rados_mon_op_timeout": str(COMMAND_TIMEOUT),
    }
    cluster = rados.Rados(name=name, conffile=str(conf), conf=settings)
    try:
        cluster.connect(timeout=CONNECT_TIMEOUT)
    except rados.Error as error:
        cluster.shutdown()
        raise CommandFailed("Connecting to the monitors", abs(error.errno), str(error)) from error
    try:
        yield MonCommands(cluster)
    finally:
        cluster.shutdown()
