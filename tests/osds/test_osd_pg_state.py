"""OSDs are told by the states of their placement groups, without a look at the groups themselves."""

from __future__ import annotations

from calamari_api.resources.osd_pg_state import OsdPgStateRow
from cthulhu.cluster.sync_objects import SyncType
from cthulhu.resources.osd_pg_state import RESOURCE
from tests.fixtures.service.maps_only import Maps

CLEAN, DEGRADED = "active+clean", "active+degraded"


def test_each_word_of_the_states_names_the_osds_that_serve_such_groups() -> None:
    maps = Maps()
    by_osd = {"10": {CLEAN: 3, DEGRADED: 1}, "2": {CLEAN: 4}, "3": {DEGRADED: 2}}
    every = {CLEAN: 5, DEGRADED: 3, "unknown": 2}
    maps.receive(SyncType.PG_SUMMARY, {"by_osd": by_osd, "by_pool": {}, "all": every})
    assert RESOURCE.rows(maps.view) == [
        OsdPgStateRow("active", 8, 3, [2, 3, 10]),
        OsdPgStateRow("clean", 5, 2, [2, 10]),
        OsdPgStateRow("degraded", 3, 2, [3, 10]),
        OsdPgStateRow("unknown", 2, 0, []),
    ]
