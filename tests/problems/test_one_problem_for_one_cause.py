"""What a target hears as signs come and go. The clock and the cluster's facts are made up."""

from __future__ import annotations

from dataclasses import replace

import msgspec

from calamari_api.resources.work import Kind, State
from cthulhu.cluster.maps import HealthCheck
from cthulhu.events.event import Severity
from cthulhu.monitoring.notifications.news import news_for
from cthulhu.problems.grouping import Facts, problems_of
from cthulhu.problems.outages import Outage
from cthulhu.problems.planned import Planned
from cthulhu.problems.signs import Role, Sign
from cthulhu.problems.tracker import Tracker
from cthulhu.work.claims import FLAG, Absence, Claim, Work

RESERVED = Work(
    kind=Kind.RESERVATION,
    object="1",
    headline="Reservation of a",
    absence=Absence("a"),
    claims=[Claim(FLAG, "noout on host a")],
)
DEGRADED, CRASH = ("check PG_DEGRADED", Role.OF_ABSENCE), ("check RECENT_CRASH", Role.OF_FAULT)
BLOCKED = "blocked", Role.OF_ABSENCE, Severity.CRITICAL


def down(host, *osds, name=""):
    return Outage(name or f"host/{host}", {f"osd.{osd}": host for osd in osds})


class Night:
    """A target with `skip_expected`."""

    def __init__(self):
        self.now, self.tracker, self.told = 0.0, Tracker(), []
        self._began = {}

    def passes(self, seconds, *outages, signs=(), work=(), is_known=True):
        """Return what the target hears while this state lasts."""
        names = [it.name for it in outages] + [sign[0] for sign in signs]
        self._began = {name: self._began.get(name, self.now) for name in names}
        heard = []
        for _ in range(seconds // 5):
            self.now += 5
            made = [
                Sign(name, name, *(severity or [Severity.WARNING]), role, self._began[name])
                for name, role, *severity in signs
            ]
            planned = Planned(work, {}, False)
            facts = Facts(outages, self._began, made, work, planned, None, self.now)
            self.tracker.update(problems_of(facts), lambda _: is_known, self.now, self.now)
            news = news_for(
                self.told,
                self.tracker.open(),
                lambda problem: not problem.planned,
                lambda problem: not self.tracker.may_continue(problem),
                self.now,
            )
            self.told = news.told
            for word in ("begun", "worse", "ended"):
                heard += [f"{word} {problem.name}" for problem in getattr(news, word)]
        return heard


def test_a_slow_disk_that_dies_and_its_recovery_are_one_problem():
    night, slow = Night(), ("check SLOW_OPS", Role.OF_ABSENCE)
    assert night.passes(40, signs=[slow]) == ["begun service"]
    assert night.passes(200, down("a", 1), signs=[slow, DEGRADED, CRASH]) == []
    assert night.passes(600, signs=[DEGRADED]) == []
    assert night.passes(130) == ["ended service"]


def test_what_lasts_a_moment_is_not_told_unless_it_keeps_returning():
    night = Night()
    assert night.passes(10, down("a", 1)) + night.passes(200) == []
    heard = [line for _ in range(8) for line in night.passes(10, down("a", 1)) + night.passes(100)]
    assert heard + night.passes(300) == ["begun host/a", "ended host/a"]


def test_a_second_host_is_a_second_problem_and_each_ends_by_itself():
    night = Night()
    assert night.passes(600, down("a", 1), signs=[DEGRADED]) == ["begun host/a"]
    assert night.passes(60, down("a", 1), down("b", 2), signs=[DEGRADED]) == ["begun host/b"]
    assert night.passes(200, down("b", 2), signs=[DEGRADED]) == ["ended host/a"]


def test_two_hosts_that_fail_together_end_one_by_one():
    night = Night()
    heard = night.passes(60, down("a", 1), down("b", 2), signs=[DEGRADED])
    assert heard == ["begun host/a", "begun host/b"]
    assert night.passes(200, down("b", 2), signs=[DEGRADED]) == ["ended host/a"]


def test_a_host_that_turns_into_its_rack_stays_one_problem_and_gets_worse():
    night, rack = Night(), down("a", 1, 2, name="rack/r")
    assert night.passes(60, down("a", 1)) == ["begun host/a"]
    assert night.passes(60, rack, signs=[BLOCKED]) == ["worse host/a"]
    assert night.passes(200, down("b", 2)) == []
    assert night.passes(200) == ["ended host/a"]


def test_a_further_osd_of_the_same_host_is_told_later():
    night = Night()
    night.passes(600, down("a", 1))
    assert night.passes(30, down("a", 1, 2)) == ["worse host/a"]


def test_an_old_crash_report_is_no_part_of_a_new_outage():
    night = Night()
    assert night.passes(600, signs=[CRASH]) == ["begun check/RECENT_CRASH"]
    assert night.passes(600, down("a", 1), signs=[CRASH]) == ["begun host/a"]


def test_a_flag_is_no_part_of_an_outage_and_does_not_keep_it_open():
    night, flag = Night(), ("check OSDMAP_FLAGS", Role.OWN)
    heard = night.passes(60, down("a", 1), signs=[flag, BLOCKED])
    assert heard == ["begun host/a", "begun check/OSDMAP_FLAGS"]
    assert night.passes(200, signs=[flag]) == ["ended host/a"]


def test_an_old_outage_is_listed_again_right_after_a_restart():
    night = Night()
    night.passes(60, down("a", 1))
    night.tracker = Tracker()
    assert night.passes(10, down("a", 1)) == []
    assert [problem.name for problem in night.tracker.open()] == ["host/a"]


def test_nothing_ends_while_the_cluster_is_out_of_contact():
    night = Night()
    night.passes(60, down("a", 1))
    assert night.passes(900, is_known=False) == []
    assert night.passes(130) == ["ended host/a"]


def test_a_reserved_host_and_its_recovery_are_quiet():
    night = Night()
    assert night.passes(600, down("a", 1), signs=[DEGRADED], work=[RESERVED]) == []
    assert night.passes(10, down("a", 1), signs=[DEGRADED]) == []
    assert night.passes(300, signs=[DEGRADED]) + night.passes(400) == []


def test_a_reserved_host_is_told_if_it_is_overdue_or_blocks_io():
    overdue = replace(RESERVED, state=State.NEEDS_PERSON)
    for signs, work in (([], overdue), ([BLOCKED], RESERVED)):
        night = Night()
        night.passes(100, down("a", 1), work=[RESERVED])
        assert night.passes(25, down("a", 1), signs=signs, work=[work]) == ["begun host/a"]


def test_a_failure_beside_a_reserved_host_is_one_problem():
    night, contested = Night(), replace(RESERVED, state=State.NEEDS_PERSON)
    night.passes(100, down("a", 1), signs=[DEGRADED], work=[RESERVED])
    both = down("a", 1), down("b", 2)
    heard = night.passes(5, *both, signs=[DEGRADED], work=[RESERVED])
    assert heard + night.passes(100, *both, signs=[DEGRADED], work=[contested]) == ["begun host/b"]


def test_only_the_flags_that_work_holds_are_planned():
    def check(summary, *lines):
        given = {"summary": {"message": summary}, "detail": [{"message": it} for it in lines]}
        return Planned([RESERVED], {}, False).of_flags(msgspec.convert(given, HealthCheck))

    assert check("1 OSDs or CRUSH nodes have flags set", "host a has flags noout") == RESERVED
    assert check("2 have flags set", "host a has flags noout", "osd.3 has flags noout") is None
    assert check("noout flag(s) set") is None
