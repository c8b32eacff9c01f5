"""The client of a gateway's admin API and S3 API. Replies about users have their secrets."""

from __future__ import annotations

import errno
import json
from collections.abc import Mapping
from typing import Any

from ..mon_client import MonClient
from ..problems import CommandError
from . import own_user, signed
from .endpoints import Endpoint, endpoints
from .protection import AGENT
from .signed import Key, NoAnswer, Refused

PROBE_LIMIT = 4.0
LIMIT = 10.0
PAGE = 1000
_KEY_IS_OLD = ("InvalidAccessKeyId", "SignatureDoesNotMatch", "AccessDenied", "UserSuspended")


class Admin:
    """Stays with one gateway, which has just answered. Every method raises CommandError."""

    def __init__(self, client: MonClient) -> None:
        self.client = client
        self.endpoints = endpoints(client)
        saved = key, last = own_user.remembered(client)
        self.endpoints.sort(key=lambda each: (not each.tls, each.url != last))
        silent = []
        for self.endpoint in self.endpoints:
            try:
                self._log_in(key)
            except NoAnswer as error:
                silent.append(error.message)
                continue
            if (self._key, self.endpoint.url) != saved:
                own_user.remember(client, self._key, self.endpoint.url)
            return
        raise CommandError(errno.EHOSTDOWN, f"No S3 gateway answers: {'; '.join(silent[:3])}")

    def _log_in(self, key: Key | None) -> None:
        if key is None or not self._accepts(self.endpoint, key):
            key = own_user.obtain(self.client, self.endpoint)
            if not self._accepts(self.endpoint, key):
                raise CommandError(errno.EIO, f"{self.endpoint.url} refuses the key of {AGENT}")
        self._key = key

    @staticmethod
    def _accepts(endpoint: Endpoint, key: Key) -> bool:
        try:
            signed.call(endpoint, key, "GET", "/admin/user", {"uid": AGENT}, PROBE_LIMIT)
        except Refused as error:
            if error.name in _KEY_IS_OLD:
                return False
            # It may be starting or stopping, or not have `admin` in rgw_enable_apis
            raise NoAnswer(endpoint, Exception(f"admin API: {error.name}")) from None
        return True

    def call(
        self,
        method: str,
        path: str,
        query: Mapping[str, object],
        body: Any = None,
        limit: float = LIMIT,
    ) -> Any:
        """`path` is below /admin/. Members of `query` that are None are left out."""
        given = b"" if body is None else json.dumps(body).encode()
        query = {"format": "json", **query}
        data = signed.call(self.endpoint, self._key, method, f"/admin/{path}", query, limit, given)
        try:
            return json.loads(data.decode(errors="replace"), strict=False) if data else None
        except ValueError:
            raise CommandError(errno.EIO, f"The gateway's reply for {path} is not JSON") from None

    def find(self, path: str, query: Mapping[str, object]) -> Any:
        """None if there is no such user, bucket or entry."""
        try:
            return self.call("GET", path, query)
        except Refused as error:
            if error.name in ("NoSuchUser", "NoSuchBucket", "NoSuchKey"):
                return None
            raise

    def names(self, section: str) -> list[str]:
        """The ids of all of `user` or `bucket`."""
        found: list[str] = []
        marker = None
        while True:
            page = self.call("GET", f"metadata/{section}", {"max-entries": PAGE, "marker": marker})
            found += page["keys"]
            if page["truncated"] in (False, "false"):
                return sorted(set(found))
            marker = page["marker"]

    def s3(
        self,
        method: str,
        bucket: str,
        query: Mapping[str, object],
        body: bytes = b"",
        headers: Mapping[str, str] | None = None,
    ) -> bytes:
        """`bucket` is a name, or tenant/name."""
        path = "/" + bucket.replace("/", ":")
        return signed.call(self.endpoint, self._key, method, path, query, LIMIT, body, headers)
