"""The rule that refuses a repair of PGs if it could overwrite the good replica."""

from __future__ import annotations

from collections.abc import Iterator

from gevent.pool import Pool

from calamari_api.risks import CANNOT_CHECK, DATA_LOST, Risk

from ..availability.change import Change
from ..cluster.placement_groups import GroupList
from ..cluster.view import ClusterView
from ..errors import CalamariError
from .damage import repair_verdict
from .damaged_objects import AT_ONCE, MOST_PGS, inconsistent_objects
from .evidence import InconsistentPg


def risks_of(change: Change) -> Iterator[Risk]:
    """Yield a risk for each inconsistent PG whose repair is not known to be safe."""
    view = change.view
    pgs = [view.placement_groups.one(it["pgid"])[0] for it in change.arguments_of("pg repair")]
    pgids = [pg.pgid for pg in pgs if "inconsistent" in pg.state]
    for given in change.arguments_of("osd repair"):
        pgids += _inconsistent_on(view, int(given["who"]))
    if len(pgids) > MOST_PGS:
        detail = f"{len(pgids)} PGs are inconsistent, too many to examine. Repair them one by one"
        yield Risk.of(CANNOT_CHECK, detail, ["repair"])
    else:
        yield from filter(None, Pool(AT_ONCE).map(lambda pgid: _risk_of(view, pgid), pgids))


def _inconsistent_on(view: ClusterView, primary: int) -> list[str]:
    """Return the inconsistent PGs that a repair of this OSD covers."""
    states = view.pg_summary.by_pool
    pools = [
        pool
        for pool in view.osd_map.pools
        if any("inconsistent" in state for state in states.get(str(pool.id), {}))
    ]
    pgs = GroupList(view.placement_groups, pools, lambda pg, _: pg.pgid)
    return pgs.filtered(lambda pg: pg.acting_primary == primary and "inconsistent" in pg.state)


def _risk_of(view: ClusterView, pgid: str) -> Risk | None:
    try:
        listing = inconsistent_objects(view, pgid)
    except CalamariError as error:
        listing = InconsistentPg(0, [], error.detail)
    is_safe, why = repair_verdict(view.osd_map, pgid, listing)
    code = CANNOT_CHECK if is_safe is None else DATA_LOST
    return None if is_safe else Risk.of(code, f"PG {pgid}: {why}", [f"pg {pgid}"])
