"""Where a movement that spares the clients may set a limit, and when it lifts that. Made-up replies
stand for old releases, and for scrubs and snapshots that take days to fall behind."""

from __future__ import annotations

from types import SimpleNamespace

import pytest

from calamari_api.resources.movement import MovementCreate
from cthulhu.base.clock import now
from cthulhu.cluster.maps import Health, HealthCheck, HealthSummary, PgSummary
from cthulhu.cluster.osd_map import Osd, OsdMap, OsdMetadata
from cthulhu.cluster.query_cache import QueryCache
from cthulhu.errors import CommandRefused, Conflict
from cthulhu.movement import sparing
from cthulhu.movement.messages import Spared
from cthulhu.movement.record import Record
from cthulhu.rados.holds.backfill_limit import (
    BEST_EFFORT_LIMIT,
    PROFILE,
    SLEEP,
    BackfillLimit,
    steps_of,
)
from cthulhu.rados.holds.hold import Holder
from cthulhu.rados.holds.keeper import new_hold

RESERVATION = "osd_mclock_scheduler_background_recovery_res"
WPQ = {"osd_op_queue": "wpq"}


class View:
    """osd.0 sends to osd.1, osd.2 is waiting for its turn, and osd.3 is not involved."""

    def __init__(self, version="20.2.4", source="mon", **running):
        self._version, self.silent = version, set()
        self._running = [{"name": RESERVATION, "value": "0.500000", "source": "default"}]
        self._running += [{"name": it, "value": running[it], "source": source} for it in running]
        self.asker, self.health, self.pg_summary = self, Health(), PgSummary()
        self.set_map()
        given = MovementCreate(kind="take_over")
        record = Record(id="", fsid="", headline="", given=given, user="", started_at=now())
        self.sparing = sparing.Sparing(record)

    def set_map(self, flags="", nearfull=None):
        osds = [Osd(n, up=1, state=("nearfull",) if n == nearfull else ()) for n in range(4)]
        metadata = [OsdMetadata(n, ceph_version=f"ceph version {self._version}") for n in range(4)]
        self.osd_map = OsdMap(1, flags=flags, osds=osds, osd_metadata=metadata)

    def set_late_scrubs(self, count):
        check = HealthCheck(summary=HealthSummary(count=count))
        self.health = Health(checks={"PG_NOT_DEEP_SCRUBBED": check} if count else {})

    def ask(self, commands, resume=True):
        results = []
        for _, arguments in commands:
            if arguments.get("who") in self.silent:
                raise CommandRefused(2, "no config state for daemon", results=results)
            results.append(self._running if arguments else [])
        return results

    def cache(self, *_):
        return QueryCache(lambda: None)

    def limits(self):
        spared = Spared({0: 50, 1: 20}, {0: 20}, [0, 1, 2])
        return {limit.osd: limit.options() for limit in self.sparing.limits(self, spared, [])}


@pytest.mark.parametrize(
    ("view", "reason"),
    [
        (View("19.2.2", **WPQ), "under wpq before Ceph 20"),
        (View("16.2.15"), "under wpq before Ceph 20"),
        (View("17.2.6"), "before Ceph 17.2.7"),
        (View(osd_mclock_profile="custom"), "the mClock profile is custom"),
        (View(source="file", osd_mclock_profile="balanced"), "is set locally"),
        (View(source="override", osd_recovery_sleep="0.2", **WPQ), "is set locally"),
        (View(osd_op_queue="debug_random"), "the scheduler debug_random"),
        (View(""), "Ceph does not tell"),
    ],
)
def test_the_option_is_refused_with_the_reason_where_no_osd_can_have_a_limit(view, reason):
    with pytest.raises(Conflict, match=reason):
        sparing.require_possible(view)
    assert view.limits() == {}
    assert reason in view.sparing.remark


def test_under_mclock_each_osd_gets_its_share_and_keeps_the_reservations_of_its_profile():
    common = {PROFILE: "custom", RESERVATION: "0.5"}
    assert View().limits() == {
        0: common | {BEST_EFFORT_LIMIT: "0.5"},
        1: common | {BEST_EFFORT_LIMIT: "0.2"},
    }


@pytest.mark.parametrize(
    ("by_hand", "left"),
    [
        ({}, {}),
        ({PROFILE: "balanced"}, {PROFILE: "balanced"}),
        (
            {BEST_EFFORT_LIMIT: "0.4"},
            {PROFILE: "custom", RESERVATION: "0.5", BEST_EFFORT_LIMIT: "0.4"},
        ),
        ({RESERVATION: "0.7"}, {PROFILE: "custom", RESERVATION: "0.7"}),
    ],
)
def test_a_value_that_an_operator_sets_stays_together_with_the_profile_that_it_needs(by_hand, left):
    limit = BackfillLimit(3, BEST_EFFORT_LIMIT, ((RESERVATION, "0.5"),), percent=20)
    hold, stored = new_hold("", limit), {}

    def follow():
        reading = limit.read_stored({"osd.3": stored})
        hold.observe(reading)
        value = hold.next_value(reading)
        for step in steps_of([(limit, value)]) if value else ():
            stored.update({given["name"]: given.get("value", "") for _, given in step})

    hold.add(Holder("movement.1", "", ""))
    for _ in range(2):
        follow()
    stored |= by_hand
    follow()
    assert hold.is_contested == bool(by_hand)
    hold.remove(hold.holders)
    follow()
    assert {name: value for name, value in stored.items() if value} == left


def test_under_wpq_a_primary_sleeps_for_its_target_and_never_less_than_before():
    assert View(**WPQ).limits()[0] == {SLEEP: "0.5"}
    assert View(osd_recovery_sleep="2.000000", **WPQ).limits()[0] == {SLEEP: "2.4"}


def test_an_osd_of_which_the_manager_knows_nothing_does_not_cost_the_others_their_limit():
    view = View()
    view.silent = {"osd.0"}
    sparing.require_possible(view)
    assert [*view.limits()] == [1]


@pytest.mark.parametrize(("osd", "limited"), [(2, []), (3, [0, 1])])
def test_a_nearly_full_osd_lifts_all_limits_if_the_movement_involves_it(osd, limited):
    view = View()
    view.set_map(nearfull=osd)
    assert [*view.limits()] == limited
    assert ("nearfull_ratio is reached on osd.2" in view.sparing.remark) == (not limited)


@pytest.mark.parametrize(
    ("counts", "are_limited"),
    [([0, 1, 0], [True, False, True]), ([50, 52, 60, 20, 30], [True, True, False, True, False])],
)
def test_scrubs_lift_the_limits_while_more_of_them_are_late_than_before(counts, are_limited):
    view, found = View(), []
    for count in counts:
        view.set_late_scrubs(count)
        found.append(bool(view.limits()))
    assert found == are_limited


def test_scrubs_that_a_flag_holds_back_lift_nothing():
    view = View()
    view.set_map("nodeep-scrub")
    for count in (0, 40):
        view.set_late_scrubs(count)
        assert view.limits()


def test_an_osd_that_does_not_finish_its_snapshot_trimming_loses_its_limit(monkeypatch):
    clock = SimpleNamespace(monotonic=lambda: 1000.0)
    monkeypatch.setattr(sparing, "time", clock)
    view = View()
    view.pg_summary = PgSummary(by_osd={"1": {"active+clean+snaptrim_wait": 3}})
    assert [*view.limits()] == [0, 1]
    clock.monotonic = lambda: 1001.0 + sparing.LONGEST_TRIMMING
    assert [*view.limits()] == [0]
    assert view.sparing.remark == "No limit on osd.1: snapshot trimming is behind"
    view.pg_summary = PgSummary()
    assert [*view.limits()] == [0, 1]
