"""Calls every operation of the OpenAPI schema with generated input, and checks every reply.

Schemathesis makes the input of each operation's schema (right ones and wrong ones) and compares
the replies with it. Ids are mostly those of objects that exist: random ones would see nothing
but 404.
"""

from __future__ import annotations

import os
import threading
import time
from collections import Counter
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from itertools import groupby
from typing import Any

import requests
import schemathesis
from hypothesis import HealthCheck, Phase, given, seed, settings
from hypothesis import strategies as st
from schemathesis import GenerationMode
from schemathesis.specs.openapi.checks import (
    content_type_conformance,
    response_schema_conformance,
    status_code_conformance,
)

from tests.fixtures.seeds import SEED

CHECKS = [status_code_conformance, content_type_conformance, response_schema_conformance]
TIMEOUT = 150.0
MAX_KEPT = 40
AT_ONCE = int(os.environ.get("CALAMARI_LONG_AT_ONCE", "1"))
"""Operations that are tried at a time. More is faster where much of a call is waiting, but Python
3.11's `ast`, which Hypothesis uses, fails now and then in several threads (SystemError)."""

STREAM = "/api/v2/stream"
LAST = ("/api/v2/key", "/api/v2/server", "/api/v2/cluster")
"""Writing to these can take the cluster's hosts away: nothing else would be seen after that, so it
comes after everything else."""
LOGOUT = "/api/v2/auth/logout"
OWN = ("/api/v2/user/{id}", "/api/v2/auth/token/{id}")
"""These can end the session that tests, or change who it belongs to: they are tried on a user and a
token made for it, and on ids that nothing has."""
NOBODY = 10**6
SAFE = {"GET", "HEAD", "OPTIONS"}
IDS = ("id", "fqdn", "name", "key", "code")


@dataclass
class Report:
    """What came of it: replies by status, and every fault with an example.

    `unavailable` counts the 503 of each operation, which a client may get and try again; `seconds`
    is what each operation took.
    """

    calls: int = 0
    operations: int = 0
    statuses: Counter[int] = field(default_factory=Counter)
    unavailable: Counter[str] = field(default_factory=Counter)
    seconds: Counter[str] = field(default_factory=Counter)
    took: float = 0.0
    faults: dict[str, str] = field(default_factory=dict)

    def fault(self, where: str, words: str) -> None:
        if len(self.faults) < MAX_KEPT:
            self.faults.setdefault(where, words[:1500])


class Fuzzer:
    """One client against a running Calamari. `token` None: one that has not logged in.

    `victims`: what may be changed and removed of `OWN`, path to id.
    """

    def __init__(
        self,
        url: str,
        token: str | None,
        document: dict[str, Any],
        fsid: str,
        victims: dict[str, str],
    ) -> None:
        self.url = url.rstrip("/")
        self._token = token
        self._own = threading.local()
        self._lock = threading.Lock()
        self.schema = schemathesis.openapi.from_dict(document)
        self.fsid = fsid
        self.victims = victims
        self.report = Report()

    @property
    def session(self) -> requests.Session:
        """This thread's."""
        if not hasattr(self._own, "session"):
            self._own.session = requests.Session()
            if self._token is not None:
                self._own.session.headers["Authorization"] = f"Token {self._token}"
        session: requests.Session = self._own.session
        return session

    def run(self, cases: int) -> Report:
        """At least so many calls, spread evenly over all operations, several at a time."""
        operations = sorted(self._operations(), key=_comes_last)
        self.report.operations = len(operations)
        ids = self._existing_ids(operations)
        each = -(-cases // len(operations))

        def one(operation: Any) -> None:
            began = time.monotonic()
            known = {name: ids.get(path, []) for name, path in _collections(operation.path).items()}
            self._try(operation, each, known)
            with self._lock:
                self.report.seconds[_words(operation)] += time.monotonic() - began

        began = time.monotonic()
        for _, part in groupby(operations, key=_comes_last):
            with ThreadPoolExecutor(AT_ONCE) as threads:
                for done in [threads.submit(one, operation) for operation in part]:
                    done.result()
        self.report.took = time.monotonic() - began
        return self.report

    def _operations(self) -> Iterator[Any]:
        for result in self.schema.get_all_operations():
            yield result.ok()

    def _existing_ids(self, operations: list[Any]) -> dict[str, list[str]]:
        """Path of a collection to some ids of its objects."""
        found: dict[str, list[str]] = {}
        for operation in operations:
            path = operation.path
            if operation.method.upper() != "GET" or path in (STREAM, LOGOUT):
                continue
            if "{id}" in path or "{parent}" in path:
                continue
            reply = self.session.get(
                self.url + path.replace("{fsid}", self.fsid), params={"limit": 5}, timeout=TIMEOUT
            )
            rows = reply.json() if reply.status_code == 200 else []
            rows = rows.get("results", []) if isinstance(rows, dict) else rows
            found[path] = [identifier for row in rows if (identifier := _id_of(row)) is not None]
        return found

    def _try(self, operation: Any, examples: int, known: dict[str, list[str]]) -> None:
        """So many calls; `known` are ids that exist, by the name of the path's parameter."""
        right = operation.as_strategy(generation_mode=GenerationMode.POSITIVE)
        modes = [right, right]
        if operation.query or operation.body:
            modes.append(operation.as_strategy(generation_mode=GenerationMode.NEGATIVE))

        @seed(SEED)
        @settings(
            max_examples=examples,
            deadline=None,
            database=None,
            phases=[Phase.generate],
            suppress_health_check=list(HealthCheck),
        )
        @given(case=st.one_of(modes), pick=st.integers(0, 9), which=st.integers(0, 4))
        def call(case: Any, pick: int, which: int) -> None:
            parameters = case.path_parameters or {}
            if "fsid" in parameters and pick:
                parameters["fsid"] = self.fsid
            for name, ids in known.items():
                if name in parameters and ids and pick > 1:
                    parameters[name] = ids[which % len(ids)]
            if operation.path in OWN:
                victim = self.victims[operation.path]
                parameters["id"] = victim if pick > 3 else str(NOBODY + which)
            self._call(case)

        before = self.report.calls
        try:
            call()
            if self.report.calls == before:
                self.report.fault(_words(operation), "It was never called")
        except Exception as error:  # a report of all operations is worth more than the first fault
            self.report.fault(_words(operation), repr(error))

    def _call(self, case: Any) -> None:
        where = _words(case.operation)
        endless = case.operation.path == STREAM
        try:
            if endless:
                sent = case.as_transport_kwargs(base_url=self.url)
                reply = self.session.request(**sent, stream=True, timeout=TIMEOUT)
                if reply.status_code == 200:
                    reply.close()
            else:
                reply = case.call(base_url=self.url, session=self.session, timeout=TIMEOUT)
        except requests.RequestException as error:
            self.report.fault(f"{where}: no reply", repr(error))
            return
        with self._lock:
            self.report.calls += 1
            self.report.statuses[reply.status_code] += 1
            if reply.status_code == 503:
                self.report.unavailable[where] += 1
        if reply.status_code >= 500 and reply.status_code != 503:
            words = f"{case.path_parameters} {case.query} {case.body!r:.300}: {reply.text[:500]}"
            self.report.fault(f"{where}: {reply.status_code}", words)
            return
        if endless and reply.status_code == 200:
            return
        try:
            case.validate_response(reply, checks=CHECKS)
        except BaseExceptionGroup as group:
            for each in group.exceptions:
                kind = type(each).__name__
                self.report.fault(f"{where}: {reply.status_code} {kind}", str(each))


def _words(operation: Any) -> str:
    return f"{operation.method.upper()} {operation.path}"


def _comes_last(operation: Any) -> tuple[bool, ...]:
    """The order: reading, writing, removing, the same to what all others need, and logging out."""
    method = operation.method.upper()
    writes = method not in SAFE
    needed = writes and _collection(operation.path) in LAST
    return operation.path == LOGOUT, needed, method == "DELETE", writes


def _collection(path: str) -> str:
    """`/cluster/{fsid}/osd/{id}/metadata` → `/cluster/{fsid}/osd`."""
    return path.partition("/{id}")[0].partition("/{parent}")[0]


def _collections(path: str) -> dict[str, str]:
    """Where objects for the parameters of a path are listed: for `/cluster/{fsid}/pool/{parent}/pg/{id}`
    the parent in `/cluster/{fsid}/pool`, the id in `/cluster/{fsid}/pg`."""
    outer, parent, inner = path.partition("/{parent}")
    if not parent:
        return {"id": _collection(path)}
    return {"parent": outer, "id": outer.rpartition("/")[0] + _collection(inner)}


def _id_of(row: Any) -> str | None:
    if isinstance(row, str):
        return row
    if isinstance(row, dict):
        return next((str(row[name]) for name in IDS if name in row), None)
    return None
