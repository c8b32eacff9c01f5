"""A plan marks the steps that a person should confirm, and says what it leaves out."""

from __future__ import annotations

import pytest

from tests.fixtures.service.lab import ALL_DISKS, HEAD, LAB, MDS, RGW, declare, plan, put

pytestmark = pytest.mark.thorough


def risks(draft):
    return {step["headline"]: step["risks"] for step in draft["plan"] if step["risks"]}


def test_a_spec_cut_off_after_hosts_interrupts_each_service_that_it_removes(there):
    declare(there)
    draft = plan(there, HEAD)
    assert risks(draft) == {
        f"Remove {daemon} from {daemon[-2:]}": ["interrupts_service"]
        for daemon in ("mds.home.n1", "mds.home.n2", "rgw.web.n1")
    }
    assert draft["removes"] == ["service mds.home", "service osd.all", "service rgw.web"]


def test_a_typo_in_the_name_creates_a_second_cluster_and_formats_the_spare_disks(there):
    declare(there)
    draft = plan(there, {key: it for key, it in ALL_DISKS.items() if key != "fsid"}, "lba")
    assert risks(draft) == {
        f"Bootstrap the cluster on {draft['plan'][0]['host']}": ["second_cluster"],
        **{f"Create an OSD on n{n}:/dev/sdc": ["formats_disk"] for n in (1, 2, 3)},
    }
    assert "The cluster lab is already on n1, n2, n3" in draft["plan"][0]["effect"]


def test_each_kind_of_change_has_its_risks(there):
    declare(there)
    fewer = {**MDS, "placement": {"hosts": ["n1"]}}
    for change, expected in (
        ({"mgr": {"count": 2}, "config": {"osd": {"osd_max_scrubs": 2}}}, {}),
        (
            {"services": [fewer, RGW]},
            {"Remove mds.home.n2 from n2": ["interrupts_service", "reduces_redundancy"]},
        ),
        (
            {"services": [MDS, {**RGW, "spec": {"rgw_frontend_port": 8080}}]},
            {"Restart rgw.web.n1 with its new options": ["interrupts_service"]},
        ),
        ({"mgr": {"placement": {"hosts": ["n2"]}}}, {}),
    ):
        assert risks(plan(there, LAB | change)) == expected
    draft = plan(there, LAB | {"hosts": ["n1", "n2"]})
    assert list(risks(draft).values()) == [["reduces_redundancy"]]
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
    assert put(there, ALL_DISKS) == 200
