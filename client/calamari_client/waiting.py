"""Follows a request until it has ended."""

from __future__ import annotations

import math
import time
from collections.abc import Callable
from typing import Any

from .errors import ClientError, OutcomeUnknown, RequestFailed

POLL_INTERVAL = 0.5
POLL_TIMEOUT = 15.0


def wait_for_request(
    request_id: str,
    read: Callable[[], dict[str, Any]],
    timeout: float | None,
    progress: Callable[[str], None],
) -> dict[str, Any]:
    """The completed request. Raises RequestFailed, or OutcomeUnknown if its end is not seen."""
    said, pause = "", POLL_INTERVAL / 4
    deadline = time.monotonic() + (math.inf if timeout is None else timeout)
    while True:
        try:
            row = read()
        except ClientError as error:
            detail = f"Request {request_id} was accepted, but cannot be followed: {error}"
            raise OutcomeUnknown(detail, request_id=request_id) from error
        if row["status"] != said:
            said = row["status"]
            progress(f"{row['headline']}: {said}")
        if row["state"] == "complete":
            break
        if time.monotonic() >= deadline:
            detail = f"Request {request_id} has not ended yet, and goes on in the background"
            raise OutcomeUnknown(detail, code="still_running", request_id=request_id)
        time.sleep(pause)
        pause = min(pause * 2, POLL_INTERVAL)
    if row["error"]:
        raise RequestFailed(row["error_message"] or row["status"], request_id=request_id)
    return row
