"""Who waits for SQLite's lock lets the other greenlets of the process go on."""

from __future__ import annotations

import sqlite3
import threading
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from django.db import OperationalError
from django.db.backends.sqlite3.base import DatabaseWrapper

from cthulhu.persistence import yielding_sqlite
from cthulhu.persistence.database import database_settings
from cthulhu.persistence.yielding_sqlite import YieldingConnection


@pytest.fixture
def database(tmp_path: Path, django_db_blocker: Any) -> Iterator[DatabaseWrapper]:
    found = database_settings(f"sqlite:///{tmp_path}/calamari.db")
    found |= {"TIME_ZONE": None, "AUTOCOMMIT": True, "CONN_HEALTH_CHECKS": False}
    made = DatabaseWrapper(found)
    with django_db_blocker.unblock():
        with made.cursor() as cursor:
            cursor.execute("CREATE TABLE word (text TEXT)")
        yield made
        made.close()


@pytest.fixture
def other(database: DatabaseWrapper) -> sqlite3.Connection:
    """Another process that writes."""
    made = sqlite3.connect(database.settings_dict["NAME"], isolation_level=None)
    made.execute("BEGIN IMMEDIATE")
    return made


def test_it_sleeps_until_the_lock_is_free(
    database: DatabaseWrapper, other: sqlite3.Connection, monkeypatch: pytest.MonkeyPatch
) -> None:
    slept: list[float] = []

    def sleep(seconds: float) -> None:
        slept.append(seconds)
        if len(slept) == 3:
            other.execute("COMMIT")

    monkeypatch.setattr(yielding_sqlite.time, "sleep", sleep)
    with database.cursor() as cursor:
        cursor.execute("INSERT INTO word VALUES (%s)", ["here"])
        cursor.executemany("INSERT INTO word VALUES (%s)", iter([["and"], ["there"]]))
        cursor.execute("SELECT count(*) FROM word")
        assert cursor.fetchone() == (3,)
    assert len(slept) == 3


def test_it_gives_up_when_the_lock_is_held_too_long(
    database: DatabaseWrapper, other: sqlite3.Connection, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(yielding_sqlite, "LOCK_TIMEOUT", 0.05)
    with database.cursor() as cursor, pytest.raises(OperationalError, match="locked"):
        cursor.execute("INSERT INTO word VALUES ('here')")
    other.execute("ROLLBACK")


def test_the_first_statement_of_a_connection_waits_too(tmp_path: Path) -> None:
    holder = sqlite3.connect(tmp_path / "db", check_same_thread=False)
    holder.execute("BEGIN EXCLUSIVE")
    threading.Timer(0.1, holder.close).start()
    connection = sqlite3.connect(tmp_path / "db", timeout=0, factory=YieldingConnection)
    assert connection.execute("PRAGMA journal_mode=WAL").fetchone() == ("wal",)
    connection.close()
