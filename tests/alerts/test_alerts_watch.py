"""Rules on real whisper files: what begins and ends is an event, and shown meanwhile."""

from __future__ import annotations

import time
from datetime import timedelta
from typing import Any

import msgspec
import pytest
import whisper

from calamari_api.resources.alert_rule import SCOPES
from cthulhu.base.clock import now
from cthulhu.errors import Conflict, Invalid
from cthulhu.monitoring.alerts import mutes, watch
from cthulhu.monitoring.alerts.measures import MEASURE
from tests.fixtures.service.rpc_calls import Service, messages
from tests.fixtures.service.world import FSID, OTHER_FSID, osd_map

pytestmark = pytest.mark.thorough

RULE = {"name": "Full", "scope": "osd", "measure": "fill", "threshold": 0.8, "lasting": 0}
SIZE = 1000.0


@pytest.fixture
def service(calls: Service) -> Service:
    """A cluster of two OSDs."""
    calls.cluster_says("node1", osd_map=osd_map({"node1": [0, 1]}))
    return calls


def measured(service: Service, osd: int, fill: float) -> None:
    """As carbon stores it."""
    folder = service.manager.config.whisper_path / f"ceph/cluster/{FSID}/osd/{osd}/osd"
    folder.mkdir(parents=True, exist_ok=True)
    for name, value in (("stat_bytes_used", fill * SIZE), ("stat_bytes", SIZE)):
        path = folder / f"{name}.wsp"
        path.unlink(missing_ok=True)
        whisper.create(str(path), [(60, 60)])
        whisper.update(str(path), value, time.time())


def create(service: Service, **attributes: Any) -> dict[str, Any]:
    reply = service.write("POST", "alert_rule", **{**RULE, **attributes})
    row: dict[str, Any] = msgspec.json.decode(reply.body)  # type: ignore[arg-type]
    return row


def told(service: Service) -> list[str]:
    service.manager.eventer.flush(5)
    return [message for message in messages(service.get("event")) if "Full" in message]


def test_a_full_osd_is_an_event_an_alert_and_its_end_an_event_again(service: Service) -> None:
    rule = create(service)
    measured(service, 0, 0.5)
    measured(service, 1, 0.83)
    service.manager.alerts.evaluate_all()
    service.manager.alerts.evaluate_all()
    (alert,) = service.get("alert", FSID)
    assert (alert["rule"], alert["object"], alert["value"]) == (rule["id"], "1", 0.83)
    assert service.get(f"alert/{alert['id']}") == service.get("alert")[0] | {
        "age": pytest.approx(0, abs=60)
    }
    began = "Full: OSD ceph.1, space used 83 % (above 80 %)"
    assert told(service) == [began]
    measured(service, 1, 0.7)
    service.manager.alerts.evaluate_all()
    assert service.get("alert") == []
    assert told(service) == ["Resolved: Full: OSD ceph.1, space used 70 %", began]


def test_a_cluster_that_is_removed_during_a_round_does_not_end_it(
    service: Service, monkeypatch: pytest.MonkeyPatch
) -> None:
    service.cluster_says("node2", OTHER_FSID, osd_map=osd_map({"node2": [0]}))
    removed, kept = service.manager.cluster(OTHER_FSID), service.manager.cluster(FSID)
    create(service)
    create(service, name="Unsafe", scope="cluster", measure="days_until_unsafe", condition="below")
    measured(service, 1, 0.9)
    service.manager.forget_cluster(OTHER_FSID)
    monkeypatch.setattr(service.manager.alerts, "_clusters", lambda: [removed, kept])
    service.manager.alerts.evaluate_all()
    assert len(told(service)) == 1


def test_without_a_metrics_store_nothing_fires(service: Service) -> None:
    create(service, condition="below", threshold=1.0)
    service.manager.alerts.evaluate_all()
    assert told(service) == []
    assert service.get("alert") == []


@pytest.mark.parametrize(
    ("scope", "measure", "condition", "threshold"),
    [
        ("osd", "fill", "above", 9.0),
        ("osd", "fill", "above", 1.0),
        ("host", "cpu", "above", 900.0),
        ("osd", "latency", "below", 0.0),
        ("cluster", "free_bytes", "below", -1.0),
    ],
)
def test_a_rule_that_can_never_fire_is_refused(
    service: Service, scope: str, measure: str, condition: str, threshold: float
) -> None:
    refused = {"condition": condition, "threshold": threshold}
    with pytest.raises(Invalid, match="would never fire") as raised:
        create(service, scope=scope, measure=measure, **refused)
    assert (raised.value.code, raised.value.field) == ("invalid", "threshold")
    rule = create(service, scope=scope, measure=measure, condition="above", threshold=0.5)
    with pytest.raises(Invalid, match="would never fire"):
        service.write("PATCH", f"alert_rule/{rule['id']}", **refused)


def test_a_rule_that_is_switched_off_ends_its_alerts(service: Service) -> None:
    rule = create(service)
    measured(service, 1, 0.9)
    service.manager.alerts.evaluate_all()
    service.write("PATCH", f"alert_rule/{rule['id']}", enabled=False)
    service.manager.alerts.evaluate_all()
    assert service.get("alert") == []
    assert told(service)[0] == "Resolved: Full: osd 1 is no longer monitored"


def test_a_muted_alert_is_reported_when_its_mute_is_over_and_it_still_fires(
    service: Service,
) -> None:
    rule = create(service)
    identifier = f"{rule['id']}.{FSID}.1"
    service.write("POST", "alert_mute", id=identifier, ttl=3600, reason="a new disk comes")
    measured(service, 1, 0.9)
    service.manager.alerts.evaluate_all()
    (alert,) = service.get("alert")
    assert alert["muted"]
    assert (alert["mute"]["user"], alert["mute"]["reason"]) == ("admin", "a new disk comes")
    assert service.get("alert_mute") == [alert["mute"]]
    assert told(service) == []

    service.manager.alerts.restore()  # as after a restart
    assert service.get("alert_mute") == [alert["mute"]]
    service.write("DELETE", f"alert_mute/{identifier}")
    assert service.get("alert_mute") == []
    service.manager.alerts.restore()  # nobody has been told yet
    service.manager.alerts.evaluate_all()
    service.manager.alerts.evaluate_all()
    assert told(service) == ["Full: OSD ceph.1, space used 90 % (above 80 %)"]


def test_the_mute_of_a_rule_expires_without_events_for_resolved_alerts(
    service: Service, monkeypatch: pytest.MonkeyPatch
) -> None:
    rule = create(service)
    service.write("POST", "alert_mute", id=str(rule["id"]), ttl=60)
    for osd in (0, 1):
        measured(service, osd, 0.9)
    service.manager.alerts.evaluate_all()
    assert [alert["muted"] for alert in service.get("alert")] == [True, True]
    assert service.get("alert_rule")[-1]["mute"]["object"] is None
    measured(service, 0, 0.5)
    monkeypatch.setattr(mutes, "now", lambda: now() + timedelta(seconds=61))
    monkeypatch.setattr(watch, "now", lambda: now() + timedelta(seconds=61))
    assert not service.get("alert_rule")[-1]["muted"]
    service.manager.alerts.evaluate_all()
    assert told(service) == ["Full: OSD ceph.1, space used 90 % (above 80 %)"]


def test_a_deleted_rule_takes_its_mutes_along(service: Service) -> None:
    rule = create(service)
    service.write("POST", "alert_mute", id=str(rule["id"]))
    service.write("DELETE", f"alert_rule/{rule['id']}")
    service.manager.alerts.restore()
    assert service.get("alert_mute") == []


@pytest.mark.parametrize("identifier", ["99", "{rule}.{fsid}.7", "{rule}.nowhere.1"])
def test_what_there_is_not_cannot_be_muted(service: Service, identifier: str) -> None:
    rule = create(service)
    with pytest.raises(Invalid) as refused:
        service.write("POST", "alert_mute", id=identifier.format(rule=rule["id"], fsid=FSID))
    assert refused.value.field == "id"


def test_rules_that_cannot_be_are_refused(service: Service) -> None:
    with pytest.raises(Invalid, match="Measures of osd: latency") as refused:
        create(service, measure="mood")
    assert refused.value.field == "measure"
    create(service)
    with pytest.raises(Conflict):
        create(service)


def test_the_declared_scopes_are_those_that_have_a_measure() -> None:
    assert sorted(SCOPES) == sorted({scope for scope, _ in MEASURE})
