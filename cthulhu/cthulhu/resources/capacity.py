"""Usable and safe capacity."""

from __future__ import annotations

from contextlib import suppress

import msgspec

from calamari_api.resources.capacity import BalanceStep, CapacityRow
from calamari_api.space_left import SpaceLeft
from cthulhu.cluster.space_watch import SpaceWatch
from cthulhu.errors import CalamariError
from cthulhu.manager import Manager
from cthulhu.resource import LastKnown, Query, ServiceResource


class CapacityResource(ServiceResource):
    def list(self, manager: Manager, fsid: str | None, query: Query) -> CapacityRow | LastKnown:
        view = manager.cluster(fsid or "").view
        found, is_stale = manager.surveys.current(view)
        watch, has_answered = view.state(SpaceWatch), False
        if not is_stale:
            with suppress(CalamariError):  # the analysis is of use without it
                watch.read(view)
                has_answered = True
        left = watch.last_known(view, is_stale=not (is_stale or has_answered))
        row = _with_space_left(found.capacity, left)
        return LastKnown(row) if is_stale else row


def _with_space_left(row: CapacityRow, left: SpaceLeft) -> CapacityRow:
    """Return the row with the present usable space. The analysis may be a minute older."""
    row = msgspec.structs.replace(row, space_left=left)
    if not left.stale and left.usable_bytes is not None and row.usable_bytes is not None:
        change, row.usable_bytes = left.usable_bytes - row.usable_bytes, left.usable_bytes
        row.balancing = [
            BalanceStep(it.moved_bytes, it.usable_bytes + change) for it in row.balancing
        ]
    return row


RESOURCE = CapacityResource()
