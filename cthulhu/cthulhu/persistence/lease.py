"""The lease in PostgreSQL, and the fence that keeps a former holder from writing.

Each change is one statement, so a process that is frozen meanwhile holds no lock.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import Any, Final

from django.db import OperationalError, connection, transaction
from django.db.backends.signals import connection_created
from django.db.models.functions import Now

from .models import LeaseRecord

DURATION: Final = timedelta(seconds=10)

_TABLE: Final = LeaseRecord._meta.db_table
_CREATE: Final = f"""
    INSERT INTO {_TABLE} (id, term, holder, server, taken_at, expires_at, successor, keys_of)
    VALUES (1, 0, '', '', now(), now(), '', '') ON CONFLICT DO NOTHING"""
_END_OPEN_WRITES: Final = f"""
    SELECT pg_terminate_backend(pid) FROM pg_locks
    WHERE database = (SELECT oid FROM pg_database WHERE datname = current_database())
    AND relation = '{_TABLE}'::regclass AND mode = 'RowShareLock' AND pid <> pg_backend_pid()
    AND EXISTS (SELECT FROM {_TABLE} WHERE term = %s AND expires_at = %s)"""
_TAKE: Final = f"""
    UPDATE {_TABLE} SET term = term + 1, holder = %s, server = %s, successor = '',
        taken_at = now(), expires_at = now() + %s
    WHERE id IN (SELECT id FROM {_TABLE} WHERE term = %s AND expires_at = %s FOR UPDATE SKIP LOCKED)
    RETURNING term"""
_HOLD: Final = f"SELECT FROM {_TABLE} WHERE term = %s FOR KEY SHARE"


class LeaseLost(OperationalError):
    """Another cthulhu has taken the lease."""

    def __init__(self) -> None:
        super().__init__("another cthulhu has taken the lease")


@dataclass(frozen=True)
class LeaseState:
    record: LeaseRecord
    now: datetime

    @property
    def active(self) -> str | None:
        """The server that holds it."""
        return self.record.server if self.record.expires_at > self.now else None

    def is_free_for(self, holder: str, server: str) -> bool:
        """A switchover reserves it for one more duration."""
        record = self.record
        if record.successor not in ("", server):
            return record.expires_at + DURATION <= self.now
        return record.holder == holder or self.active is None


def read() -> LeaseState:
    if (found := LeaseRecord.objects.annotate(now=Now()).first()) is None:
        _execute(_CREATE)
        return read()
    return LeaseState(found, found.now)


def take(seen: LeaseState, holder: str, server: str) -> bool:
    """Take it, unless it has been renewed or taken since it was `seen`."""
    record = seen.record
    # A holder that is frozen or cut off inside a transaction would block this for hours
    _execute(_END_OPEN_WRITES, record.term, record.expires_at)
    return bool(_execute(_TAKE, holder, server, DURATION, record.term, record.expires_at))


def renew(term: int) -> LeaseState:
    """Raises LeaseLost."""
    change(term, expires_at=Now() + DURATION)
    return read()


def release(term: int) -> None:
    LeaseRecord.objects.filter(term=term).update(expires_at=Now())


def change(term: int, **values: Any) -> None:
    """Raises LeaseLost."""
    if not LeaseRecord.objects.filter(term=term).update(**values):
        raise LeaseLost


def fence(term: int) -> None:
    """From now on, each write of a new connection in this process raises LeaseLost unless `term`
    is current. The check locks the term until the write is committed."""

    def check(execute: Callable[..., Any], sql: str, *more: Any) -> Any:
        only_reads = sql.startswith("SELECT") and not connection.in_atomic_block
        if only_reads or _TABLE in sql or sql.startswith(("SAVEPOINT", "RELEASE", "ROLLBACK")):
            return execute(sql, *more)
        with transaction.atomic(savepoint=False):
            if not _execute(_HOLD, term):
                raise LeaseLost
            return execute(sql, *more)

    def attach(connection: Any, **_: Any) -> None:
        if check not in connection.execute_wrappers:
            connection.execute_wrappers.append(check)

    connection_created.connect(attach, weak=False)


def _execute(sql: str, *values: Any) -> int:
    """The number of rows."""
    with connection.cursor() as cursor:
        cursor.execute(sql, values)
        return int(cursor.rowcount)
