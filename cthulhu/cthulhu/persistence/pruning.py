"""Deletes old rows in batches, so that no other user of the database waits for long."""

from __future__ import annotations

import time
from collections.abc import Callable
from typing import Any

from django.db.models import QuerySet

from . import yielding_sqlite

BATCH_ROWS = 1000
PAUSE_SECONDS = 2 * yielding_sqlite.PAUSE
"""A writer that waits for SQLite's lock tries again within this time."""


def batch_of(rows: QuerySet[Any], size: int | None = None) -> QuerySet[Any]:
    """Return the first of these rows, chosen by their keys."""
    keys = [*rows.values_list("pk", flat=True)[: size or BATCH_ROWS]]
    batch: QuerySet[Any] = rows.model._default_manager.filter(pk__in=keys)
    return batch


def delete_batch(rows: QuerySet[Any], size: int | None = None) -> int:
    """Delete the first of these rows, and return how many rows are gone with them."""
    return batch_of(rows, size).delete()[0]


def repeat(step: Callable[[], int]) -> int:
    """Call `step` until it has no rows left, and return their number. It pauses between calls."""
    total = 0
    while rows := step():
        total += rows
        time.sleep(PAUSE_SECONDS)  # gevent's, once monkey-patched
    return total
