"""Real calls to a running Calamari, and their replies, cut to what a page can show."""

from __future__ import annotations

import json
import re
import time
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from typing import Any, Protocol

from tools.api_reference.examples import (
    AFTER,
    ALWAYS_NEW,
    BEFORE,
    NEVER_CALLED,
    PICKS,
    SETTLED,
    Change,
)
from tools.api_reference.schema import Operation

LONGEST_LIST = 1
MAX_MEMBERS = 40
SHOWN_MEMBERS = 12
DEEPEST = 5
LONGEST_TEXT = 12
LONGEST_LINE = 160
REQUEST_TIMEOUT = 90
SETTLE_TIMEOUT = 40
_KEYS = ("id", "fqdn", "key", "name", "code")


class ApiReply(Protocol):
    status_code: int

    @property
    def text(self) -> str: ...

    def json(self) -> Any: ...


class Api(Protocol):
    """What calamari_demo.api_client.ApiClient offers."""

    def request(self, method: str, path: str, json_body: Any = None) -> Any: ...


class ExampleFailed(Exception):
    """A change that should be shown was refused: no page must be made of that."""


@dataclass(frozen=True)
class Example:
    """One call. `path` still has its placeholders for what is different in each run."""

    method: str
    path: str
    body: Any
    status: int
    reply: str
    is_json: bool
    always_new: bool


Key = tuple[str, str]
Examples = Mapping[Key, Example]


class Explorer:
    """Makes the calls of one run. `names`: values of placeholders, `fsid` at least."""

    def __init__(self, api: Api, names: Mapping[str, str]) -> None:
        self._api = api
        self._names = dict(names)
        self._lists: dict[str, Any] = {}
        self._made: dict[Key, Example] = {}

    def explore(self, operations: Iterable[Operation]) -> Examples:
        """An example of each operation that has one: by method and path of the operation.

        Raises ExampleFailed. What BEFORE made is removed in any case.
        """
        known = {(operation.method, operation.path) for operation in operations}
        try:
            for change in BEFORE:
                self._change(change, known)
            if ("GET", SETTLED) in known:
                self._settle()
            for method, path in sorted(known):
                if method == "GET" and path not in NEVER_CALLED:
                    self._read(path)
        finally:
            self._clean_up(known)
        return self._made

    def _clean_up(self, known: set[Key]) -> None:
        """All of AFTER, even when one of them fails: others use the cluster, too."""
        failed: list[ExampleFailed] = []
        for change in AFTER:
            try:
                self._change(change, known)
            except ExampleFailed as error:
                failed.append(error)
        if failed:
            raise failed[0]

    # Calls

    def _read(self, template: str) -> None:
        path = self._concrete(template, {})
        if path is None:
            return
        reply = self._call("GET", path)
        if reply.status_code == 200:
            self._keep("GET", template, None, reply, PICKS.get(self._general(path), {}))

    def _change(self, change: Change, known: set[Key]) -> None:
        if (change.method, change.path) not in known:
            return
        self._lists.clear()
        path = self._concrete(change.path, change.pick, change.command)
        if path is None:
            return
        if change.needs_confirmation:
            confirm = self._call("GET", f"{path}/deletion").json()["confirm"]
            reply = self._call("POST", f"{path}/command/remove", change.body | {"confirm": confirm})
        else:
            reply = self._call(change.method, path, change.body)
        if reply.status_code >= 400:
            raise ExampleFailed(f"{change.method} {path}: {reply.status_code} {reply.text}")
        if change.shown:
            self._keep(change.method, change.path, change.body, reply)
        if reply.status_code == 202 and "request_id" in reply.json():
            self._wait(str(reply.json()["request_id"]))

    def _keep(
        self,
        method: str,
        template: str,
        body: Any,
        reply: ApiReply,
        pick: Mapping[str, Any] | None = None,
    ) -> None:
        try:
            content, is_json = reply.json(), True
        except ValueError:
            text, is_json = cut_text(reply.text), False
        else:
            shown = json.dumps(cut(_fitting_first(content, pick)), indent=1, ensure_ascii=False)
            text = one_line_lists(shown)
        self._made[method, template] = Example(
            method, template, body, reply.status_code, text, is_json, template in ALWAYS_NEW
        )

    def _call(self, method: str, path: str, body: Any = None) -> Any:
        return self._api.request(method, path, body)

    def _wait(self, request_id: str) -> None:
        deadline = time.monotonic() + REQUEST_TIMEOUT
        while time.monotonic() < deadline:
            if self._call("GET", f"request/{request_id}").json().get("state") == "complete":
                return
            time.sleep(0.1)
        raise TimeoutError(f"The request {request_id} of an example did not end")

    def _settle(self) -> None:
        """Wait for what the cluster says of the changes, a while."""
        path = self._concrete(SETTLED, {})
        deadline = time.monotonic() + SETTLE_TIMEOUT
        while path is not None and time.monotonic() < deadline:
            self._lists.clear()
            if any(_fits(row, PICKS[SETTLED]) for row in self._rows(path)):
                return
            time.sleep(0.2)

    # Placeholders

    def _concrete(self, template: str, pick: Mapping[str, Any], command: str = "") -> str | None:
        """The path with real ids; None when there is no such object."""
        done = ""
        for part in template.split("/"):
            value: str | None = part
            if part in ("{id}", "{parent}"):
                value = self._names.get(done) or self._identifier(done, pick)
            elif part == "{command}":
                value = command or self._first_command(done)
            elif part.startswith("{"):
                value = self._names.get(part.strip("{}"))
            if value is None:
                return None
            done = f"{done}/{value}" if done else value
        return done

    def _identifier(self, collection: str, pick: Mapping[str, Any]) -> str | None:
        rows = self._rows(collection)
        wanted = pick or PICKS.get(self._general(collection), {})
        fitting = [row for row in rows if _fits(row, wanted)] or ([] if pick else rows)
        for row in fitting[:1]:
            if not isinstance(row, Mapping):
                return str(row)
            return next((str(row[key]) for key in _KEYS if row.get(key) is not None), None)
        return None

    def _rows(self, collection: str) -> list[Any]:
        if collection not in self._lists:
            reply = self._call("GET", collection)
            content = reply.json() if reply.status_code == 200 else []
            if isinstance(content, Mapping):
                content = content.get("results", [])
            self._lists[collection] = content
        rows: list[Any] = self._lists[collection]
        return rows

    def _first_command(self, commands: str) -> str | None:
        reply = self._call("GET", commands)
        if reply.status_code != 200:
            return None
        names = [name for entry in reply.json().values() for name in entry["valid_commands"]]
        return names[0] if names else None

    def _general(self, collection: str) -> str:
        return collection.replace(self._names["fsid"], "{fsid}")


def _fits(row: Any, wanted: Mapping[str, Any]) -> bool:
    if not isinstance(row, Mapping):
        return bool(row == wanted.get("", row))
    return all(row.get(name) == value for name, value in wanted.items())


def _fitting_first(content: Any, pick: Mapping[str, Any] | None) -> Any:
    """A list, or a page of one, with what was picked at its head."""
    if isinstance(content, dict) and isinstance(content.get("results"), list):
        return {**content, "results": _fitting_first(content["results"], pick)}
    if isinstance(content, list):
        return sorted(content, key=lambda row: not _fits(row, pick or {}))
    return content


def cut(value: Any, depth: int = 0) -> Any:
    """The same with one element of each list of objects, and the first members of big objects."""
    if depth > DEEPEST and value and isinstance(value, dict | list):
        return "…"
    if isinstance(value, dict):
        members = list(value.items())
        more = len(members) > MAX_MEMBERS
        shown = {
            key: cut(item, depth + 1) for key, item in members[: SHOWN_MEMBERS if more else None]
        }
        return {**shown, "…": "…"} if more else shown
    if isinstance(value, list):
        if value and isinstance(value[0], dict | list):
            return [cut(value[0], depth + 1), *(["…"] if len(value) > LONGEST_LIST else [])]
        return [*value[:4], *(["…"] if len(value) > 4 else [])]
    if isinstance(value, str):
        return cut_text(value)
    return value


def cut_text(text: str) -> str:
    """The first lines of a long text."""
    lines = text.split("\n")
    shown = [line if len(line) <= LONGEST_LINE else line[:LONGEST_LINE] + "…" for line in lines]
    if len(shown) <= LONGEST_TEXT:
        return "\n".join(shown)
    return "\n".join([*shown[:LONGEST_TEXT], "…"])


def one_line_lists(text: str) -> str:
    """Lists of plain values in one line each, as one would write them."""
    plain = re.compile(r"\[\s+((?:[^\[\]{}]|\"[^\"]*\")*?)\s+\]")
    return plain.sub(lambda found: "[" + re.sub(r",\s+", ", ", found[1]) + "]", text)
