"""The server refuses a spec until the risks of its plan are accepted."""

from __future__ import annotations

import pytest

from cthulhu.errors import Conflict, Invalid
from tests.fixtures.service.lab import (
    ALL_DISKS,
    HEAD,
    LAB,
    MDS,
    RGW,
    declare,
    plan,
    post,
    put,
    versions,
)

pytestmark = pytest.mark.thorough


def risks(draft):
    return {step["headline"]: step["risks"] for step in draft["plan"] if step["risks"]}


@pytest.mark.refuses("cluster_spec replace")
def test_a_spec_is_refused_until_each_of_its_risks_is_accepted(there):
    declare(there)
    without_services, called = LAB | {"services": []}, len(there.called)
    for accepted, left in (
        ([], "no_mds, no_gateway"),
        (["no_mds"], "no_gateway"),
        (["no_gateway", "no_mds:mds.home on n1"], "no_mds"),
    ):
        with pytest.raises(Conflict, match=f"add to accept_risks: {left}$"):
            put(there, without_services, accept_risks=accepted)
    assert (versions(there), len(there.called)) == ({"lab": 1}, called)
    shown = [entry for risk in plan(there, without_services)["risks"] for entry in risk["accept"]]
    assert put(there, without_services, accept_risks=shown) == 200


def test_steps_that_were_accepted_and_are_still_to_come_need_no_second_acceptance(there):
    declare(there)
    there.manager.orchestrator.reconciler(LAB["fsid"]).stop()
    assert put(there, ALL_DISKS, accept_risks=["formats_disks"]) == 200
    assert put(there, ALL_DISKS) == 304
    assert put(there, ALL_DISKS | {"mgr": {"count": 2}}) == 200


@pytest.mark.parametrize(
    ("more", "words"),
    [
        ({"config": {"global": {"osd_pool_default_size": 9}}}, "their 9 replicas needs a host"),
        ({"storage": {"pools": [{"name": "vms", "size": 9}]}}, "pool vms could never be clean"),
        ({"hosts": ["n1", "n2"], "storage": {"pools": [{"name": "vms"}]}}, "3 replicas need"),
        ({"storage": {"pools": [{"name": "vms", "size": 3}]}}, ""),
    ],
)
def test_a_new_cluster_needs_a_host_for_each_replica(there, more, words):
    new = {key: value for key, value in LAB.items() if key != "fsid"} | more
    found = [risk for risk in plan(there, new, "new")["risks"] if risk["code"] == "never_clean"]
    assert [words in risk["detail"] for risk in found] == [True] * bool(words)


def test_a_harmful_option_has_the_same_risk_in_a_new_cluster_as_in_one_that_runs(there):
    config = {"config": {"osd": {"bluestore_ignore_data_csum": True}}}
    there.options["bluestore_ignore_data_csum"] = {"type": "bool"}
    for name, head in (("lab", HEAD), ("new", {"hosts": HEAD["hosts"]})):
        with pytest.raises(Conflict, match=r"finding:harmful_option$"):
            put(there, head | config, name)
    assert versions(there) == {}


def test_a_new_spec_does_not_replace_one_of_its_name(there):
    declare(there)
    for command in (put, lambda *given, **more: post(there, "plan", document=HEAD, **more)):
        with pytest.raises(Conflict, match="The cluster spec lab exists already"):
            command(there, HEAD, version=0)


def test_a_name_without_a_value_is_refused(there):
    with pytest.raises(Invalid, match="This key has no value") as refusal:
        plan(there, "name: null\nhosts: [n1]", "null")
    assert refusal.value.field == "name"


def test_a_spec_cut_off_after_hosts_interrupts_each_service_that_it_removes(there):
    declare(there)
    draft = plan(there, HEAD)
    assert risks(draft) == {
        f"Remove {daemon} from {daemon[-2:]}": ["no_mds" if "mds" in daemon else "no_gateway"]
        for daemon in ("mds.home.n1", "mds.home.n2", "rgw.web.n1")
    }
    assert draft["removes"] == ["service mds.home", "service osd.all", "service rgw.web"]


def test_a_typo_in_the_name_creates_a_second_cluster_and_formats_the_spare_disks(there):
    declare(there)
    draft = plan(there, {key: it for key, it in ALL_DISKS.items() if key != "fsid"}, "lba")
    assert risks(draft) == {
        f"Bootstrap the cluster on {draft['plan'][0]['host']}": ["second_cluster"],
        **{f"Create an OSD on n{n}:/dev/sdc": ["formats_disks"] for n in (1, 2, 3)},
    }
    assert "The cluster lab is already on n1, n2, n3" in draft["plan"][0]["effect"]


def test_each_kind_of_change_has_its_risks(there):
    declare(there)
    fewer = {**MDS, "placement": {"hosts": ["n1"]}}
    for change, expected in (
        ({"mgr": {"count": 2}, "config": {"osd": {"osd_max_scrubs": 2}}}, {}),
        (
            {"services": [fewer, RGW]},
            {"Remove mds.home.n2 from n2": ["redundancy_lost"]},
        ),
        (
            {"services": [MDS, {**RGW, "spec": {"rgw_frontend_port": 8080}}]},
            {"Restart rgw.web.n1 with its new options": ["clients_disconnected"]},
        ),
        ({"mgr": {"placement": {"hosts": ["n2"]}}}, {}),
    ):
        assert risks(plan(there, LAB | change)) == expected
    draft = plan(there, LAB | {"hosts": ["n1", "n2"]})
    assert list(risks(draft).values()) == [["redundancy_lost"]]
    assert draft["removes"] == ["host n3"]


def test_two_drive_groups_that_match_the_same_disks_are_planned_as_they_take_them(there):
    groups = [{"service_id": name, "data_devices": {"all": True, "limit": 1}} for name in "ab"]
    steps = [step for step in plan(there, HEAD | {"osds": groups})["plan"] if step["disks"]]
    declare(there, HEAD | {"osds": groups})
    made = [(host, it["data"], it["service"]) for host, _, it in there.called if "data" in it]
    assert sorted((it["host"], *it["disks"], it["service"]) for it in steps) == sorted(made)


def test_the_disks_of_a_host_in_maintenance_are_mentioned(there):
    declare(there)
    there.manager.orchestrator.reconciler(LAB["fsid"]).stop()
    there.manager.hosts.peek("n3").maintenance = True
    (note,) = plan(there, ALL_DISKS)["notes"]
    assert "Empty disks that match on n3 are not in this plan" in note
    assert put(there, ALL_DISKS, accept_risks=["formats_disks"]) == 200
