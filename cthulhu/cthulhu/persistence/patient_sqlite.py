"""SQLite that yields to other greenlets while it waits for a lock.

SQLite's own busy timeout waits in C, which blocks every greenlet of a web worker.
"""

from __future__ import annotations

import sqlite3
import time
from functools import cache
from typing import Any

PATIENCE = 10.0
PAUSE = 0.02
FREE_SOON = (sqlite3.SQLITE_BUSY, sqlite3.SQLITE_BUSY_RECOVERY)
"""Not SQLITE_BUSY_SNAPSHOT: that transaction must be restarted."""


class PatientConnection(sqlite3.Connection):
    def cursor(self, factory: Any = sqlite3.Cursor) -> Any:
        return super().cursor(_patient(factory))

    def execute(self, *arguments: Any) -> Any:
        """The first statements of a connection bypass `cursor`."""
        return _when_free(super().execute, *arguments)


@cache
def _patient(kind: type[sqlite3.Cursor]) -> type[sqlite3.Cursor]:
    class PatientCursor(kind):  # type: ignore[valid-type, misc]
        def execute(self, *arguments: Any) -> Any:
            return _when_free(super().execute, *arguments)

        def executemany(self, query: Any, rows: Any) -> Any:
            return _when_free(super().executemany, query, list(rows))

    return PatientCursor


def _when_free(execute: Any, *arguments: Any) -> Any:
    deadline = time.monotonic() + PATIENCE
    while True:
        try:
            return execute(*arguments)
        except sqlite3.OperationalError as error:
            if error.sqlite_errorcode not in FREE_SOON or time.monotonic() > deadline:
                raise
        time.sleep(PAUSE)  # gevent's, once monkey-patched
