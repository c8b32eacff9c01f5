"""What programs written before Luminous read in the health report."""

from __future__ import annotations

import json
from typing import Any

from cthulhu.cluster.sync_objects import SyncType
from cthulhu.resources.sync_object import RESOURCE
from tests.fixtures.service.maps_only import Maps

DOWN = {
    "severity": "HEALTH_ERR",
    "summary": {"message": "1 osds down", "count": 1},
    "detail": [{"message": "osd.0 (root=default,host=a) is down"}],
}


def report(cluster: Maps, **health: Any) -> dict[str, Any]:
    cluster.receive(SyncType.HEALTH, {"overall_status": health["status"]} | health)
    found: dict[str, Any] = json.loads(RESOURCE.one(cluster.view, "health"))
    return found


def test_checks_are_a_summary_with_severities_and_today_s_form_stays() -> None:
    cluster = Maps()
    cluster.receive(SyncType.QUORUM_STATUS, {"election_epoch": 14})
    told = report(cluster, status="HEALTH_ERR", checks={"OSD_DOWN": DOWN})
    assert told["overall_status"] == "HEALTH_ERR"
    assert told["summary"] == [{"severity": "HEALTH_ERR", "summary": "1 osds down"}]
    assert told["detail"] == ["osd.0 (root=default,host=a) is down"]
    assert told["timechecks"] == {"epoch": cluster.view.version(SyncType.QUORUM_STATUS)}
    assert told["checks"] == {"OSD_DOWN": DOWN}


def test_what_is_muted_is_not_in_the_summary() -> None:
    muted = {"code": "OSD_DOWN", "sticky": False, "summary": "1 osds down", "count": 1}
    told = report(Maps(), status="HEALTH_OK", checks={"OSD_DOWN": DOWN}, mutes=[muted])
    assert (told["summary"], told["detail"], told["timechecks"]) == ([], [], {})
