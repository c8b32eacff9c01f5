"""Bulk calls: one verb on several objects, each with its own outcome."""

from __future__ import annotations

import hashlib
from collections import Counter
from collections.abc import Callable
from dataclasses import replace
from functools import partial
from typing import Any

import msgspec

from ..base.nesting import TOO_DEEP, is_too_deep
from ..base.yielding import Yielder
from ..errors import Invalid
from ..resource import Caller
from ..wire import MAX_BULK, BulkCall, BulkResult, BulkSummary
from .cluster_calls import Answer, problem_of

MAX_KEY = 255

Write = Callable[[str, dict[str, Any], Caller], Answer]
"""The verb on one object: its id, its attributes and the caller."""


def parse_bulk(body: bytes) -> BulkCall:
    """Raises Invalid."""
    try:
        call = msgspec.json.decode(body, type=BulkCall)
    except (msgspec.DecodeError, RecursionError) as error:
        raise Invalid(f"The body is not a bulk call: {error}") from error
    if b"\\u0000" in body:
        raise Invalid("Strings must not contain the character NUL")
    if any(map(is_too_deep, call.objects)):
        raise Invalid(f"The body cannot be read. {TOO_DEEP}")
    if len(call.objects) > MAX_BULK:
        raise Invalid(f"At most {MAX_BULK} objects can be given at once")
    seen: set[str] = set()
    for index, each in enumerate(call.objects):
        identifier = each.get("id")
        if isinstance(identifier, bool) or not isinstance(identifier, int | str):
            raise Invalid("Must be a number or a string", field=f"{index}.id")
        if str(identifier) in seen:
            raise Invalid("Duplicate id", field=f"{index}.id")
        seen.add(str(identifier))
    return call


def run_bulk(call: BulkCall, path: str, caller: Caller, write: Write) -> Answer:
    """One object after another; a failure does not stop the rest."""
    results = []
    pause = Yielder()
    for each in call.objects:
        identifier = each["id"]
        attributes = _attributes(each)
        own_caller = caller_for(caller, call.verb, path, each)
        results.append(_result(identifier, partial(write, str(identifier), attributes, own_caller)))
        pause()
    statuses = Counter(result.status for result in results)
    accepted = sum(count for status, count in statuses.items() if status < 300)
    failed = len(results) - accepted - statuses[304]
    return Answer.of(BulkSummary(len(results), accepted, statuses[304], failed, results), 202)


def _result(identifier: int | str, write: Callable[[], Answer]) -> BulkResult:
    try:
        reply = write()
    except Exception as error:  # the outcomes of the other objects must still be returned
        problem = problem_of(error, f"Bulk, {identifier}")
        return BulkResult(id=identifier, status=problem.status, error=problem)
    result = BulkResult(id=identifier, status=reply.status)
    if reply.status == 202 and isinstance(reply.body, bytes):
        result.request_id = msgspec.json.decode(reply.body)["request_id"]
    return result


def updates_of(call: BulkCall) -> dict[str, dict[str, Any]]:
    """Return the attributes by the id of their object."""
    return {str(each["id"]): _attributes(each) for each in call.objects}


def _attributes(each: dict[str, Any]) -> dict[str, Any]:
    return {name: value for name, value in each.items() if name != "id"}


def caller_for(caller: Caller, verb: str, path: str, each: dict[str, Any]) -> Caller:
    """Derives an Idempotency-Key per object, so that a repeated bulk call does nothing twice."""
    if caller.idempotency_key is None:
        return caller
    key = f"{caller.idempotency_key}#{each['id']}"
    if len(key) > MAX_KEY:
        key = hashlib.sha256(key.encode()).hexdigest()
    body = msgspec.json.encode(_attributes(each), order="sorted")
    digest = hashlib.sha256(f"{verb} {path}/{each['id']}\n".encode() + body).hexdigest()
    return replace(caller, idempotency_key=key, fingerprint=digest)
