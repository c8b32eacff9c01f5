"""Client: calls with retries, pages, and waiting for requests."""

from __future__ import annotations

import math
import os
import re
import time
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any, TypedDict
from urllib.parse import quote, unquote, urlencode, urlsplit

from . import retries
from .connection import Connector, NoAnswer, Reply
from .errors import (
    ApiError,
    BadSettings,
    ClientError,
    OutcomeUnknown,
    RequestFailed,
    Unavailable,
    Unreachable,
    error_of,
)
from .etags import quoted
from .logins import find_login
from .waiting import POLL_TIMEOUT, wait_for_request

if TYPE_CHECKING:
    from typing import Unpack  # which Python 3.9 does not have

API = "/api/v2/"
RECENTLY = 1.0
LONGEST_PAUSE = 2.0


@dataclass(frozen=True)
class Result:
    """What a write has done."""

    changed: bool
    """False if the server says that all was as asked already."""
    data: Any
    """The reply's body."""
    requests: list[dict[str, Any]] = field(default_factory=list)
    """The completed requests that it has waited for."""


class WriteOptions(TypedDict, total=False):
    wait: bool
    wait_timeout: float | None
    idempotency_key: str | None
    if_match: str | None


class Client:
    """What is left out comes from CALAMARI_URL, CALAMARI_TOKEN, CALAMARI_CA_FILE and
    CALAMARI_ALLOW_HTTP, or else from `calamari login`. Paths are below /api/v2/.

    `timeout`: seconds for one reply. `retry_for`: seconds of retries after the first failure.
    `progress` gets a line when a request's status changes, and when retries begin.
    """

    def __init__(
        self,
        url: str | None = None,
        token: str | None = None,
        *,
        ca_file: str | os.PathLike[str] | None = None,
        allow_http: bool | None = None,
        timeout: float = 150.0,
        retry_for: float = 60.0,
        progress: Callable[[str], None] = lambda line: None,
    ) -> None:
        self.login = find_login(url, token, os.fspath(ca_file or ""), allow_http)
        self.timeout, self.retry_for, self.progress = timeout, retry_for, progress
        self._connector = Connector(self.login)
        self._answered = -math.inf

    @property
    def prefix(self) -> str:
        """The path below which a proxy serves Calamari; certain after the first call."""
        return self._connector.prefix

    def get(self, path: str, **query: Any) -> Any:
        """The reply's body. `send` also tells whether it is stale."""
        return self.send("GET", path, query=query).data

    def rows(self, path: str, **query: Any) -> Iterator[Any]:
        """The rows of a list, through all of its pages."""
        reply = self.send("GET", path, query=query).data
        while isinstance(reply, dict) and "results" in reply:
            yield from reply["results"]
            if not reply.get("next"):
                return
            # Only the link's query is used, so no link can lead the token elsewhere
            reply = self.get(f"{path.partition('?')[0]}?{urlsplit(reply['next']).query}")
        if not isinstance(reply, list):
            raise ClientError(f"{path} is not a list", code="not_a_list")
        yield from reply

    def post(self, path: str, body: Any = None, **options: Unpack[WriteOptions]) -> Result:
        return self.write("POST", path, body, **options)

    def patch(self, path: str, body: Any = None, **options: Unpack[WriteOptions]) -> Result:
        return self.write("PATCH", path, body, **options)

    def put(self, path: str, body: Any = None, **options: Unpack[WriteOptions]) -> Result:
        return self.write("PUT", path, body, **options)

    def delete(self, path: str, body: Any = None, **options: Unpack[WriteOptions]) -> Result:
        return self.write("DELETE", path, body, **options)

    def write(
        self,
        method: str,
        path: str,
        body: Any = None,
        *,
        wait: bool = True,
        wait_timeout: float | None = 3600.0,
        idempotency_key: str | None = None,
        if_match: str | None = None,
    ) -> Result:
        """Send a change, and wait for its requests. Of a bulk change it waits for all, and then
        raises the first error. `if_match` is the `etag` of the reply that showed the object."""
        reply = self.send(method, path, body, idempotency_key=idempotency_key, if_match=if_match)
        if reply.status != 202:
            reads = retries.rule_for(method.upper(), _split(path)[0]) == retries.ALWAYS
            return Result(reply.status != 304 and not reads, reply.data)
        parts = reply.data.get("results", [reply.data])
        errors: list[ClientError] = [
            error_of(part["status"], part["error"]) for part in parts if part.get("error")
        ]
        accepted = [part["request_id"] for part in parts if part.get("request_id")]
        done, began = [], time.monotonic()
        for request_id in accepted if wait else ():
            left = wait_timeout and wait_timeout - (time.monotonic() - began)
            try:
                done.append(self.wait(request_id, left))
            except RequestFailed as error:
                errors.append(error)
        if errors:
            errors[0].results = done
            raise errors[0]
        return Result(any(part.get("status") != 304 for part in parts), reply.data, done)

    def wait(self, request_id: str, timeout: float | None = 3600.0) -> dict[str, Any]:
        """The completed request. Raises RequestFailed, OutcomeUnknown."""
        path = f"request/{quote(request_id, safe='')}"
        return wait_for_request(
            request_id,
            lambda: self.send("GET", path, timeout=min(POLL_TIMEOUT, self.timeout)).data,
            timeout,
            self.progress,
        )

    def send(
        self,
        method: str,
        path: str,
        body: Any = None,
        *,
        query: Mapping[str, Any] | None = None,
        idempotency_key: str | None = None,
        timeout: float | None = None,
        if_match: str | None = None,
    ) -> Reply:
        """One call, repeated while that is safe. It does not wait for a 202.

        Raises ApiError, Unreachable, OutcomeUnknown, BadSettings.
        """
        method, (path, given) = method.upper(), _split(path)
        if method != "GET":
            _require_quoted(path, given)
        pairs = [(name, _word(it)) for name, it in (query or {}).items() if it is not None]
        target = API + quote(path, safe="/%:@!$,=+")
        if words := "&".join(filter(None, [quote(given, safe="%&=+,[]:/@"), urlencode(pairs)])):
            target += f"?{words}"
        rule = retries.rule_for(method, path)
        reads, key = rule == retries.ALWAYS, None
        if rule == retries.WITH_KEY:
            key = idempotency_key = idempotency_key or os.urandom(16).hex()
        elif not reads:
            self._wait_for_the_server()
        if idempotency_key and not (idempotency_key.isascii() and idempotency_key.isprintable()):
            raise BadSettings("The key must be printable ASCII", field="idempotency_key")
        headers = {"Idempotency-Key": idempotency_key} if idempotency_key else {}
        if if_match is not None:
            headers["If-Match"] = quoted(if_match)
        return self._repeat(
            lambda: self._connector.exchange(
                method, target, body, headers, timeout or self.timeout
            ),
            reads,
            key,
        )

    def _wait_for_the_server(self) -> None:
        """A proxy's 502 does not say whether a call was executed. So what cannot be repeated is
        held back until the server answers a read."""
        if self.retry_for and time.monotonic() - self._answered > RECENTLY:
            try:
                self.send("GET", "cluster?fields=id", timeout=min(POLL_TIMEOUT, self.timeout))
            except Unavailable:
                raise
            except ApiError:
                return  # the role may be allowed the write all the same

    def _repeat(self, exchange: Callable[[], Reply], reads: bool, key: str | None) -> Reply:
        repeatable, in_doubt = reads or key is not None, False
        deadline, pause = None, 0.1
        while True:
            failure: ClientError
            try:
                reply = exchange()
            except NoAnswer as error:
                failure = Unreachable(f"{self.login.url} does not answer: {error}")
                in_doubt |= error.sent and not reads
                again = repeatable or not error.sent
            except ApiError as error:
                if error.code == "still_reading":  # the server has waited, and is not done yet
                    self.progress(error.detail)
                    continue
                if error.status in (400, 409, 412):
                    raise  # about the call itself, so its key is unknown: no attempt was accepted
                failure = error
                in_doubt |= not reads and retries.leaves_doubt(error, key is not None)
                again = error.code in retries.NOT_EXECUTED or (
                    repeatable and retries.may_pass(error)
                )
            except ClientError as error:
                failure, again = error, False
            else:
                self._answered = time.monotonic()
                return reply
            self._answered = -math.inf
            if again and deadline is None and self.retry_for:
                deadline = time.monotonic() + self.retry_for
                self.progress(f"{failure}. Retrying for {self.retry_for:g} s")
            if not again or deadline is None or time.monotonic() >= deadline:
                break
            time.sleep(pause)
            pause = min(pause * 2, LONGEST_PAUSE)
        if not in_doubt:
            raise failure
        unknown = OutcomeUnknown(f"{failure}. The change may have been made: check before a retry")
        unknown.idempotency_key = key
        raise unknown from failure


def _split(path: str) -> tuple[str, str]:
    """The path below /api/v2/, and its query."""
    path, _, query = path.partition("?")
    if "://" in path:
        raise BadSettings("Give a path such as cluster/<fsid>/pool, not a URL", field="path")
    return f"/{path.lstrip('/')}".removeprefix(API).lstrip("/"), query


def _require_quoted(path: str, query: str) -> None:
    """Refuse the path of a change if it has a name that is not quoted, and so means another object.

    Only the upload of a CRUSH map takes a query, and quoting never encodes a letter or digit: `v%41`
    would change `vA`.
    """
    escaped = (unquote(each) for each in re.findall("%[0-9A-Fa-f]{2}", path))
    has_odd_query = query and not re.fullmatch("cluster/[^/]+/crush_map", path)
    if has_odd_query or any(re.fullmatch("[A-Za-z0-9_-]", each) for each in escaped):
        how = 'Quote each id in the path, as urllib.parse.quote(id, safe="") does'
        raise BadSettings(
            f"A `?` or `%` in this path would name another object. {how}", field="path"
        )


def _word(value: Any) -> str:
    if isinstance(value, (list, tuple)):
        return ",".join(map(_word, value))
    return str(value).lower() if isinstance(value, bool) else str(value)
