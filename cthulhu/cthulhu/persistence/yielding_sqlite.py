"""SQLite that yields to other greenlets while it waits for a lock.

SQLite's own busy timeout waits in C, which blocks every greenlet of a web worker.
"""

from __future__ import annotations

import sqlite3
import time
from functools import cache
from typing import Any

LOCK_TIMEOUT = 10.0
PAUSE = 0.02
RETRYABLE = (sqlite3.SQLITE_BUSY, sqlite3.SQLITE_BUSY_RECOVERY)
"""Not SQLITE_BUSY_SNAPSHOT: that transaction must be restarted."""


class YieldingConnection(sqlite3.Connection):
    def cursor(self, factory: Any = sqlite3.Cursor) -> Any:
        return super().cursor(_yielding(factory))

    def execute(self, *arguments: Any) -> Any:
        """The first statements of a connection bypass `cursor`."""
        return _retry_locked(super().execute, *arguments)


@cache
def _yielding(kind: type[sqlite3.Cursor]) -> type[sqlite3.Cursor]:
    class YieldingCursor(kind):  # type: ignore[valid-type, misc]
        def execute(self, *arguments: Any) -> Any:
            return _retry_locked(super().execute, *arguments)

        def executemany(self, query: Any, rows: Any) -> Any:
            return _retry_locked(super().executemany, query, list(rows))

    return YieldingCursor


def _retry_locked(execute: Any, *arguments: Any) -> Any:
    deadline = time.monotonic() + LOCK_TIMEOUT
    while True:
        try:
            return execute(*arguments)
        except sqlite3.OperationalError as error:
            if error.sqlite_errorcode not in RETRYABLE or time.monotonic() > deadline:
                raise
        time.sleep(PAUSE)  # gevent's, once monkey-patched
