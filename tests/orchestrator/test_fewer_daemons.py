"""Too few monitors are refused, and so is a drain that cannot finish. The hosts are
scripted, with the OSD map of a recorded cluster."""

from __future__ import annotations

import json
from dataclasses import replace

import msgspec
import pytest

from cthulhu.cluster.osd_map import OsdMap
from cthulhu.errors import Conflict
from cthulhu.orchestrator.interface import OrchestratorError
from cthulhu.orchestrator.specs import PlacementSpec, ServiceSpec
from tests.cephadm.scripted_cephadm import RECORDED
from tests.fixtures.orchestrator.model import FSID
from tests.fixtures.service.complete_maps import completed
from tests.fixtures.service.fake_hosts import FakeHosts, wait_for

pytestmark = pytest.mark.thorough

TWO_LEFT = "Only 2 of 3 monitors would be left"


def monitors(count: int, **more: object) -> dict[str, object]:
    return {"service_type": "mon", "placement": {"count": count, "label": "all"}, **more}


@pytest.fixture
def three(there: FakeHosts) -> FakeHosts:
    there.manager.orchestrator.reconciler(FSID).stop()
    first = there.model.hosts["n1"].daemons["mon.a"]
    for host, name in (("n2", "b"), ("n3", "c")):
        there.model.hosts[host].daemons[f"mon.{name}"] = msgspec.structs.replace(first, id=name)
        there.say(there.model.hosts[host])
    there.send_maps()
    there.service.write("POST", "service", FSID, spec=monitors(3))
    wait_for(lambda: len(there.manager.orchestrator.snapshot(FSID).mons) == 3)
    return there


@pytest.mark.parametrize(
    ("method", "path", "body"),
    [
        ("PUT", "service/mon", {"spec": monitors(2)}),
        ("POST", "service_file", {"text": json.dumps(monitors(2))}),
        ("POST", "host/n3/command/drain", {}),
        ("PATCH", "host/n3", {"labels": []}),
    ],
)
def test_each_way_to_two_monitors_is_refused_until_accepted(three, method, path, body):
    fsid = None if path.startswith("host") else FSID
    with pytest.raises(Conflict, match=f"{TWO_LEFT}.*few_monitors"):
        three.service.write(method, path, fsid, **body)
    assert three.service.get("host/n3")["labels"] == ["all"]
    assert (
        three.service.write(method, path, fsid, **body, accept_risks=["few_monitors"]).status == 200
    )


def test_a_removed_monitor_is_a_risk_unless_its_service_replaces_it(three):
    three.service.write("PUT", "service/mon", FSID, spec=monitors(3, unmanaged=True))
    with pytest.raises(Conflict, match=TWO_LEFT):
        three.service.write("POST", "daemon/mon.c/command/remove", FSID)


def test_ceph_orch_is_refused_too(three):
    with pytest.raises(OrchestratorError, match=f"{TWO_LEFT}.*--accept-risk few_monitors"):
        three.result_of(
            three.orchestrator.apply([ServiceSpec("mon", None, PlacementSpec(count=2))])
        )


@pytest.mark.refuses("osd_removal create")
def test_a_drain_that_cannot_finish_changes_nothing(there, monkeypatch):
    told = json.loads(RECORDED.read_text())["maps"]["osd_map"]
    next(node for node in told["tree"]["nodes"] if node["name"] == "ceph2")["name"] = "n2"
    osd_map = msgspec.convert(completed("osd_map", told), OsdMap, strict=False)
    engine, snapshot = there.manager.orchestrator, there.manager.orchestrator.snapshot
    engine.reconciler(FSID).stop()
    monkeypatch.setattr(engine, "snapshot", lambda fsid: replace(snapshot(fsid), osd_map=osd_map))
    with pytest.raises(Conflict, match=r"osd\.1, osd\.2 could never finish"):
        there.service.write("POST", "host/n2/command/drain")
    with pytest.raises(Conflict, match="could never finish"):
        there.service.write("POST", "osd_removal", FSID, osd=1, others=[2])
    assert (there.service.get("host/n2")["status"], engine.desired.removals(FSID)) == ("ok", [])
    there.service.write("POST", "host/n2/command/drain", accept_risks=["never_clean"])
    assert len(engine.desired.removals(FSID)) == 2
