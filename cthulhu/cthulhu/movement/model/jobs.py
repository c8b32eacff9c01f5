"""Carries out a Task."""

from __future__ import annotations

import zlib

import msgspec

from calamari_api.resources.capacity import CapacityRow

from .. import messages
from ..messages import Reading, Surveyed, Task
from . import balancing, failures, pinning
from .dumps import CrushDump, Dumps, OsdDf, OsdDump, PgDump
from .evaluating import evaluate, warnings_of, why_no_upmaps
from .layout import Layout
from .ledger import Ledger
from .releasing import release


def layout_of(reading: Reading) -> Layout:
    return Layout(
        Dumps(
            msgspec.json.decode(zlib.decompress(reading.osd_map), type=OsdDump),
            msgspec.json.decode(zlib.decompress(reading.crush), type=CrushDump),
            msgspec.json.decode(zlib.decompress(reading.pgs), type=PgDump),
            msgspec.json.decode(zlib.decompress(reading.usage), type=OsdDf),
        )
    )


def carry_out(task: Task) -> msgspec.Struct:
    """Raises Invalid."""
    layout = layout_of(task.reading)
    ledger = Ledger(layout, task.ledger)
    match task.job:
        case messages.Survey():
            return _survey(layout, ledger, task.reading)
        case messages.Evaluate(goal):
            return evaluate(layout, ledger, goal, task.reading)
        case messages.Remember():
            return pinning.remember(layout)
        case messages.Pin(home):
            return pinning.pin(layout, ledger, home)
        case messages.Release():
            return release(layout, ledger, task.job)


def _survey(layout: Layout, ledger: Ledger, reading: Reading) -> Surveyed:
    plan = balancing.plan(layout, None, ledger.foreign())
    before, after = (layout.usable(plan.steps[index].load) for index in (0, -1))
    domains = failures.analyse(layout, layout.entries, layout.acting)
    capacity = CapacityRow(
        when=reading.when,
        stored_bytes=round(layout.stored),
        usable_bytes=before,
        imbalance_bytes=after - before,
        balancing=plan.curve(),
        **failures.verdict(domains)._asdict(),
        warnings=[*warnings_of(layout), *filter(None, [why_no_upmaps(layout, reading)])],
    )
    return Surveyed(capacity, [msgspec.structs.replace(it, when=reading.when) for it in domains])
