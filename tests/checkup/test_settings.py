"""Flags, ratios, options and versions."""

from __future__ import annotations

import pytest

from cthulhu.checkup.facts import IntendedFlags, Options, Setting, Versions
from cthulhu.cluster import advisories
from cthulhu.cluster.releases import numbers

from .generated import TODAY, cluster

DEFAULTS = {
    "osd_memory_target": str(4 << 30),
    "osd_op_queue": "mclock_scheduler",
    "osd_mclock_override_recovery_settings": "false",
}


def options(*lines):
    return Options([Setting(*it.split()) for it in lines], DEFAULTS)


@pytest.mark.parametrize(
    ("lines", "expected"),
    [
        (["osd debug_osd 20/20"], "debug_logging"),
        (["osd debug_osd 1/20", "global debug_ms 0/5"], None),
        (["global debug_ms 1/1"], "debug_logging"),
        (["global auth_service_required none"], "harmful_option"),
        (["mon mon_osd_down_out_interval 0"], "harmful_option"),
        (["mon mon_osd_down_out_interval 600", "osd ms_inject_delay_probability 0.000000"], None),
        (["client.rgw rgw_sigv4_insecure true"], "harmful_option"),
        (["client.rgw rgw_sigv4_insecure false"], None),
        (["osd ms_inject_delay_probability 0.100000"], "harmful_option"),
        (["client ms_client_mode secure", "osd ms_service_mode crc"], "harmful_option"),
        (["client ms_client_mode secure", "osd ms_service_mode crc,secure"], None),
        (["osd osd_recovery_sleep_hdd 0.100000"], "ignored_option"),
        (["osd osd_recovery_sleep_hdd 0.100000", "osd osd_op_queue wpq"], None),
        (["osd osd_max_backfills 4"], "ignored_option"),
        (["osd osd_max_backfills 4", "osd osd_mclock_override_recovery_settings true"], None),
        ([f"osd osd_memory_target {9 << 30}"], "memory_targets"),
        ([f"osd/host:host2 osd_memory_target {9 << 30}"], "memory_targets"),
        (
            [f"global osd_memory_target {9 << 30}", f"osd/class:hdd osd_memory_target {8 << 30}"],
            None,
        ),
    ],
)
def test_an_option_is_judged_by_its_value_and_by_the_others(found, lines, expected):
    assert [it.check for it in found(None, options(*lines)).values()] == [expected] * bool(expected)


@pytest.mark.parametrize(
    ("lines", "is_found"),
    [
        (["global public_network 192.0.2.0/24"], True),
        (["global public_network 192.0.2.0/24,10.0.0.0/8"], False),
        (["global public_network 192.0.2.0/24", "osd public_network 10.0.0.0/8"], False),
        (["mon public_network 192.0.2.0/24"], False),
        (["global public_network 192.0.2.0/24", "osd.0 public_addr 10.0.0.1"], False),
    ],
)
def test_a_network_in_which_the_osds_could_not_start_is_found(found, lines, is_found):
    report = cluster([[3] * 4])
    for osd in report["osdmap"]["osds"]:
        osd["public_addr"] = "10.0.0.1:6801/77"
    assert ("harmful_option:global:public_network" in found(report, options(*lines))) == is_found


def test_an_unknown_option_is_found_unless_it_is_a_modules(found):
    settings = [Setting("mgr", it, "1", is_known=False) for it in ("gone", "mgr/zabbix/x")]
    assert [*found(None, Options(settings, DEFAULTS))] == ["ignored_option:mgr:gone"]


def test_an_option_of_a_file_cannot_be_fixed_by_a_call(found):
    (row,) = found(
        None, Options([Setting("osd.0", "debug_osd", "20", is_local=True)], DEFAULTS)
    ).values()
    assert (row.fix, "ceph.conf" in row.advice) == (None, True)


def test_a_flag_is_found_unless_calamari_knows_why_it_is_set(found):
    given = cluster(flags="noout,sortbitwise", crush_node_flags={"host1": ["noout"]})
    assert [it.fix.path for it in found(given).values()] == ["flag/noout", "flag/noout.host.host1"]
    assert [*found(given, IntendedFlags(frozenset({"noout.host.host1"})))] == ["flag_left_on:noout"]


def test_ratios_as_ceph_rounds_them_are_no_finding(found):
    assert not found(cluster(full_ratio=0.949999988079071, backfillfull_ratio=0.8999999761581421))
    assert [*found(cluster(full_ratio=0.9700000286102295))] == ["full_ratios"]


@pytest.mark.parametrize(
    ("version", "kind", "expected"),
    [
        ("18.2.4", "osd", []),
        ("18.2.6", "osd", ["bluestore-regression-18"]),
        ("18.2.7", "osd", []),
        ("19.2.3", "osd", ["elastic-shared-blobs", "bluefs-truncate"]),
        ("20.2.0", "osd", ["ec-optimizations"]),
        ("19.2.1", "osd", ["elastic-shared-blobs"]),
        ("19.2.1", "rgw", ["rgw-copy-onto-itself", "elastic-shared-blobs"]),
    ],
)
def test_a_bug_is_found_in_its_versions_and_only_with_its_daemons(found, version, kind, expected):
    rows = found(None, Versions({kind: {version: 1}})).values()
    assert [it.id.partition(":")[2] for it in rows if it.check == "release_loses_data"] == expected


def test_the_option_for_multi_site_is_no_finding_before_the_upgrade_that_needs_it(found):
    early = Setting("client.rgw", "rgw_sigv4_insecure", "true", is_known=False)
    assert not found(None, Options([early], DEFAULTS))


def test_a_version_that_ceph_has_withdrawn_is_found(found):
    assert "release_withdrawn:early-build-18" in found(None, Versions({"osd": {"18.2.3": 1}}))


def test_the_advice_names_what_an_upgrade_alone_does_not_do(found):
    rows = found(None, Versions({"rgw": {"17.2.8": 1}}))
    assert "no container image" in rows["release_loses_data:bluestore-regression-17"].advice
    assert "new SSH key" in rows["release_is_vulnerable:CVE-2026-50152"].advice
    assert "rgw_sts_key" in rows["release_is_vulnerable:CVE-2026-39944"].advice


def test_an_upgrade_is_found_while_it_runs_and_when_its_last_step_is_missing(found):
    behind = cluster(require_osd_release="squid")
    assert [*found(behind)] == ["unfinished_upgrade:require_osd_release"]
    halfway = found(behind, Versions({"osd": {"20.2.5": 1, "19.2.7": 3}}))
    assert {*halfway} == {"mixed_versions", "release_end_of_life:19"}


def test_every_advisory_has_a_source_and_ranges_that_are_not_empty():
    known = advisories.known()
    assert len({it.id for it in known.advisories}) == len(known.advisories)
    for it in known.advisories:
        assert it.source.startswith("https://")
        assert all(numbers(first) < numbers(repaired) for first, repaired in it.affects), it.id
    assert [it for it in range(10, 23) if not advisories.end_of_life(it, TODAY)] == [20, 21, 22]


@pytest.mark.parametrize(
    ("running", "remedy"),
    [
        (["16.2.15"], "Upgrade to 17.2.7, to 19.2.6, and then to 20.2.4 or later."),
        (["16.2.15", "18.2.7"], "Upgrade to 18.2.8, and then to 20.2.4 or later."),
        (["17.2.8"], "Upgrade to 19.2.6, and then to 20.2.4 or later."),
        (["18.2.6"], "Upgrade to 20.2.4 or later."),
        (["19.2.3", "20.2.7"], "Upgrade to 20.2.7 or later."),
        (["20.2.0"], "Upgrade to 20.2.4 or later."),
    ],
)
def test_all_risks_of_a_version_have_one_remedy_with_a_maintained_release(found, running, remedy):
    rows = found(None, Versions({"osd": dict.fromkeys(running, 1)})).values()
    assert {row.remedy for row in rows if row.check.startswith("release_")} == {remedy}


def test_no_recommended_version_loses_data_and_a_maintained_one_has_no_advisory():
    known = advisories.known()
    for release, version in known.recommended.items():
        kinds = {advisory.kind for advisory in advisories.against(version, {"rgw", "mds"})}
        assert kinds <= ({"cve"} if advisories.end_of_life(release, known.reviewed) else set())
    assert advisories.way_to_maintained(18, 18, TODAY.replace(year=2040)) == []


@pytest.mark.parametrize(
    ("created", "running", "expected"),
    [
        ("18.2.7", "20.2.4", True),
        ("", "20.2.4", True),
        ("20.2.4", "20.2.4", False),
        ("18.2.7", "18.2.7", False),
    ],
)
def test_an_exposed_secret_outlasts_the_upgrade(found, created, running, expected):
    given = cluster(version=running)
    given["osd_metadata"][0]["ceph_version_when_created"] = (
        created and f"ceph version {created} (a)"
    )
    rows = found(given, options("mgr mgr/cephadm/migration_current 7"))
    assert ("exposed_secret:CVE-2026-50152" in rows) is expected
    assert "exposed_secret:CVE-2026-39944" not in rows
