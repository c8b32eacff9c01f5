"""Calls of the API that wait as long as a busy machine needs."""

from __future__ import annotations

import time
from collections.abc import Callable
from typing import Any

from calamari_demo.api_client import ApiClient, ApiResponse

PATIENCE = 180.0
"""Seconds."""
TRIES = 10


class UnexpectedReply(Exception):
    pass


def wait_until(condition: Callable[[], object], what: str, seconds: float = PATIENCE) -> None:
    """Poll `condition` once a second. Raises TimeoutError."""
    deadline = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > deadline:
            raise TimeoutError(what)
        time.sleep(1)


def retry(work: Callable[[], object]) -> None:
    """Repeat `work` until it raises nothing, so that one slow reply does not cost an hour's run."""
    for _ in range(TRIES - 1):
        try:
            work()
            return
        except Exception as error:
            print(f"Trying again after {error!r:.400}", flush=True)
            time.sleep(5)
    work()


def require(reply: ApiResponse, path: str) -> ApiResponse:
    """Return the reply if it is a success. Raises UnexpectedReply."""
    if reply.status_code >= 400:
        raise UnexpectedReply(f"{path}: {reply!r}")
    return reply


def change(api: ApiClient, method: str, path: str, body: Any = None) -> None:
    """Make a call, and wait until its request has succeeded. Raises UnexpectedReply."""
    reply = require(api.request(method, path, body), path)
    if reply.status_code != 202:
        return
    request = f"request/{reply.json()['request_id']}"
    wait_until(lambda: api.get(request).json().get("state") == "complete", path)
    if (ended := api.get(request).json())["error"]:
        raise UnexpectedReply(f"{path}: {ended['error_message']}")
