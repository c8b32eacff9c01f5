"""What is only so while work goes on is no finding."""

from __future__ import annotations

from cthulhu.checkup.facts import Versions, WorkUnderWay

from .generated import cluster

UPGRADING = WorkUnderWay(is_upgrading=True)


def test_a_standby_mds_that_work_has_stopped_is_not_missed(found):
    info = {"a": {"name": "a", "state": "up:active"}}
    alone = cluster() | {"fsmap": {"filesystems": [{"id": 1, "mdsmap": {"info": info}}]}}
    assert [*found(alone, WorkUnderWay(absent_managers=1))] == ["no_standby_mds:fs-1"]
    assert not found(alone, WorkUnderWay(absent_mds=1))


def test_an_upgrade_that_is_running_is_neither_unfinished_nor_mixed(found):
    behind = cluster(require_osd_release="squid")
    halfway = Versions({"osd": {"20.2.5": 1, "19.2.7": 3}})
    assert found(behind, WorkUnderWay())
    assert not found(behind, UPGRADING)
    assert "mixed_versions" in found(behind, halfway, WorkUnderWay())
    assert "mixed_versions" not in found(behind, halfway, UPGRADING)
