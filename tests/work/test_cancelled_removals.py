"""An OSD stays out during its removal, and serves again when the removal is cancelled."""

from __future__ import annotations

import pytest

from cthulhu.work.claims import HeldByWork
from tests.fixtures.orchestrator.model import FSID

pytestmark = pytest.mark.thorough


@pytest.mark.parametrize("change", [{"in": True}, {"reweight": 0.5}])
def test_nobody_else_marks_it_in(site, change):
    site.call("POST", "osd_removal", osd=1)
    site.until(lambda: not site.ceph.osds[1]["in"])
    with pytest.raises(HeldByWork, match=r"'Removal of osd.1' by ada holds the weight of OSD 1"):
        site.call("PATCH", "osd/1", **change)


def test_it_is_started_again_if_the_removal_had_stopped_it(site):
    site.call("POST", "osd_removal", osd=1)
    stop = site.ceph._stop

    def stop_and_pause(*arguments):
        stop(*arguments)
        site.manager.work.pauses.pause(FSID, "ada", "")

    site.ceph._stop = stop_and_pause
    site.until(lambda: 1 not in site.ceph.up_osds())
    site.call("DELETE", "osd_removal/1")
    site.wait(20)
    assert 1 in site.ceph.up_osds()
    assert site.ceph.osds[1]["in"]
