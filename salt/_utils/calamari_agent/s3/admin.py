"""The client of a gateway's admin API and S3 API. Replies about users have their secrets."""

from __future__ import annotations

import contextlib
import errno
import json
from collections.abc import Mapping, Sequence
from functools import cached_property
from typing import Any

from ..mon_client import MonClient
from ..protocol.problems import CommandError
from ..protocol.s3_protection import AGENT
from . import own_user, signed, trust
from .endpoints import Endpoint, endpoints
from .signed import Key, NoAnswer, Refused
from .sites import Site

PROBE_LIMIT = 4.0
LIMIT = 10.0
PAGE = 1000
_KEY_IS_OLD = ("InvalidAccessKeyId", "SignatureDoesNotMatch", "AccessDenied", "UserSuspended")
_NO_KEY = Key("calamari-probe", "none")


class Admin:
    """Stays with one gateway, which has just answered. Every method raises CommandError."""

    def __init__(self, client: MonClient) -> None:
        self.client = client
        saved = key, last = own_user.remembered(client)
        self.endpoints = sorted(endpoints(client), key=lambda it: (not it.tls, it.url != last))
        self.endpoint, accepted = _first_answering(client, self.endpoints, key or _NO_KEY)
        if key is None or not accepted:
            key = _working_key(client, self.endpoint)
        self._key = key
        if (key, self.endpoint.url) != saved:
            own_user.remember(client, key, self.endpoint.url)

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
        if not path.startswith("metadata/"):
            query = {name: self._escaped(value) for name, value in query.items()}
        data = signed.call(self.endpoint, self._key, method, f"/admin/{path}", query, limit, given)
        try:
            return json.loads(data.decode(errors="replace"), strict=False) if data else None
        except ValueError:
            raise CommandError(errno.EIO, f"The gateway's reply for {path} is not JSON") from None

    def _escaped(self, value: object) -> object:
        if isinstance(value, str) and {"%", "+"} & set(value) and self._decodes_twice:
            return value.replace("%", "%25").replace("+", "%2B")
        return value

    @cached_property
    def _decodes_twice(self) -> bool:
        """Newer releases decode the admin API's query twice: `a+b` would name the user `a b`."""
        query = {"uid": AGENT.replace("-", "%2D"), "format": "json"}
        try:
            found = signed.call(self.endpoint, self._key, "GET", "/admin/user", query, LIMIT)
        except Refused as error:
            if error.code != errno.ENOENT:
                raise
            return False
        return bool(json.loads(found)["user_id"] == AGENT)

    @cached_property
    def site(self) -> Site:
        period = self.find("realm/period", {"realm_id": self.endpoint.realm_id or None})
        return Site(self.endpoint.zone[-1], period)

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
        key: str = "",
    ) -> bytes:
        """`bucket` is a name, or tenant/name. `key` is that of an object in it."""
        path = "/" + bucket.replace("/", ":") + (key and f"/{key}")
        return signed.call(self.endpoint, self._key, method, path, query, LIMIT, body, headers)


def is_in_use(client: MonClient) -> bool:
    """Whether the agent's RGW user exists. Changes nothing."""
    key = own_user.remembered(client)[0] or _NO_KEY
    try:
        endpoint, is_accepted = _first_answering(client, endpoints(client), key)
    except trust.Untrusted:
        endpoint, is_accepted = answering(client), False
    return is_accepted or own_user.exists(client, endpoint)


def answering(client: MonClient) -> Endpoint:
    """Return a gateway for `radosgw-admin`, which would create a zone for one that is gone but
    still in the service map. It needs no RGW user."""
    for endpoint in endpoints(client):
        with contextlib.suppress(NoAnswer):
            with contextlib.suppress(Refused):
                signed.call(endpoint, _NO_KEY, "GET", "/", {}, PROBE_LIMIT)
            return endpoint
    raise CommandError(errno.EHOSTDOWN, "No S3 gateway answers")


def _working_key(client: MonClient, endpoint: Endpoint) -> Key:
    try:
        keys = [own_user.obtain(client, endpoint)]
        failure = CommandError(errno.EIO, f"{endpoint.url} refuses the key of {AGENT}")
    except own_user.PoolFull as error:
        keys = own_user.stored_keys(client, endpoint)
        failure = own_user.PoolFull(error.pool, f"Calamari cannot set up its S3 user {AGENT}")
    for key in keys:
        if _first_answering(client, [endpoint], key)[1]:
            return key
    raise failure


def _first_answering(
    client: MonClient, candidates: Sequence[Endpoint], key: Key
) -> tuple[Endpoint, bool]:
    """Also says whether it accepts the key. The service map keeps a dead gateway for a minute."""
    silent, untrusted = [], []
    for candidate in candidates:
        try:
            endpoint = trust.trusted(client, candidate)
            signed.call(endpoint, key, "GET", "/admin/user", {"uid": AGENT}, PROBE_LIMIT)
            return endpoint, True
        except Refused as error:
            if error.name in _KEY_IS_OLD:
                return endpoint, False
            silent.append(f"{endpoint.url}/admin gives {error.name}")
        except NoAnswer as error:
            silent.append(error.message)
        except trust.Untrusted as error:
            untrusted.append(error.message)
    message = f"No S3 gateway can be used: {'; '.join([*untrusted[:1], *silent[:3]])}"
    raise trust.Untrusted(message) if untrusted else CommandError(errno.EHOSTDOWN, message)
