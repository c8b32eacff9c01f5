"""Sends a command's changes. What an operator confirms applies to the state that was shown."""

from __future__ import annotations

import argparse
import json
import shlex
import sys
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from typing import Any

from .. import sizes
from ..connection import Reply
from ..errors import ApiError, CommandError, NotFound, PreconditionFailed
from ..etags import quoted
from .impact import impact_of, moves_data
from .manual import ServerUrl, manual_lines, unknown_url
from .output import Row, cell, printable
from .transport import Call, Transport


class Asker:
    """Scripts also run on terminals. So it asks only with --ask, or in place of a refusal. On a
    terminal, it also shows how much data a change moves.

    It accepts exactly the risks that it has shown, so one that appears later is asked about again.
    """

    def __init__(
        self, options: argparse.Namespace, transport: Transport, server_url: ServerUrl = unknown_url
    ) -> None:
        self._server_url = server_url
        self._transport = transport
        self._asks: bool = getattr(options, "ask", False)
        self._is_told_not_to_ask: bool = getattr(options, "yes", False)
        self._if_match: str | None = getattr(options, "if_match", None)
        self._lacks_sentence = getattr(options, "confirm", "") is None
        self._agreed: dict[str, Mapping[str, Any] | None] = {}
        """By path, the bodies of the calls that were shown together, with the accepted risks."""

    def agree_together(self, calls: Sequence[Call]) -> None:
        """Show a person what several calls do together, and ask before the first is sent.

        Raises NotFound for a mistyped object, and CommandError if a risk is declined.
        """
        if len(calls) < 2 or not moves_data(calls[0]) or not (self._asks or is_interactive()):
            return
        for call in calls:
            self._read(call)
        lines, risks = impact_of(self._transport, calls)
        for line in lines:
            _tell(line)
        if risks and "accept_risks" in calls[0].declared.get("fields", ()):
            body = _with_risks_accepted(calls[0], risks, self._server_url).body
            calls = [replace(call, body=body) for call in calls]
        self._agreed = {call.path: call.body for call in calls}

    def send(self, call: Call) -> Reply:
        """Raises CommandError if it is declined, and what the transport raises."""
        if self._if_match is not None:
            call = replace(call, if_match=quoted(self._if_match))
        seen = Reply(404)
        if call.path in self._agreed:
            call = replace(call, body=self._agreed.pop(call.path))
        elif (self._asks or is_interactive()) and moves_data(call):
            for line in impact_of(self._transport, [call])[0]:
                _tell(line)
        if self._asks:
            seen = self._read(call)
            call = self._agree(call, seen)
            return self._send_for(seen, replace(call, if_match=call.if_match or seen.etag))
        # The call itself reports what is wrong
        if self._lacks_sentence and call.fsid:
            with suppress(ApiError):
                seen = self._read(call)
        if sys.stderr.isatty():
            with suppress(ApiError):
                self._warn(call)
        return self._send_for(seen, call)

    def _send_for(self, seen: Reply, call: Call) -> Reply:
        try:
            return self._transport(call)
        except PreconditionFailed:
            with suppress(ApiError):
                for line in _differences(seen, self._read(call)):
                    _tell(line)
            raise
        except ApiError as error:
            may_ask = self._asks or (is_interactive() and not self._is_told_not_to_ask)
            if _is_acceptable(call, error) and may_ask:
                return self._send_for(
                    seen, _with_risks_accepted(call, error.risks, self._server_url)
                )
            tag, body = call.if_match or seen.etag, call.body or {}
            if not (self._needs_sentence(error) and tag) or "confirm" in body:
                raise
            if not (self._asks or is_interactive()):
                _tell(f"To confirm for this object only, add --if-match {shlex.quote(tag)}")
                raise
            _tell(error.detail)
        body = {**body, "confirm": _answer("Type that sentence: ")}
        return self._send_for(seen, replace(call, body=body, if_match=tag))

    def _needs_sentence(self, error: ApiError) -> bool:
        return self._lacks_sentence and error.code == "confirmation_required"

    def _read(self, call: Call) -> Reply:
        """The object of a change; without an ETag if it is new."""
        if call.id is not None:
            try:
                read = Call(call.resource, "get", call.id, fsid=call.fsid, timeout=call.timeout)
                return self._transport(read)
            except NotFound:
                if call.operation not in ("replace", "adopt"):
                    raise
        return Reply(404)

    def _agree(self, call: Call, seen: Reply) -> Call:
        """Returns the call with the risks that were accepted."""
        for field in seen.etag_fields:
            if (value := _member(seen.data, field)) is not None:
                _tell(f"{field}: {_shown(field, value)}")
        while True:
            try:
                self._warn(call)
                break
            except ApiError as error:
                if self._needs_sentence(error):
                    return call  # typing that is the confirmation
                if not _is_acceptable(call, error):
                    raise
                call = _with_risks_accepted(call, error.risks, self._server_url)
        verb = "change" if call.method in ("PATCH", "PUT") else call.operation
        what = filter(None, (verb, call.resource, call.id))
        require_yes(f"Go on ({' '.join(what)})?")
        return call

    def _warn(self, call: Call) -> None:
        if call.fsid is None:  # only a change to a cluster has a plan
            return
        plan = self._transport(replace(call, dry_run=True, if_match=None)).data or {}
        for each in plan.get("warnings", ()):
            _tell(f"Warning: {each['message']}")


def without_advice(error: ApiError) -> str:
    """The detail of a refusal, without the sentence about `accept_risks` that ends it."""
    return error.detail.partition(". To proceed anyway, ")[0]


def _is_acceptable(call: Call, error: ApiError) -> bool:
    return bool(error.risks) and "accept_risks" in call.declared.get("fields", ())


def _with_risks_accepted(call: Call, risks: Sequence[Row], server_url: ServerUrl) -> Call:
    """Raises CommandError if they are declined."""
    body = dict(call.body or {})
    accepted = list(body.get("accept_risks", ()))
    for risk in risks:
        _tell(f"Risk {risk['code']}: {risk['detail']}")
        accepted += risk["accept"]
    for line in manual_lines(risks, server_url):
        _tell(line)
    require_yes("Accept this risk?" if len(risks) == 1 else "Accept these risks?")
    return replace(call, body={**body, "accept_risks": accepted})


def require_yes(question: str) -> None:
    if _answer(f"{question} [y/N] ").lower() not in ("y", "yes"):
        raise _declined()


def _differences(before: Reply, now: Reply) -> Iterator[str]:
    for field in before.etag_fields:
        old, new = _member(before.data, field), _member(now.data, field)
        if old != new:
            yield f"{field} has changed from {_shown(field, old)} to {_shown(field, new)}"


def _member(value: Any, field: str) -> Any:
    """A dot leads to a nested member; in a list, to that of each element."""
    if not field or value is None:
        return value
    if isinstance(value, list):
        return [_member(each, field) for each in value]
    name, _, rest = field.partition(".")
    return _member(value.get(name), rest)


def _shown(field: str, value: Any) -> str:
    if isinstance(value, int) and value >= 1024 and field.endswith(("size", "_bytes")):
        return sizes.exact(value)  # the size of a pool counts replicas
    return json.dumps(value) if value and isinstance(value, (dict, list)) else cell("", value)


def is_interactive() -> bool:
    return all(each.isatty() for each in (sys.stdin, sys.stdout, sys.stderr))


def _tell(text: str, end: str = "\n") -> None:
    print(printable(text), end=end, file=sys.stderr, flush=True)


def _answer(question: str) -> str:
    """Raises CommandError if there is none."""
    with suppress(KeyboardInterrupt):
        _tell(question, end="")
        if answer := sys.stdin.readline().strip():
            return answer
    raise _declined()


def _declined() -> CommandError:
    return CommandError("Not confirmed, so this change was not made", code="declined")
