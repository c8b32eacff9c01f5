"""With `drift: repair`, a change by hand is refused or it stays. A repair takes no risk."""

from __future__ import annotations

from dataclasses import replace

import msgspec
import pytest

from cthulhu.base.clock import now
from cthulhu.errors import Conflict
from tests.fixtures.orchestrator.model import FSID
from tests.fixtures.service.fake_hosts import wait_for
from tests.fixtures.service.lab import HEAD, LAB, MDS, RGW, declare, plan, put

pytestmark = pytest.mark.thorough

ANYWAY = {"accept_risks": ["no_gateway", "no_mds", "last_admin_host"]}
TWO_GATEWAYS = RGW | {"placement": {"hosts": ["n1", "n2"]}}
LABELLED = HEAD | {
    "hosts": ["n1", "n2", {"hostname": "n3", "labels": ["spare"]}],
    "osds": [LAB["osds"][0] | {"placement": {"hosts": ["n1", "n2"]}}],
}


def daemons(there, kind):
    hosts = there.model.hosts.values()
    return sorted(it.name for host in hosts for it in host.daemons.values() if it.type == kind)


def drift(there):
    return " ".join(there.service.get("cluster_spec/lab")["drift"])


def needing_a_person(there):
    return [work.status for work in there.manager.work.of(FSID) if work.state == "needs_person"]


def store_service(there, spec):
    """Bypass the calls, as an earlier release has done."""
    desired = there.manager.orchestrator.desired
    row = desired.service(FSID, "rgw.web").service
    desired.save_service(replace(row, spec=row.spec | spec, changed_at=now()))


@pytest.mark.parametrize(
    ("method", "path", "fsid", "body", "name"),
    [
        ("DELETE", "service/rgw.web", FSID, {}, "service rgw.web"),
        ("PUT", "service/rgw.web", FSID, {"spec": TWO_GATEWAYS}, "service rgw.web"),
        ("DELETE", "host/n3", None, {}, "host n3"),
        ("PATCH", "host/n3", None, {"labels": []}, "host n3"),
    ],
)
def test_what_the_spec_would_undo_is_refused(there, method, path, fsid, body, name):
    declare(there, LABELLED | {"services": [RGW]})
    with pytest.raises(Conflict, match=f"The cluster spec lab declares the {name}"):
        there.service.write(method, path, fsid, **body, **ANYWAY)
    assert (drift(there), daemons(there, "rgw")) == ("", ["rgw.web.n1"])
    assert "spare" in there.manager.hosts.get("n3").labels
    declare(there, LABELLED | {"services": [RGW], "drift": "report"})
    assert there.service.write(method, path, fsid, **body, **ANYWAY).status < 300


def test_an_osd_of_a_host_that_the_spec_drains_cannot_be_kept(there):
    declare(there)
    there.manager.orchestrator.reconciler(FSID).stop()
    put(there, LAB | {"hosts": ["n1", "n2"]}, accept_risks=["redundancy_lost", "never_clean"])
    (removal,) = there.service.get("osd_removal", FSID)
    with pytest.raises(Conflict, match="The cluster spec lab no longer lists n3"):
        there.service.write("DELETE", f"osd_removal/{removal['osd']}", FSID)
    put(there, LAB)
    assert there.service.get("osd_removal", FSID) == []


def test_what_the_spec_leaves_alone_passes(there):
    declare(there, LABELLED)
    there.service.write("PATCH", "host/n3", labels=["spare", "more"])
    there.service.write("POST", "service", FSID, spec=MDS)
    wait_for(lambda: daemons(there, "mds"))
    there.service.write("DELETE", "service/mds.home", FSID, **ANYWAY)


def test_a_change_during_an_outage_stays_until_the_spec_is_applied(there):
    declare(there)
    there.service.cluster_says("n1.demo", FSID, health={"status": "HEALTH_ERR", "checks": {}})
    there.service.write("PUT", "service/rgw.web", FSID, spec=TWO_GATEWAYS)
    wait_for(lambda: len(daemons(there, "rgw")) == 2)
    wait_for(lambda: "It was changed during an outage" in drift(there))
    assert "service rgw.web" in needing_a_person(there)[0]
    declare(there)
    wait_for(lambda: daemons(there, "rgw") == ["rgw.web.n1"])
    assert (drift(there), needing_a_person(there)) == ("", [])


def test_a_repair_that_would_remove_a_gateway_waits_even_if_that_was_once_accepted(there):
    declare(there, LAB | {"services": [TWO_GATEWAYS]})
    declare(there, LAB | {"services": [RGW]})
    there.service.write("PATCH", f"work_pause/{FSID}", paused=True)
    store_service(there, {"placement": TWO_GATEWAYS["placement"]})
    gateway = there.model.hosts["n1"].daemons["rgw.web.n1"]
    there.model.hosts["n2"].daemons["rgw.web.n2"] = msgspec.structs.replace(gateway, id="web.n2")
    there.say(there.model.hosts["n2"])
    there.service.write("PATCH", f"work_pause/{FSID}", paused=False)
    wait_for(lambda: needing_a_person(there))
    (why,) = needing_a_person(there)
    assert why.endswith("accept these risks: clients_disconnected, redundancy_lost")
    assert why in drift(there)
    with pytest.raises(Conflict, match="clients_disconnected, redundancy_lost"):
        put(there, LAB | {"services": [RGW]})
    assert len(daemons(there, "rgw")) == 2
    put(there, LAB | {"services": [RGW]}, accept_risks=["clients_disconnected", "redundancy_lost"])
    wait_for(lambda: daemons(there, "rgw") == ["rgw.web.n1"])
    assert needing_a_person(there) == []


def test_a_repair_without_a_risk_is_made(there):
    declare(there)
    store_service(there, {"unmanaged": True})
    wait_for(lambda: not there.manager.orchestrator.desired.service(FSID, "rgw.web").spec.unmanaged)


def test_a_harmful_option_is_set_again_only_by_a_person(there):
    harmful = "osd", "bluestore_ignore_data_csum"
    there.options[harmful[1]] = {"type": "bool"}
    spec = HEAD | {"config": {"osd": {harmful[1]: True, "osd_max_scrubs": 2}}}
    with pytest.raises(Conflict, match="finding:harmful_option"):
        put(there, spec)
    declare(there, spec)
    controller = there.manager.declared.get("lab")
    wait_for(lambda: str(there.manager.orchestrator.cluster(FSID).annotations).count("seen ") == 2)
    there.model.config |= {harmful: "false", ("osd", "osd_max_scrubs"): "5"}
    controller.config.take(())  # the model has no version of its configuration
    there.manager.orchestrator.wake([FSID])
    wait_for(lambda: there.model.config["osd", "osd_max_scrubs"] == "2" and needing_a_person(there))
    assert there.model.config[harmful] == "false"
    wait_for(lambda: not there.manager.requests.under_way(FSID))
    with pytest.raises(Conflict, match="finding:harmful_option"):
        put(there, spec)
    put(there, spec, plan_id=plan(there, spec)["plan_id"])
    wait_for(lambda: there.model.config[harmful] == "true")


def test_the_only_gateway_is_restarted_when_its_plan_was_accepted(there):
    declare(there)
    other_port = LAB | {"services": [MDS, RGW | {"spec": {"rgw_frontend_port": 8080}}]}
    draft = plan(there, other_port)
    assert {risk["code"] for risk in draft["risks"]} == {"clients_disconnected", "no_gateway"}
    put(there, other_port, plan_id=draft["plan_id"])
    wait_for(lambda: "8080" in str(there.called))
