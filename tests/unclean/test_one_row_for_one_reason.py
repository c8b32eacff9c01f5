"""Each reason is one row, which says whether waiting helps. `test_generated_cases` has Ceph judge that."""

from __future__ import annotations

import dataclasses
import time
from datetime import timedelta

import pytest
from msgspec.structs import replace

from cthulhu.events.event import Severity
from cthulhu.monitoring.notifications.problem import Problem
from cthulhu.movement import calculator
from cthulhu.movement.model.jobs import carry_out
from cthulhu.problems import unclean_facts
from cthulhu.problems.tracker import Tracker
from cthulhu.problems.unclean import continue_reason
from cthulhu.unclean import held
from cthulhu.unclean.time_left import Progress
from cthulhu.work import pg_waits
from cthulhu.work.claims import Claims
from tests.checkup.generated import BY_HOST, pool
from tests.fleet import reports

from .made_up import MadeUp, placements, report_of, row, rows_after

FOUR_HOSTS = ((2, 2, 2, 2),)
OUT = {"in": 0, "weight": 0.0}


@pytest.fixture(autouse=True)
def crush_in_this_process(monkeypatch):
    monkeypatch.setattr(calculator, "run", lambda task, _: carry_out(task))


@pytest.fixture
def after(tmp_path):
    """Return a cluster right after a change of its report."""

    def changed(change, **layout):
        report = report_of(**layout)
        before = placements(report)
        change(report)
        rows = rows_after(before, report)
        if any("degraded" in pg["state"] for pg in rows):
            reports.raise_check(report, "PG_DEGRADED", "Degraded data redundancy")
        return MadeUp(report, rows, tmp_path)

    return changed


def mark_out(report, *osds):
    for osd in osds:
        report["osdmap"]["osds"][osd] |= OUT


def stop(report, *osds, flags=""):
    reports.stop_osds(report, osds)
    report["osdmap"]["osd_xinfo"] = []
    report["osdmap"]["flags"] = flags


def test_a_host_that_is_out_is_named_although_the_health_is_ok(after) -> None:
    (found,) = after(lambda report: mark_out(report, 4, 5)).first_screen()
    assert found.title == (
        "16 PGs of the pool data stay remapped, because the rule r0 needs 3 hosts for 3 replicas,"
        " and finds only 2: osd.4, osd.5 on host2 are marked out"
    )
    assert (found.urgency, found.ends_by_itself) == ("warning", False)
    assert found.fix.body == [{"id": 4, "in": True}, {"id": 5, "in": True}]


def test_a_reason_that_lasts_becomes_one_open_problem(after) -> None:
    cluster = after(lambda report: mark_out(report, 4, 5))
    for later in range(0, 40, 5):
        cluster.first_screen(later)
    (problem,) = cluster.tracker.open()
    assert problem.details_with_step == ["Waiting does not help. Mark osd.4, osd.5 in."]


def test_pgs_whose_rule_finds_no_osd_have_a_reason_although_they_look_clean(tmp_path) -> None:
    report = report_of()
    rows = rows_after(placements(report), report)
    mark_out(report, *range(6))
    (found,) = MadeUp(report, rows, tmp_path).first_screen()
    assert (found.topic, found.unclean[0].pgs) == ("blocked_io", {"data": 16})


def test_two_rules_that_lack_the_same_host_are_one_row(after) -> None:
    pools = [pool("first", pg_num=8), pool("second", rule=1, pg_num=8)]
    cluster = after(lambda report: mark_out(report, 4, 5), pools=pools, rules=[BY_HOST] * 2)
    (found,) = cluster.first_screen()
    assert [each.pgs for each in found.unclean] == [{"first": 8}, {"second": 8}]


def test_a_rule_that_lacks_the_same_host_later_joins_that_row() -> None:
    common = {"name": "pgs/rule", "topic": "service", "severity": Severity.WARNING, "title": "PGs"}
    first, later = (
        Problem(subjects=frozenset([f"pgs rule {rule}"]), step="Mark node3 in.", **common)
        for rule in (0, 1)
    )
    tracker = Tracker()
    tracker.update([first], now=1000)
    tracker.update([later, first], now=1005)
    assert len(tracker.current()) == 1


@pytest.mark.parametrize(
    ("down", "kinds"), [((0,), {"osd_down"}), ((0, 2), {"osd_down", "unknown"})]
)
def test_the_stale_pgs_of_a_failed_primary_have_a_reason_if_they_keep_min_size(
    tmp_path, down, kinds
) -> None:
    report = report_of(FOUR_HOSTS, [pool(pg_num=128)])
    rows = [
        row(pgid, "stale+active+clean" if osds[0] in down else "active+clean", osds, osds)
        for pgid, osds in placements(report).items()
    ]
    stop(report, *down)
    assert {it.cause.kind for it in MadeUp(report, rows, tmp_path).reasons()} == kinds


def test_a_slow_reading_is_renewed_early_when_pgs_have_a_new_kind_of_state(tmp_path, monkeypatch):
    monkeypatch.setattr(unclean_facts, "MANY_PGS", 1)
    report = report_of(FOUR_HOSTS)
    before = placements(report)
    stop(report, 0)
    rows = rows_after(before, report)
    cluster = MadeUp(report, [{**pg, "state": "peering"} for pg in rows], tmp_path)
    assert [it.cause.kind for it in cluster.reasons() if it.degraded] == []
    readings = cluster.view.placement_groups._cache._entries
    slow = {key: dataclasses.replace(it, cost=3, when=it.when - 10) for key, it in readings.items()}
    cluster.show(rows)
    readings.update(slow)
    assert [it.cause.kind for it in cluster.reasons() if it.degraded] == ["osd_down"]


def test_pgs_that_merely_move_are_no_trouble(after) -> None:
    (found,) = after(lambda report: mark_out(report, 0)).first_screen()
    assert (found.urgency, found.ends_by_itself, found.step) == ("info", True, None)


def test_a_flag_and_the_pgs_that_it_holds_are_one_row(after) -> None:
    def change(report):
        mark_out(report, 0)
        report["osdmap"]["flags"] = "norebalance"
        reports.raise_check(report, "OSDMAP_FLAGS", "norebalance flag(s) set")

    (found,) = after(change).first_screen()
    assert "the flag norebalance holds" in found.title
    assert (found.fix.method, found.fix.path) == ("DELETE", "flag/norebalance")


def test_a_full_target_and_the_pgs_that_wait_for_it_are_one_row(after) -> None:
    def change(report):
        mark_out(report, 0)
        report["osdmap"]["osds"][1]["state"] = ["exists", "up", "backfillfull"]
        reports.raise_check(report, "OSD_BACKFILLFULL", "1 backfillfull", "osd.1 is backfill full")
        reports.raise_check(report, "POOL_BACKFILLFULL", "1 pool", "pool 'data' is backfillfull")
        reports.raise_check(report, "PG_BACKFILL_FULL", "Low space hindering backfill")

    (found,) = after(change).first_screen()
    assert "osd.1 on host0 has no room" in found.title
    assert (found.ends_by_itself, found.fix.summary) == (False, "Mark osd.0 in")


@pytest.mark.parametrize(
    ("racks", "down", "flags", "ends_by_itself", "words"),
    [
        (FOUR_HOSTS, [0], "", True, "Ceph marks it out in about 10 min"),
        (FOUR_HOSTS, [0], "noout", False, "does not mark it out: the flag noout"),
        (FOUR_HOSTS, [0], "nobackfill", None, "the flag nobackfill may then hold"),
        (((2, 2, 2),), [0, 1], "", False, "CRUSH finds no other OSD"),
        (((2,), (2, 2, 2, 2)), [0, 1], "", False, "all of rack0 is down"),
    ],
)
def test_the_row_of_an_outage_says_whether_ceph_will_recover(
    after, racks, down, flags, ends_by_itself, words
) -> None:
    (found,) = after(lambda report: stop(report, *down, flags=flags), racks=racks).first_screen()
    assert found.topic == "outage"
    assert found.ends_by_itself is ends_by_itself
    assert words in found.details[0]


def test_an_osd_that_is_long_overdue_is_not_promised_to_be_marked_out(after) -> None:
    cluster = after(lambda it: reports.stop_osds(it, [0], timedelta(days=1)), racks=FOUR_HOSTS)
    (reason,) = cluster.reasons()
    assert reason.cause.ends_by_itself is None


def test_blocked_io_is_blamed_on_the_osd_that_has_failed_last(tmp_path) -> None:
    report = report_of(racks=FOUR_HOSTS)
    before = placements(report)
    dead, failing, _ = before["1.0"]
    report["osdmap"]["osds"][dead]["state"] = ["exists", "noout"]
    stop(report, dead)
    reports.raise_check(report, "PG_DEGRADED", "Degraded data redundancy")
    cluster = MadeUp(report, rows_after(before, report), tmp_path)
    for later in range(0, 100, 5):
        cluster.first_screen(later)

    stop(report, dead, failing)
    report["osdmap"]["epoch"] += 1
    rows = rows_after(before, report)
    for pg in rows:
        if len(pg["acting"]) == 1:
            pg["state"] = "undersized+degraded+peered"
    reports.raise_check(report, "PG_AVAILABILITY", "Reduced data availability")
    cluster.take_maps_of(MadeUp(report, rows, tmp_path))
    cluster.show(rows)
    cluster.cluster.client_io.update(stale=False, has_lasted=True)
    for later in range(100, 300, 5):
        titles = [it.title.partition(" on ")[0] for it in cluster.first_screen(later)]
        assert f"I/O is blocked: osd.{failing}" in titles
        assert f"Redundancy is reduced: osd.{dead}" in titles


def test_a_split_waits_for_degraded_pgs_that_cannot_recover(after) -> None:
    splitting = pool(pg_num=16, pg_placement_num=9, pg_placement_num_target=16)
    cluster = after(lambda it: stop(it, 0, flags="noout"), racks=FOUR_HOSTS, pools=[splitting])
    _, split = cluster.first_screen()
    assert split.title == "The pool data splits its PGs: pgp_num is 9 of 16"
    assert (split.urgency, split.ends_by_itself) == ("info", False)


def test_a_split_that_cannot_go_on_is_an_obstacle_to_releasing_pgs_but_not_to_pinning(after):
    splitting = pool(pg_num=16, pg_placement_num=9, pg_placement_num_target=16)
    too_big = pool(pool=2, pool_name="big", size=5)
    cluster = after(lambda it: mark_out(it, 0), racks=FOUR_HOSTS, pools=[splitting, too_big])
    cluster.reasons()

    def prospect(select):
        return pg_waits.prospect_of(select(cluster.view), cluster.view.osd_map, Claims([]))

    assert not prospect(pg_waits.reasons_against_pinning).needs_person
    release = prospect(pg_waits.reasons_against_release)
    assert release.needs_person
    assert "splits its PGs: pgp_num is 9 of 16. It waits for PGs that" in release.status("")


def test_lost_pgs_block_clients_also_for_a_new_manager(tmp_path) -> None:
    report = report_of()
    rows = rows_after(placements(report), report)
    cluster = MadeUp(
        report, [row("1.0", "stale+active+clean", [8, 9], [8, 9]), *rows[1:]], tmp_path
    )
    cluster.reasons()
    cluster.show([row("1.0", "unknown", [], []), *rows[1:]])
    (found,) = cluster.first_screen()
    assert found.topic == "blocked_io"
    assert "all their replicas were on OSDs that have been removed" in found.title
    assert found.fix is None


def test_an_unknown_pg_is_not_called_lost_before_that_has_lasted(tmp_path, monkeypatch) -> None:
    report = report_of()
    rows = rows_after(placements(report), report)
    cluster = MadeUp(report, [row("1.0", "unknown", [], []), *rows[1:]], tmp_path)
    assert [(it.urgency, it.ends_by_itself) for it in cluster.first_screen()] == [("info", None)]
    monkeypatch.setattr(unclean_facts, "LASTING_SECONDS", 0)
    assert [it.unclean[0].reason for it in cluster.first_screen()] == ["copies_gone"]


def test_reasons_that_a_newer_map_may_contradict_are_soon_not_known(after, monkeypatch) -> None:
    cluster = after(lambda report: stop(report, 0), racks=FOUR_HOSTS)
    older = replace(cluster.view.osd_map, epoch=0)
    held.hold_reasons(cluster.view, cluster.reasons(), older)
    assert held.reasons_of(cluster.view) is not None
    monkeypatch.setattr(held, "BEHIND_SECONDS", -1)
    assert held.reasons_of(cluster.view) is None


def test_blocked_pgs_stay_one_problem_while_their_reason_comes_and_goes(tmp_path) -> None:
    report = report_of(pools=[pool(size=6, min_size=5, k=4, pg_num=4)])
    pgs = placements(report).items()
    rows = [row(pgid, "creating+incomplete", osds, osds) for pgid, osds in pgs]
    cluster = MadeUp(report, rows, tmp_path)
    derive = cluster.reasons
    for later in range(0, 300, 5):
        is_known = later % 100 >= 50
        cluster.reasons = derive if is_known else lambda: held.hold_reasons(cluster.view, None)
        (found,) = cluster.first_screen(later)
        assert bool(found.unclean) is is_known
        assert [problem.name for problem in cluster.tracker.current()] == ["service"]


def test_a_problem_does_not_end_because_the_manager_is_lost(after) -> None:
    cluster = after(lambda report: mark_out(report, 4, 5))
    for later in range(0, 40, 5):
        cluster.first_screen(later)
    cluster.view.manager_contact.lost = True
    for later in range(40, 600, 5):
        cluster.first_screen(later)
    (problem,) = cluster.tracker.open()
    assert (problem.is_present, problem.is_known, problem.fix) == (True, False, None)


def test_a_problem_goes_on_after_a_restart_without_a_manager(after) -> None:
    before, cluster = (after(lambda report: mark_out(report, 4, 5)) for _ in range(2))
    for later in range(0, 40, 5):
        before.first_screen(later)
    (told,) = before.tracker.open()
    cluster.tracker.restore([told], time.time())
    continue_reason(cluster.view, told)
    cluster.view.manager_contact.lost = True
    for later in range(0, 600, 5):
        cluster.first_screen(later)
    assert [(it.name, it.is_present) for it in cluster.tracker.open()] == [(told.name, True)]


def test_a_recovery_without_progress_has_no_time_left() -> None:
    progress = Progress()
    for second in range(0, 60, 5):
        progress.note(second, 1000 - 10 * second)
    assert progress.seconds_left == pytest.approx(45)
    for second in range(60, 700, 5):
        progress.note(second, 450)
    assert progress.is_stalled
    assert progress.seconds_left is None
