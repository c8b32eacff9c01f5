"""The way to Calamari: HTTPS to cthulhu, whose certificate is known by its fingerprint."""

from __future__ import annotations

import errno
import hashlib
import json
import select
import ssl
import time
from http.client import HTTPException, HTTPSConnection
from typing import Any

LIMIT = 1.6
"""Seconds for a call: all of `ceph orch` stands still meanwhile."""
MOST_IDLE = 4
FIELDS = {"host": str, "port": int, "fingerprint": str, "token": str}


class LinkError(Exception):
    """Calamari refuses, or cannot be asked. `code` is a negative errno."""

    def __init__(self, message: str, code: int = -errno.EHOSTUNREACH) -> None:
        super().__init__(message)
        self.code = code


class Link:
    """Any thread may call. Connections are kept."""

    def __init__(self, text: str, fsid: str) -> None:
        """Of what `calamari-ctl mgr-module link` prints. Raises LinkError."""
        try:
            told = json.loads(text.lstrip("\ufeff"))
            right = all(isinstance(told[name], kind) for name, kind in FIELDS.items())
        except (ValueError, KeyError, TypeError):
            right = False
        if not right or not told["token"].isalnum() or not 0 < told["port"] < 65536:
            raise LinkError(
                "Give it what `calamari-ctl mgr-module link` prints, with -i", -errno.EINVAL
            )
        self.address = f"{told['host']}:{told['port']}"
        self._told = told
        self._fsid = fsid
        self._idle: list[HTTPSConnection] = []
        self._context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        # No authority has signed it: `_connect` compares the certificate itself
        self._context.check_hostname = False
        self._context.verify_mode = ssl.CERT_NONE

    def call(self, name: str, body: dict[str, Any]) -> Any:
        """Raises LinkError. Nothing is ever sent twice."""
        deadline = time.monotonic() + LIMIT
        connection = self._kept() or self._connect()
        headers = {"Authorization": f"Token {self._told['token']}"}
        try:
            connection.sock.settimeout(max(0.1, deadline - time.monotonic()))
            connection.request(
                "POST", f"/v1/{self._fsid}/{name}", json.dumps(body).encode(), headers
            )
            answer = json.loads(connection.getresponse().read())
        except (OSError, HTTPException, ValueError) as error:
            connection.close()
            raise LinkError(
                f"Calamari at {self.address} does not answer ({error}): whether it has taken the call"
                " is not known. See `calamari-ctl status` there",
                -errno.ETIMEDOUT,
            ) from None
        if connection.sock is not None and len(self._idle) < MOST_IDLE:
            self._idle.append(connection)
        else:
            connection.close()
        if "error" in answer:
            raise LinkError(answer["error"], answer["errno"])
        return answer["result"]

    def close(self) -> None:
        while connection := self._kept():
            connection.close()

    def _kept(self) -> HTTPSConnection | None:
        """One that has something to read while nothing is asked was closed at the other end."""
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
        host, port = self._told["host"], self._told["port"]
        try:
            connection = HTTPSConnection(host, port, timeout=LIMIT, context=self._context)
            connection.auto_open = 0  # never a connection whose certificate was not compared
            connection.connect()
        except (OSError, HTTPException, ValueError) as error:
            raise LinkError(
                f"Calamari at {self.address} cannot be reached ({error}). See `calamari-ctl status`"
                " there, and firewalls on the way"
            ) from None
        shown = connection.sock.getpeercert(binary_form=True) or b""
        if hashlib.sha256(shown).hexdigest() != self._told["fingerprint"]:
            connection.close()
            raise LinkError(
                f"{self.address} does not have Calamari's certificate. If the server is a new one, run"
                " `calamari-ctl mgr-module install` there",
                -errno.EACCES,
            )
        return connection
