"""One verb on several objects of a resource: each has its own outcome, and the summary tells all."""

from __future__ import annotations

import hashlib
import logging
from collections import Counter
from collections.abc import Callable
from dataclasses import replace
from functools import partial
from typing import Any

import msgspec
from django.db import Error as DatabaseError

from ..errors import CalamariError, DatabaseUnavailable, Invalid
from ..resource import Caller
from ..wire import MAX_BULK, BulkCall, BulkResult, BulkSummary, Problem
from ..yielding import Yielder
from .cluster_calls import Answer

log = logging.getLogger(__name__)

MAX_KEY = 255

Write = Callable[[str, dict[str, Any], Caller], Answer]
"""The verb on one object: its id, its attributes, who asks."""


def parse_bulk(body: bytes) -> BulkCall:
    """Raises Invalid for a body that is no such call, and for an id that is given twice."""
    try:
        call = msgspec.json.decode(body, type=BulkCall)
    except (msgspec.DecodeError, RecursionError) as error:
        raise Invalid(f"The body is not a bulk call: {error}") from error
    if b"\\u0000" in body:
        raise Invalid("No text may contain the character NUL")
    if len(call.objects) > MAX_BULK:
        raise Invalid(f"At most {MAX_BULK} objects can be given at once")
    seen: set[str] = set()
    for index, each in enumerate(call.objects):
        identifier = each.get("id")
        if isinstance(identifier, bool) or not isinstance(identifier, int | str):
            raise Invalid("Must be a number or a text", field=f"{index}.id")
        if str(identifier) in seen:
            raise Invalid("Given twice", field=f"{index}.id")
        seen.add(str(identifier))
    return call


def carry_out(call: BulkCall, path: str, caller: Caller, write: Write) -> Answer:
    """Every object in its turn. What fails does not keep the others from being done."""
    results = []
    breath = Yielder()
    for each in call.objects:
        identifier = each["id"]
        attributes = {name: value for name, value in each.items() if name != "id"}
        asker = _caller_for(caller, f"{call.verb} {path}/{identifier}", identifier, attributes)
        results.append(_result(identifier, partial(write, str(identifier), attributes, asker)))
        breath()
    kinds = Counter(_kind(result.status) for result in results)
    summary = BulkSummary(
        count=len(results),
        accepted=kinds["accepted"],
        unchanged=kinds["unchanged"],
        failed=kinds["failed"],
        results=results,
    )
    return Answer.of(summary, 202)


def _result(identifier: int | str, write: Callable[[], Answer]) -> BulkResult:
    try:
        reply = write()
    except CalamariError as error:
        return _failed(identifier, error.problem())
    except DatabaseError as error:
        log.error("Bulk, %s: %s", identifier, error)
        return _failed(identifier, DatabaseUnavailable(f"The database fails: {error}").problem())
    except Exception:  # as at the edge of the process: what was done for others must be told
        log.exception("Bulk, %s", identifier)
        problem = CalamariError("cthulhu failed at this; see its log").problem()
        return _failed(identifier, problem)
    request_id: str | msgspec.UnsetType = msgspec.UNSET
    if reply.status == 202 and isinstance(reply.body, bytes):
        request_id = msgspec.json.decode(reply.body)["request_id"]
    return BulkResult(id=identifier, status=reply.status, request_id=request_id)


def _failed(identifier: int | str, problem: Problem) -> BulkResult:
    return BulkResult(id=identifier, status=problem.status, error=problem)


def _kind(status: int) -> str:
    if status == 304:
        return "unchanged"
    return "accepted" if status < 300 else "failed"


def _caller_for(
    caller: Caller, call: str, identifier: int | str, attributes: dict[str, Any]
) -> Caller:
    """With an Idempotency-Key for this object: a repeated bulk call does nothing twice."""
    if caller.idempotency_key is None:
        return caller
    key = f"{caller.idempotency_key}#{identifier}"
    if len(key) > MAX_KEY:
        key = hashlib.sha256(key.encode()).hexdigest()
    body = msgspec.json.encode(attributes, order="sorted")
    digest = hashlib.sha256(call.encode() + b"\n" + body).hexdigest()
    return replace(caller, idempotency_key=key, fingerprint=digest)
