"""Carries out a Task."""

from __future__ import annotations

import zlib

import msgspec

from calamari_api.resources.capacity import CapacityRow

from ...cluster import replies
from ...errors import StateUnknown
from .. import messages
from ..messages import Reading, Surveyed, Task
from . import balancing, failures, knowledge, pinning
from .arrays import NONE
from .dumps import CrushDump, Dumps, Load, OsdDf, OsdDump, PgDump
from .evaluating import evaluate
from .layout import Layout
from .ledger import Ledger
from .releasing import release
from .remarks import warnings_of, why_no_upmaps
from .short_pgs import locate


def layout_of(reading: Reading) -> Layout:
    return Layout(
        Dumps(
            replies.read(zlib.decompress(reading.osd_map), OsdDump, "osd dump"),
            replies.read(zlib.decompress(reading.crush), CrushDump, "osd crush dump"),
            replies.read(zlib.decompress(reading.pgs), PgDump, "pg dump"),
            replies.read(zlib.decompress(reading.usage), OsdDf, "osd df"),
        )
    )


def carry_out(task: Task) -> msgspec.Struct:
    """Raises Invalid, StateUnknown and BadReply."""
    if isinstance(task.job, messages.Locate):
        return locate(task.job, task.reading)
    layout = layout_of(task.reading)
    # A movement that runs waits for the reports by itself
    judges = isinstance(task.job, messages.Survey | messages.Evaluate)
    if judges and (why := knowledge.why_unreported(layout, task.reading)):
        raise StateUnknown(why)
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
            packed = task.reading.load
            load = msgspec.json.decode(zlib.decompress(packed), type=Load) if packed else None
            return release(layout, ledger, task.job, load)


def _survey(layout: Layout, ledger: Ledger, reading: Reading) -> Surveyed:
    plan = balancing.plan(layout, None, ledger.foreign())
    before, after = (layout.usable(plan.steps[index].load) for index in (0, -1))
    losses = failures.analyse(layout, layout.entries, layout.acting, reading)
    capacity = CapacityRow(
        when=reading.when,
        stored_bytes=round(layout.stored),
        usable_bytes=before if layout.stored else None,
        imbalance_bytes=after - before,
        balancing=plan.curve(),
        host_verdict=losses.host_verdict,
        survives_host=losses.survives_host,
        heals_host=losses.host_verdict.as_flag(),
        safe_bytes=losses.safe_bytes,
        safe_limited_by=losses.safe_limited_by,
        warnings=[
            *warnings_of(layout),
            *plan.remarks(),
            *filter(None, [why_no_upmaps(layout, reading)]),
        ],
    )
    domains = [msgspec.structs.replace(row, when=reading.when) for row in losses.domains]
    return Surveyed(capacity, domains, losses.doubt, _shares(layout))


def _shares(layout: Layout) -> dict[int, tuple[float, int | None]]:
    # The one PG of `.mgr` would otherwise limit a new cluster to the size of one OSD
    if layout.sample_weight < 1 or not layout.stored:
        return {}
    # A pool still counts the replicas that no OSD replaces, which would look like padding
    sizes = layout.by_row(pool.size for pool in layout.pools)
    if ((layout.up != NONE).sum(axis=1) < sizes).any():
        return {}
    # An OSD that recovers a PG serves it before it has the data, which is still to come
    pools = (layout.dumps.pgs.pg_map or layout.dumps.pgs).pool_stats
    has_allocations = any(pool.store_stats.allocated for pool in pools)
    factor = layout.reported_bytes.sum() / layout.bytes.sum() if has_allocations else 1
    now, after = layout.data_of(layout.home), layout.data_of(layout.up) * factor
    used = (layout.overhead + after).round().astype(int).tolist()
    changes = (abs(after - now) > 1).tolist()
    return {
        osd: (data / layout.written, used[osd] if changes[osd] else None)
        for osd, data in enumerate(after.tolist())
        if data > 0
    }
