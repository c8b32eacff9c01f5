"""Stored counts of the rows of large tables, because each page of a list says how many there are.

Both databases read every row to count it. `RowCountRecord` has the counts up to some id, so that a
page only needs to count the rows after it. Without such records it counts all, with the same result.
"""

from __future__ import annotations

import zlib
from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from typing import Any

from django.db import connection, transaction
from django.db.models import Count, Max, Model, Q, QuerySet, Sum

from . import pruning
from .models import RowCountRecord

BATCH_ROWS = 20_000


@dataclass(frozen=True)
class RowCounts:
    """The counts of one table, for each combination of values in `columns`.

    The table's ids must grow, a counted row must keep these values, and only `delete_batch` may
    delete one.
    """

    model: type[Model]
    columns: tuple[str, ...]

    def count(self, condition: Q) -> int:
        """Return the number of rows that meet the condition."""
        rows = self.model._default_manager
        if condition.referenced_base_fields <= set(self.columns):
            # One statement, so that both values are of the same moment
            stored = self._records.aggregate(
                last_id=Max("last_id"), rows=Sum("rows", filter=condition or None, default=0)
            )
            if stored["last_id"] is not None:
                # In WHERE, the condition would make SQLite prefer its index to that of the ids
                later = rows.filter(pk__gt=stored["last_id"])
                recent = later.aggregate(rows=Count("pk", filter=condition or None))
                return int(stored["rows"] + recent["rows"])
        return rows.filter(condition).count()

    def add_batch(self, up_to_id: int) -> int:
        """Count the next rows that are not counted yet, and return their number."""
        with self._locked():
            last_id = self._last_id()
            later = self.model._default_manager.filter(pk__gt=last_id, pk__lte=up_to_id)
            ids = [*later.order_by("pk").values_list("pk", flat=True)[:BATCH_ROWS]]
            if ids:
                added = self._grouped(later.filter(pk__lte=ids[-1]))
                self._replace(self._stored() + added, ids[-1])
            return len(ids)

    def delete_batch(self, rows: QuerySet[Any], size: int | None = None) -> int:
        """Delete the first of these rows, and return their number."""
        if not rows.exists():  # this can take long, so it is done without the lock
            return 0
        with self._locked():
            batch, last_id = pruning.batch_of(rows, size), self._last_id()
            if removed := self._grouped(batch.filter(pk__lte=last_id)):
                self._replace(self._stored() - removed, last_id)
            return batch.delete()[0]

    def reset(self) -> None:
        """Drop the stored counts, because a counted row has changed."""
        with self._locked():
            self._records.delete()

    @property
    def _records(self) -> QuerySet[RowCountRecord]:
        return RowCountRecord.objects.filter(table=self.model._meta.db_table)

    @contextmanager
    def _locked(self) -> Iterator[None]:
        """Begin a transaction that excludes other web workers. Each one of SQLite does."""
        with transaction.atomic():
            if connection.vendor == "postgresql":
                key = zlib.crc32(self.model._meta.db_table.encode())
                with connection.cursor() as cursor:
                    cursor.execute("SELECT pg_advisory_xact_lock(%s)", [key])
            yield

    def _last_id(self) -> int:
        return int(self._records.aggregate(last_id=Max("last_id", default=0))["last_id"])

    def _stored(self) -> Counter[tuple[Any, ...]]:
        records = self._records.values_list(*self.columns, "rows")
        return Counter({record[:-1]: record[-1] for record in records})

    def _grouped(self, rows: QuerySet[Any]) -> Counter[tuple[Any, ...]]:
        """Count in Python: to group, SQLite would read a whole index of these columns."""
        return Counter(rows.values_list(*self.columns))

    def _replace(self, counts: Counter[tuple[Any, ...]], last_id: int) -> None:
        self._records.delete()
        RowCountRecord.objects.bulk_create(
            RowCountRecord(
                table=self.model._meta.db_table,
                last_id=last_id,
                rows=rows,
                **dict(zip(self.columns, values, strict=True)),
            )
            for values, rows in counts.items()
        )
