"""On made-up evidence: a hypothesis stands only while all that it needs is true."""

from __future__ import annotations

import pytest

from cthulhu.incidents.evidence import Crash, HostEvidence, Op, OsdEvidence, Process, Round

from .cases import (
    OPENED,
    case,
    demand,
    diagnosed,
    logged,
    option,
    probed,
    slow,
    slow_disk,
    suspects,
    waiting,
    went_down,
)

BACKFILL = {"working": [4], "work": {"backfill": [4]}, "pgs": {1: {"active+backfilling": 2}}}


@pytest.mark.parametrize(
    ("osds", "expected"),
    [
        ((4,), ["disk:bee:sdb"]),
        ((3, 4), ["db_device:bee:nvme0n1"]),
        ((3, 4, 5), ["host:bee"]),
        ((2, 8), ["disk:ant:sdc", "disk:cat:sdc"]),
    ],
)
def test_slow_osds_are_grouped_by_what_they_share(osds, expected):
    assert [*suspects(latency=slow(*osds))] == expected


def counted(commits, **seconds):
    counters = {name: (commits, it) for name, it in {"commit": 0, **seconds}.items()}
    return OsdEvidence(counters=counters, written=commits * 4096)


def test_the_counters_tell_the_db_device_of_one_osd_from_its_disk():
    before = Round(OPENED, osds={3: counted(0, db_commit=0, data_write=0)})
    osds = {3: counted(10, db_commit=20, data_write=0.01)}
    assert [*suspects(latency=slow(3), before=before, osds=osds)] == ["db_device:bee:nvme0n1"]


@pytest.mark.parametrize(
    ("commits", "expected"), [(500, ["work:backfill"]), (50, ["disk:bee:sdb"])]
)
def test_during_backfill_a_disk_is_accused_only_if_it_does_no_more_than_its_peers(
    commits, expected
):
    before = Round(OPENED, osds={it: counted(0) for it in range(12)})
    osds = {it: counted(commits if it == 4 else 100) for it in range(12)}
    assert [*suspects(latency=slow(4), **BACKFILL, before=before, osds=osds)] == expected


def test_without_counters_backfill_excuses_seconds_but_not_a_stall():
    assert suspects(latency=slow(4), **BACKFILL) == {"work:backfill": "moderate"}
    assert suspects(latency=slow(4, seconds=8), **BACKFILL) == {"disk:bee:sdb": "moderate"}


def test_a_disk_near_its_limit_is_not_accused_of_backfill_that_its_peers_still_keep_up_with():
    before = Round(OPENED, osds={it: counted(0) for it in range(12)})
    given = {"before": before, "osds": {it: counted(100) for it in range(12)}}
    assert [*suspects(latency=slow(4, seconds=0.08), **BACKFILL, **given)] == ["work:backfill"]
    assert suspects(latency=slow(4, seconds=0.08), **given)


@pytest.mark.parametrize(("apart", "expected"), [(0.1, []), (3, ["osd:4"])])
def test_waits_in_a_queue_accuse_an_osd_only_if_they_go_on(apart, expected):
    ops = [Op("osd_op()", 4, 4 + number * apart, False, "queue") for number in range(5)]
    assert [*suspects(osds={4: OsdEvidence(ops=ops)})] == expected


def test_waits_are_followed_to_the_replica_that_they_share():
    osds = {0: waiting((7, 3), (7, 10)), 4: waiting((7, 9), (1, 7)), 11: waiting((2, 7))}
    (it,) = diagnosed(case(osds=osds)).suspects
    assert it.id == "osd:7"
    assert "5 of 5 slow writes" in it.reasons[0]


def test_waits_in_one_pg_do_not_tell_which_replica_is_slow():
    assert not suspects(osds={0: waiting(*[(7, 3)] * 9)})


def test_lost_pings_accuse_a_link_once_they_are_lost_in_two_rounds():
    hosts = probed("cat", lost=2)
    before = Round(OPENED, hosts=hosts)
    assert not suspects(hosts=hosts, before=Round(OPENED, hosts=probed("cat")), oldest=1)
    assert not suspects(hosts=hosts, before=before), "nobody suffers"
    assert suspects(hosts=hosts, before=before, oldest=1) == {"link:cat": "moderate"}


def test_a_firewall_that_drops_all_pings_accuses_nothing():
    hosts = probed("cat", lost=20, large_lost=4)
    assert not suspects(hosts=hosts, before=Round(OPENED, hosts=hosts))


def test_a_wrong_mtu_explains_the_host_whose_osds_it_takes_down():
    found = suspects(hosts=probed("cat", large_lost=4), changes=went_down(6, 7, 8), down=[6, 7, 8])
    assert [*found] == ["link:cat"]


@pytest.mark.parametrize(("last", "expected"), [(0.4, ["link:cat"]), (0.001, [])])
def test_slow_heartbeats_accuse_a_link_only_while_they_are_slow(last, expected):
    def pings(osd):
        crosses = {it: (osd // 3 == 2) != (it // 3 == 2) for it in range(12)}
        return [
            (it, "back", *((0.4, last) if yes else (0.001, 0.001))) for it, yes in crosses.items()
        ]

    assert [*suspects(osds={it: OsdEvidence(pings=pings(it)) for it in range(12)})] == expected


def test_ceph_s_own_warning_about_heartbeats_is_enough_to_name_a_link():
    lines = [
        f"Slow OSD heartbeats on back from osd.{a} [r1] to osd.{b} [] 1402.5 msec"
        for a, b in ((0, 6), (3, 7), (8, 9), (6, 10))
    ]
    assert suspects(checks={"OSD_SLOW_PING_TIME_BACK": lines}) == {"link:cat": "moderate"}


def test_no_link_is_accused_if_heartbeats_within_other_hosts_are_as_slow():
    pairs = (0, 6), (3, 7), (8, 9), (6, 10), (0, 1), (3, 4), (9, 10)
    osds = {it: OsdEvidence(pings=[(11, "front", 0.001, 0.001)]) for it in range(11)}
    for osd, peer in pairs:
        osds[osd].pings.append((peer, "back", 0.5, 0.5))
    assert not suspects(osds=osds)


@pytest.mark.parametrize(
    ("changes", "expected"),
    [
        (went_down(4), {"osd:4": "moderate"}),
        (went_down(3, 4, 5), {"host:bee": "moderate"}),
        (went_down(3, 4, 5, at=-200) + went_down(3, 4, 5), {"host:bee": "moderate"}),
        (went_down(*range(6)), {"bucket:r1": "moderate"}),
        (went_down(0, 4, 8, 9), {}),
        (went_down(4, at=-200), {}),
    ],
)
def test_outages_are_grouped_by_host_and_rack(changes, expected):
    assert suspects(changes=changes) == expected


def test_an_osd_that_was_stopped_is_accused_only_if_pgs_need_it():
    stop = logged("log", "osd.4 marked itself down and dead", "mon.a")
    row = diagnosed(case(changes=went_down(4), down=[4], timeline=[stop])).row(1)
    assert not row.suspects
    assert row.conclusion.startswith("OSDs were stopped in an orderly way")
    blocked = {"inactive": ["invoices"]}
    assert [*suspects(changes=went_down(4), down=[4], timeline=[stop], blocked=blocked)] == [
        "osd:4"
    ]


def test_a_crash_and_the_kernel_say_why_an_osd_is_down():
    error = "blk_update_request: critical medium error, dev sdb2, sector 8"
    hosts = {"bee": HostEvidence(kernel=[(OPENED - 5, error), (OPENED - 5, "sdbb: I/O error")])}
    crashes = [Crash(OPENED, "osd.4", "see its crash report")]
    found = suspects(changes=went_down(4), hosts=hosts, crashes=crashes)
    assert [*found] == ["disk:bee:sdb"]


@pytest.mark.parametrize(
    ("message", "expected"),
    [
        ("I/O error, dev nvme0c2n1, sector 5", ["db_device:bee:nvme0n1"]),
        ("I/O error, dev nvme0n1p2, sector 5", ["db_device:bee:nvme0n1"]),
        ("nvme nvme2: I/O 7 QID 1 timeout, reset controller", ["db_device:bee:nvme0n1"]),
        ("nvme nvme0: I/O 7 QID 1 timeout, reset controller", []),
        ("I/O error, dev nvme1c0n1, sector 5", []),
    ],
)
def test_an_nvme_disk_is_known_by_its_paths_and_by_its_real_controller(message, expected):
    host = HostEvidence(kernel=[(OPENED, message)], nvme_controllers={"nvme0n1": ["nvme2"]})
    assert [*suspects(hosts={"bee": host}, changes=went_down(4))] == (expected or ["osd:4"])


def test_a_link_that_the_kernel_reports_down_is_accused_only_if_osds_suffer():
    hosts = {"bee": HostEvidence(kernel=[(OPENED, "ixgbe 0000:01:00.0 eth2: NIC Link is Down")])}
    assert not suspects(hosts=hosts)
    assert next(iter(suspects(hosts=hosts, changes=went_down(3, 4, 5)))) == "link:bee"


def test_an_option_of_the_slow_osd_outranks_its_disk_and_names_who_changed_it():
    name = "osd.4:bluestore_throttle_bytes"
    command = logged("command", "", "client.ops from 192.0.2.9", "config set", -31)
    found = case(**slow_disk(), changes=[option(name, "64M", "4K")], timeline=[command])
    (it,) = diagnosed(found).suspects
    assert it.id == f"option:{name}"
    assert any("by client.ops" in reason for reason in it.reasons)
    assert (it.confidence, it.step) == ("moderate", None), "its value is not known to do harm"


@pytest.mark.parametrize(
    "changes",
    [
        [option("osd.9:osd_memory_target", None, "8G")],
        [option("osd.4:osd_memory_target", None, "8G")],
        [option("osd~host:bee:bluestore_throttle_bytes", None, "1G")],
        [option("mds:debug_mds", None, "20")],
        [option("osd:debug_osd", None, "20", at=-900)],
        [option("osd:debug_osd", None, "20", at=-900), option("osd:debug_osd", "20", None)],
        [option("osd:debug_osd", None, "20", at=15)],
    ],
)
def test_options_that_cannot_be_the_cause_are_not_accused(changes):
    assert [*suspects(latency=slow(4), changes=changes)] == ["disk:bee:sdb"]


def test_that_an_option_has_just_been_changed_is_only_a_note():
    found = diagnosed(case(oldest=4, changes=[option("osd:osd_max_backfills", None, "2")]))
    assert not found.suspects
    assert [it.clue.code for it in found.ruled_out] == ["only_timing"]


def test_strong_evidence_is_of_two_kinds_in_two_rounds_with_nothing_unchecked():
    assert suspects(**slow_disk()) == {"disk:bee:sdb": "strong"}
    assert not diagnosed(case(**slow_disk()), rounds=1).suspects
    for lacking in ({"osds": {4: OsdEvidence()}}, {"demand": None}):
        assert suspects(**slow_disk() | lacking) == {"disk:bee:sdb": "moderate"}


def test_two_explanations_of_the_same_symptoms_are_both_short_of_strong():
    changes = [option(f"osd.4:{it}", None, "1") for it in ("bdev_aio", "bluestore_throttle_bytes")]
    assert [*suspects(**slow_disk(), changes=changes).values()] == ["moderate"] * 2


def test_a_disk_that_is_slow_while_the_clients_get_more_done_is_busy():
    found = diagnosed(case(**slow_disk() | demand(400)))
    assert [it.id for it in found.suspects] == ["pool:invoices"]
    assert [it.id for it in found.ruled_out] == ["disk:bee:sdb"]


def test_disks_on_three_hosts_do_not_fail_together():
    assert not suspects(latency=slow(2, 5, 8), **demand(60))


def requests(client, rate, name):
    text = "osd_op(client.{}.0:{} 1.2 1:c56ad56c:::{}:head [write 0~4096])"
    return [
        Op(text.format(client, it * rate, name.format(it)), 1, 10 - it, False, "other")
        for it in range(8)
    ]


@pytest.mark.parametrize(
    ("name", "expected"),
    [("log-{}", "client:7"), (".dir.default.4137.2.{}", "s3_bucket:default.4137.2")],
)
def test_the_busy_client_is_told_from_a_victim_that_has_more_slow_operations(name, expected):
    ops = requests(7, 300, name) + 3 * requests(8, 100, "invoice-{}")
    assert [*suspects(latency=slow(4), osds={4: OsdEvidence(ops=ops)}, **demand(400))] == [expected]


def test_an_osd_that_runs_is_kept_down_by_noup_and_a_dead_one_is_not():
    for given, expected in (
        ({"osds": {4: OsdEvidence()}}, ("flag:noup", "strong")),
        ({"processes": {4: Process("gone")}}, ("osd:4", "moderate")),
    ):
        found = case(changes=went_down(4), down=[4], **given)
        found.layout.osd_map.flags = "noup"
        assert [(it.id, it.confidence) for it in diagnosed(found).suspects] == [expected]


def test_a_suspect_outlasts_its_fault_until_a_better_one_explains_its_osds():
    incident = diagnosed(case(), incident=diagnosed(case(latency=slow(3))))
    assert [(it.id, it.is_current) for it in incident.suspects] == [("disk:bee:sda", False)]
    diagnosed(case(latency=slow(3, 4)), incident=incident)
    assert [it.id for it in incident.suspects] == ["db_device:bee:nvme0n1"]
