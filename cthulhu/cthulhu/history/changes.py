"""Each recorded change with its time, for the timeline of an incident."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime, timedelta
from itertools import islice

from calamari_api.resources.difference import DifferenceRow

from ..base.yielding import Yielder
from ..persistence import history as table
from ..persistence.store import Store
from . import differences, states
from .states import CONFIG, OSD_MAP, State

MOST_RECORDS = 200
MOST_ROWS = 500
"""Of one record."""


def since(store: Store, fsid: str, when: datetime) -> Iterator[tuple[datetime, DifferenceRow]]:
    pause = Yielder()
    for kind in (OSD_MAP, CONFIG):
        if not (later := store.run(table.newest, fsid, kind, when, MOST_RECORDS)):
            continue
        state: State = {}
        before = later[0][0].when - timedelta(microseconds=1)
        for record in store.run(table.up_to, fsid, kind, before):
            states.apply(state, states.unpacked(record.data))
            pause()
        for record, is_whole in later:
            stored = states.unpacked(record.data)
            if state:
                change = states.delta(state, stored) if is_whole else stored
                for row in islice(differences.of_delta(state, change), MOST_ROWS):
                    yield record.when, row
            if is_whole:
                state = {}
            states.apply(state, stored)
            pause()
