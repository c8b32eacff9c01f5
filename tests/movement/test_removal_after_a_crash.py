"""A paced removal is handed to the orchestrator once, even if cthulhu dies right after that.

No kill can be timed to hit that moment, so the cluster and the orchestrator are stand-ins.
"""

from __future__ import annotations

import copy
from types import SimpleNamespace

import pytest

from calamari_api.resources.movement import MovementCreate, Stage
from calamari_api.resources.osd_removal import OsdRemovalCreate
from cthulhu.base.clock import now
from cthulhu.cluster.osd_map import Osd, OsdMap
from cthulhu.errors import Conflict
from cthulhu.movement.movement import Movement
from cthulhu.movement.movements import Movements
from cthulhu.movement.record import Record
from cthulhu.rados.holds.keeper import Holds
from cthulhu.work.register import Register


class Crash(BaseException):
    pass


@pytest.mark.parametrize("moment", ["before", "after", "after its end"])
def test_it_is_complete_after_a_crash_around_the_start_of_the_removal(moment):
    view = SimpleNamespace(osd_map=OsdMap(1, osds=[Osd(7, "old")]), announce=lambda _: None)
    cluster = SimpleNamespace(view=view, refresh=lambda _: None)
    stored, removing, crashes = [], [], [Crash()]
    record = Record(
        id="1",
        fsid="1",
        headline="Draining osd.7",
        given=MovementCreate(kind="change", drain=["osd.7"]),
        user="admin",
        started_at=now(),
        stage=Stage.RESTORING,
        ending=(Stage.COMPLETE, "All data has moved"),
        uuids={7: "old"},
        removal=OsdRemovalCreate(osd=7),
    )

    def remove(fsid, removal, caller):
        if removing:
            raise Conflict("osd.7 is already being removed")
        if crashes and moment == "before":
            raise crashes.pop()
        removing.append(removal.osd)
        if crashes:
            raise crashes.pop()

    store = SimpleNamespace(run=lambda *_: stored.append(copy.deepcopy(record)))
    requests = SimpleNamespace(under_way=lambda _: [])
    holds = Holds(store, None, requests, lambda _: cluster, Register(store))
    movements = Movements(
        None, store, None, requests, lambda _: cluster, holds, None, remove, lambda _: removing
    )
    with pytest.raises(Crash):
        Movement(record, movements._dependencies).run()
    if moment == "after its end":
        view.osd_map, removing[:] = OsdMap(2), []
    resumed = stored[-1]
    Movement(resumed, movements._dependencies).run()
    assert (resumed.stage, resumed.status) == (Stage.COMPLETE, "All data has moved")
    assert removing == ([] if moment == "after its end" else [7])
