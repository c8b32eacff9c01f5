"""The HTTPS client for cthulhu, whose certificate is pinned by fingerprint."""

from __future__ import annotations

import errno
import hashlib
import json
import select
import ssl
import time
from http.client import HTTPException, HTTPSConnection
from typing import Any

TIMEOUT = 1.6
"""Seconds for a call: all of `ceph orch` is blocked meanwhile."""
MAX_IDLE = 4
FIELDS = {"host": str, "port": int, "fingerprint": str, "token": str}


class LinkError(Exception):
    """Calamari refused a call or is unreachable. `code` is a negative errno."""

    def __init__(self, message: str, code: int = -errno.EHOSTUNREACH) -> None:
        super().__init__(message)
        self.code = code


class Link:
    """Thread-safe; connections are reused."""

    def __init__(self, text: str, fsid: str) -> None:
        """`text` is the output of `calamari-ctl mgr-module link`. Raises LinkError."""
        try:
            target = json.loads(text.lstrip("\ufeff"))
            valid = all(isinstance(target[name], kind) for name, kind in FIELDS.items())
        except (ValueError, KeyError, TypeError):
            valid = False
        if not valid or not target["token"].isalnum() or not 0 < target["port"] < 65536:
            raise LinkError(
                "Pass the output of `calamari-ctl mgr-module link` with -i", -errno.EINVAL
            )
        self.address = f"{target['host']}:{target['port']}"
        self._target = target
        self._fsid = fsid
        self._idle: list[HTTPSConnection] = []
        self._context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        # Self-signed: `_connect` checks the fingerprint instead
        self._context.check_hostname = False
        self._context.verify_mode = ssl.CERT_NONE

    def call(self, name: str, body: dict[str, Any]) -> Any:
        """Raises LinkError. A call is never retried."""
        deadline = time.monotonic() + TIMEOUT
        connection = self._take_idle() or self._connect()
        headers = {"Authorization": f"Token {self._target['token']}"}
        try:
            connection.sock.settimeout(max(0.1, deadline - time.monotonic()))
            connection.request(
                "POST", f"/v1/{self._fsid}/{name}", json.dumps(body).encode(), headers
            )
            answer = json.loads(connection.getresponse().read())
        except (OSError, HTTPException, ValueError) as error:
            connection.close()
            raise LinkError(
                f"Calamari at {self.address} does not answer ({error}): the outcome of the call is"
                " unknown. Run `calamari-ctl status` on the server",
                -errno.ETIMEDOUT,
            ) from None
        if connection.sock is not None and len(self._idle) < MAX_IDLE:
            self._idle.append(connection)
        else:
            connection.close()
        if "error" in answer:
            raise LinkError(answer["error"], answer["errno"])
        return answer["result"]

    def close(self) -> None:
        while connection := self._take_idle():
            connection.close()

    def _take_idle(self) -> HTTPSConnection | None:
        """An idle connection. One that is readable was closed by the server."""
        while True:
            try:
                connection = self._idle.pop()
            except IndexError:
                return None
            watch = select.poll()
            watch.register(connection.sock, select.POLLIN)
            if not watch.poll(0):
                return connection
            connection.close()

    def _connect(self) -> HTTPSConnection:
        host, port = self._target["host"], self._target["port"]
        try:
            connection = HTTPSConnection(host, port, timeout=TIMEOUT, context=self._context)
            connection.auto_open = 0  # a reconnect would skip the fingerprint check
            connection.connect()
        except (OSError, HTTPException, ValueError) as error:
            raise LinkError(
                f"Calamari at {self.address} cannot be reached ({error}). Check firewalls, and run"
                " `calamari-ctl status` on the server"
            ) from None
        shown = connection.sock.getpeercert(binary_form=True) or b""
        if hashlib.sha256(shown).hexdigest() != self._target["fingerprint"]:
            connection.close()
            raise LinkError(
                f"{self.address} does not have Calamari's certificate. If the server was replaced,"
                " run `calamari-ctl mgr-module install` on it",
                -errno.EACCES,
            )
        return connection
