"""Table: the stored records of one kind, of all clusters."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Generic, TypeVar

import msgspec

from ..errors import NotFound
from ..persistence import work as rows
from ..persistence.store import Store


class Stored(msgspec.Struct, kw_only=True):
    """The base of all records. Times are epoch seconds."""

    id: str
    fsid: str
    created_at: float
    ended_at: float | None = None


R = TypeVar("R", bound=Stored)


class Table(Generic[R]):
    """Keeps records in memory and on disk. `on_save` gets a changed record and its former state."""

    def __init__(
        self, store: Store, kind: str, struct: type[R], on_save: Callable[[R, R | None], None]
    ) -> None:
        self._store = store
        self._kind = kind
        self._struct = struct
        self._on_save = on_save
        self.by_id: dict[str, R] = {}
        """Oldest first."""
        self._stored: dict[str, object] = {}

    def load(self) -> None:
        records = [self._decoded(data) for data in self._store.run(rows.load, self._kind)]
        records.sort(key=lambda record: record.created_at)
        self.by_id = {record.id: record for record in records}
        self._stored = {record.id: msgspec.to_builtins(record) for record in records}

    def fsids(self) -> set[str]:
        """Return the clusters that have a record which has not ended."""
        return {record.fsid for record in self.by_id.values() if record.ended_at is None}

    def of(self, fsid: str) -> list[R]:
        return [record for record in self.by_id.values() if record.fsid == fsid]

    def open(self, fsid: str) -> list[R]:
        return [record for record in self.of(fsid) if record.ended_at is None]

    def as_stored(self, fsid: str) -> list[R]:
        """Return what is on disk, newest first. Nobody may act on a grant that a crash takes back."""
        return self.stored_states(self.of(fsid)[::-1])

    def stored_states(self, records: Sequence[R]) -> list[R]:
        """Return these records as they are on disk, without those that are not there yet."""
        stored = (self._stored.get(record.id) for record in records)
        return [self._decoded(data) for data in stored if data is not None]

    def get(self, fsid: str, identifier: str) -> R:
        found = self.by_id.get(identifier)
        if found is None or found.fsid != fsid:
            raise NotFound.of(self._kind, identifier)
        return found

    def save(self, record: R) -> None:
        """Write the record to disk if it has changed. Raises Django's DatabaseError."""
        data = msgspec.to_builtins(record)
        before = self._stored.get(record.id)
        if data == before:
            return
        self._store.run(rows.save, self._kind, record.id, data)
        self.by_id[record.id] = record
        self._stored[record.id] = data
        self._on_save(record, None if before is None else self._decoded(before))

    def drop(self, records: Sequence[R]) -> None:
        if records:
            self._store.run(rows.drop, [record.id for record in records])
        for record in records:
            self.by_id.pop(record.id, None)
            self._stored.pop(record.id, None)

    def prune(self, fsid: str, kept: int) -> None:
        """Drop the records that have ended, except for the last ones."""
        ended = [record for record in self.of(fsid) if record.ended_at]
        ended.sort(key=lambda record: record.ended_at or 0.0)
        self.drop(ended[:-kept])

    def _decoded(self, data: object) -> R:
        return msgspec.convert(data, self._struct)
