"""A suspect keeps its best evidence, and its reasons and its advice agree with each other."""

from __future__ import annotations

import pytest

from calamari_api.resources.difference import DifferenceRow
from cthulhu.incidents import space
from cthulhu.incidents.advice import ADVICE, ON_WEAK_EVIDENCE
from cthulhu.incidents.evidence import Growth
from cthulhu.incidents.signs import LASTING

from .cases import OPENED, case, diagnosed, option, slow

BACKFILL = {"working": [4], "work": {"backfill": [4]}, "pgs": {1: {"active+backfilling": 2}}}
DISK_FULL = {"MON_DISK_CRIT": ["mon ant is very low on available space", "mon.ant has 1% avail"]}
MONITOR_DOWN = {"MON_DOWN": ["1/3 mons down", "mon.ant (rank 0) addr [] is down (out of quorum)"]}
OSD_FULL = {"OSD_FULL": ["1 full osd(s)", "osd.4 is full"]}


def reweighted(*osds):
    rows = (
        DifferenceRow("", "crush_node", "cat", "changed", f"item osd.{osd}", "0", "1")
        for osd in osds
    )
    return [(OPENED - 20, row) for row in rows]


def last_peering(changes):
    """The backfill has ended, operations are still slow, and one PG peers."""
    pgs = {1: {"peering": 1}}
    before = case(pgs=pgs).now
    return case(before, changes, at=200, oldest=1.0, work={"backfill": [4]}, pgs=pgs)


def test_backfill_keeps_its_evidence_when_only_a_peering_pg_is_left_of_it():
    changes = reweighted(6, 7, 8)
    incident = diagnosed(case(changes=changes, latency=slow(4), **BACKFILL))
    conclusion = incident.row(1).conclusion
    assert conclusion.startswith("The leading suspect is backfill")
    # The guess about the option explains what is left as well as the backfill does
    late = last_peering([*changes, option("osd:osd_op_queue", None, "wpq")])
    diagnosed(late, incident=incident, rounds=4)
    assert incident.row(1).conclusion == conclusion


def test_a_weak_suspect_of_a_single_round_is_forgotten():
    incident = diagnosed(last_peering(reweighted(8)), rounds=1)
    assert "crush:osd.8" in [suspect.id for suspect in incident.suspects]
    assert not diagnosed(case(at=220), incident=incident).suspects


def test_weak_evidence_gives_no_advice_to_change_anything():
    suspects = diagnosed(last_peering(reweighted(8))).row(1).suspects
    assert "crush:osd.8" in [suspect.id for suspect in suspects]
    assert {(it.confidence, it.advice) for it in suspects} == {("weak", ON_WEAK_EVIDENCE)}


def test_an_option_that_is_a_reason_is_not_ruled_out():
    changes = [
        option("osd:osd_mclock_profile", None, "high_recovery_ops"),
        option("osd:osd_memory_target", None, "8G"),
    ]
    incident = diagnosed(case(changes=changes, latency=slow(4), **BACKFILL))
    assert "osd_mclock_profile" in str(incident.suspects[0].reasons)
    options = [entry.id for entry in incident.ruled_out if entry.kind == "option"]
    assert options == ["option:osd:osd_memory_target"]


@pytest.mark.parametrize(
    ("osds", "reason"),
    [
        ((6, 7, 8), "All OSDs of cat were changed at once"),
        ((6, 7), "osd.6 and osd.7 were changed at once"),
        ((8,), "The weight of osd.8 was changed from 0 to 1"),
    ],
)
def test_the_origin_of_backfill_is_all_that_one_command_has_changed(osds, reason):
    incident = diagnosed(case(changes=reweighted(*osds), latency=slow(4), **BACKFILL))
    assert reason in str(incident.row(1).suspects[0].reasons)
    assert reason not in str(incident.row(1, ["crush"]))


def test_a_monitor_s_full_disk_opens_an_incident_and_stays_a_reason_when_the_monitor_ends():
    assert LASTING.fullmatch("MON_DISK_CRIT")
    incident = diagnosed(case(checks=DISK_FULL), rounds=1)
    (suspect,) = diagnosed(case(checks=MONITOR_DOWN), incident=incident, rounds=3).suspects
    assert [reason.code for reason in suspect.clues] == ["disk_was_full", "ceph_reports"]
    assert "mon.ant has 1% avail" in suspect.reasons[0]
    assert suspect.advice == ADVICE["monitor_disk"]


@pytest.mark.parametrize(("monitor", "is_named"), [("mon.ant", True), ("mon.bee", False)])
def test_a_disk_that_was_full_before_the_incident_is_a_reason_only_for_its_own_monitor(
    monitor, is_named
):
    earlier = {"MON_DISK_CRIT": ["", f"{monitor} has 1% avail"]}
    (suspect,) = diagnosed(case(checks=MONITOR_DOWN, earlier_checks=earlier)).suspects
    assert ("1% avail" in suspect.reasons[0]) == is_named


def full_osd(size):
    rows = [space.Usage(osd, "ssd", 1.0, 3000, 960) for osd in range(4)]
    fills = space.fills_of([4], [*rows, space.Usage(4, "ssd", 1.0, size, size * 96 // 100)])
    growth = {1: Growth(3 * 2**30, 600, 5 * 2**30), 2: Growth(4096, 60, 2**40)}
    return diagnosed(case(checks=OSD_FULL, fills=fills, growth=growth))


def test_a_full_osd_is_explained_by_its_weight_and_by_the_pool_that_has_grown():
    incident = full_osd(size=1000)
    (suspect,) = incident.suspects
    assert suspect.reasons[1:] == [
        "It is 96% full, and the other OSDs of its class 32%.",
        "It has 100% of the CRUSH weight of its peers, on 33% of their size.",
        "The pool invoices has grown most: by 3.0 GiB in 10 min, to 5.0 GiB.",
    ]
    assert suspect.advice == ADVICE["overweight"]
    assert "invoices" not in str(incident.row(1, ["pool"]))


def test_a_full_osd_comes_before_a_quota_that_has_been_lifted():
    quota = {"POOL_FULL": ["1 pool(s) full", "pool 'invoices' is full (running out of quota)"]}
    incident = diagnosed(case(checks=quota, blocked={"quota": ["invoices"]}), rounds=6)
    diagnosed(case(checks=OSD_FULL, at=100), incident=incident, rounds=1)
    assert [suspect.id for suspect in incident.suspects] == ["osd:4", "pool:invoices"]


def test_a_weight_that_fits_the_size_is_no_reason():
    (suspect,) = full_osd(size=3000).suspects
    assert "weight" not in str(suspect.reasons)
    assert suspect.advice == ADVICE["full"]


def test_a_pool_s_growth_counts_from_its_last_low_to_its_high(monkeypatch, tmp_path):
    series = {"1": [50, 10, 10, 40, 90, 90], "2": [7, 7], "3": [9, 2], "4": []}

    def read_points(root, name, span, now):
        return [(60 * step, value) for step, value in enumerate(series[name.split(".")[-2]])]

    monkeypatch.setattr(space, "read_points", read_points)
    assert space.growth_of(tmp_path, "f", [1, 2, 3, 4], 0) == {1: Growth(80, 120, 90)}
