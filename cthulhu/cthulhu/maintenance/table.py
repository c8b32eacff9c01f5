"""Table: the stored reservations, or rolling reboots, of all clusters."""

from __future__ import annotations

from collections.abc import Callable
from typing import Generic, TypeVar

import msgspec

from ..errors import NotFound
from ..persistence import maintenance as rows
from ..persistence.store import Store
from .records import Stored

R = TypeVar("R", bound=Stored)


class Table(Generic[R]):
    """`on_save` gets a record that has changed, and what was stored before."""

    def __init__(
        self, store: Store, kind: str, struct: type[R], on_save: Callable[[R, R | None], None]
    ) -> None:
        self._store, self._kind, self._struct, self._on_save = store, kind, struct, on_save
        self.by_id: dict[str, R] = {}
        """Oldest first."""
        self._stored: dict[str, object] = {}

    def restore(self) -> None:
        loaded = [self._decoded(data) for data in self._store.run(rows.load, self._kind)]
        self.by_id = {each.id: each for each in sorted(loaded, key=lambda each: each.created_at)}
        self._stored = {each.id: msgspec.to_builtins(each) for each in loaded}

    def of(self, fsid: str) -> list[R]:
        return [each for each in self.by_id.values() if each.fsid == fsid]

    def open(self, fsid: str) -> list[R]:
        return [each for each in self.of(fsid) if each.ended_at is None]

    def as_stored(self, fsid: str) -> list[R]:
        """Newest first. A caller must not act on a grant that a crash could take back."""
        return [self._decoded(self._stored[each.id]) for each in reversed(self.of(fsid))]

    def get(self, fsid: str, identifier: str) -> R:
        found = self.by_id.get(identifier)
        if found is None or found.fsid != fsid:
            raise NotFound.of(self._kind, identifier)
        return found

    def save(self, record: R) -> None:
        """Returns when it is on disk. Raises Django's DatabaseError."""
        data, before = msgspec.to_builtins(record), self._stored.get(record.id)
        if data != before:
            self._store.run(rows.save, self._kind, record.id, data)
            self.by_id[record.id], self._stored[record.id] = record, data
            self._on_save(record, None if before is None else self._decoded(before))

    def prune(self, fsid: str, kept: int) -> None:
        ended = sorted((each.ended_at, each.id) for each in self.of(fsid) if each.ended_at)
        if old := [identifier for _, identifier in ended[:-kept]]:
            self._store.run(rows.drop, old)
            for identifier in old:
                del self.by_id[identifier], self._stored[identifier]

    def _decoded(self, data: object) -> R:
        return msgspec.convert(data, self._struct)
