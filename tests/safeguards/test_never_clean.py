"""A change after which a CRUSH rule cannot be met is a risk, and no other change is."""

from __future__ import annotations

import pytest

from cthulhu.availability.change import Change
from cthulhu.availability.never_clean import Foresight
from cthulhu.cluster.sync_objects import SyncType
from cthulhu.rados.osds.preview import Changes, Sums, build_preview
from tests.checkup.generated import cluster
from tests.fixtures.service.maps_only import Maps

PROFILES = {
    "wide": {"k": "4", "m": "2"},
    "narrow": {"k": "2", "m": "1"},
    "by-osd": {"k": "4", "m": "2", "crush-failure-domain": "osd"},
    "two-each": {"k": "4", "m": "2", "crush-osds-per-failure-domain": "2"},
    "lrc": {"k": "2", "m": "1", "l": "3"},
    "own-steps": {"k": "4", "m": "2", "l": "3", "crush-locality": "rack"},
}
UNCLEAN, INACTIVE = "never_clean:pool data", "io_blocked:pool data below min_size"
RULES = "chooseleaf 0 host", "chooseleaf 0 rack"


def three_hosts(out=(), down=()):
    """Each has two OSDs. The rule r2 takes the class hdd."""
    report = cluster([[2, 2, 2]], rules=RULES, erasure_code_profiles=PROFILES)
    crush = report["crushmap"]
    crush["types"] = [{"type_id": 1, "name": "host"}, {"type_id": 3, "name": "rack"}]
    crush["buckets"].append(crush["buckets"][-1] | {"id": -20, "name": "default~hdd"})
    steps = [{"op": "take", "item": -20}, crush["rules"][0]["steps"][1]]
    crush["rules"].append({"rule_id": 2, "rule_name": "r2", "steps": steps})
    for osd in out:
        report["osdmap"]["osds"][osd] |= {"in": 0, "weight": 0}
    for osd in down:
        report["osdmap"]["osds"][osd]["up"] = 0
    maps = Maps()
    maps.receive(SyncType.OSD_MAP, report["osdmap"] | {"crush": crush})
    maps.receive(SyncType.CONFIG, {})
    return maps.view


def out(*osds):
    return "osd out", {"ids": [*map(str, osds)]}


def crush(verb, **given):
    return f"osd crush {verb}", given


def setting(name, value):
    return "osd pool set", {"pool": "data", "var": name, "val": str(value)}


def erasure_pool(profile):
    given = {"pool": "new", "pool_type": "erasure", "erasure_code_profile": profile}
    return "osd pool create", given


def foresee(view, commands, earlier=()):
    return Foresight(Change(view, commands, earlier))


def entries(foresight):
    return [entry for risk in foresight.risks() for entry in risk.accept]


NEW_ROOT = crush("add-bucket", name="other", type="root")
RENAME = crush("rename-bucket", srcname="host2", dstname="renamed")
BY_RACK = {"rule": {"id": 0, "steps": [[1, -6, 0], [6, 0, 3], [4, 0, 0]]}}


@pytest.mark.parametrize(
    ("commands", "words"),
    [
        ([out(4), out(5)], "osd.4, osd.5 on host2 are marked out"),
        ([out(4), ("osd reweight", {"id": 5, "weight": 0.0})], "host2 are marked out"),
        ([crush("reweight-subtree", name="host2", weight=0.0)], "have the CRUSH weight 0"),
        ([crush("reweight", name=f"osd.{n}", weight=0.0) for n in (4, 5)], "CRUSH weight 0"),
        ([NEW_ROOT, crush("move", name="host2", args=["root=other"])], "host2 is outside"),
        ([crush("unlink", name="host2", ancestor="rack0")], "host2 is outside"),
        ([crush("set", id=n, weight=1.0, args=["host=host0"]) for n in (4, 5)], "has no OSDs"),
        ([("osd purge", {"id": n}) for n in (4, 5)], "host2 has no OSDs"),
        ([RENAME, *(crush("rm", name=f"osd.{n}", ancestor="renamed") for n in (4, 5))], "no OSDs"),
        ([setting("crush_rule", "r2"), crush("rm-device-class", ids=["4", "5"])], "that class"),
        ([setting("size", 4)], "needs 4 hosts for 4 replicas, and finds only 3"),
        ([("calamari crush edit", {"bucket_type": {"id": -4, "type": 3}})], "finds only 2"),
        ([("osd pool create", {"pool": "new", "size": 4})], "pool new could never be clean"),
        ([erasure_pool("wide")], "needs 6 hosts for 6 shards"),
        ([erasure_pool("lrc")], "needs 4 hosts for 4 shards"),
    ],
)
def test_the_risk_says_why_the_rule_cannot_be_met(commands, words):
    assert words in foresee(three_hosts(), commands).risks()[0].detail


def test_dead_osds_may_be_marked_out_unless_io_would_stay_blocked_after_their_return():
    assert entries(foresee(three_hosts(down=(4, 5)), [out(4, 5)])) == []
    assert entries(foresee(three_hosts(down=(4,)), [out(4, 5)])) == [UNCLEAN]
    assert entries(foresee(three_hosts(down=range(6)), [out(*range(6))])) == [INACTIVE]


@pytest.mark.parametrize(
    "commands",
    [
        [out(0, 2, 4)],
        [crush("move", name="host2", args=["root=default"])],
        [crush("move", name="rack0", args=["host=host2"])],
        [crush("move", name="osd.4", args=["host=host0"])],
        [crush("rm-device-class", ids=["4", "5"])],
        [out(4, 5), setting("size", 2)],
        [setting("min_size", 3)],
        *([erasure_pool(name)] for name in ("narrow", "by-osd", "two-each", "own-steps")),
    ],
)
def test_a_change_that_leaves_enough_hosts_has_no_risk(commands):
    foresight = foresee(three_hosts(), commands)
    assert (foresight.risks(), foresight.why_not_clean()) == ([], "")


@pytest.mark.parametrize(
    ("before", "command", "expected"),
    [
        ((), out(4, 5), [UNCLEAN]),
        ((), out(2, 3, 4, 5), [UNCLEAN, INACTIVE]),
        ((), setting("crush_rule", "r1"), [UNCLEAN, INACTIVE]),
        ((), ("calamari crush edit", BY_RACK), [UNCLEAN, INACTIVE]),
        ((4, 5), setting("min_size", 3), [INACTIVE]),
        ((4, 5), out(0), []),
        ((4, 5), ("osd pool create", {"pool": "new"}), []),
        ((4, 5), ("osd purge", {"id": 4}), []),
        ((2, 3, 4, 5), ("osd in", {"ids": ["2"]}), []),
    ],
)
def test_min_size_is_a_risk_of_its_own_and_an_old_shortage_is_none(before, command, expected):
    assert entries(foresee(three_hosts(before), [command])) == expected


def test_a_request_that_is_not_in_the_map_yet_counts_as_made():
    assert entries(foresee(three_hosts(), [out(5)], earlier=[out(4)])) == [UNCLEAN]
    assert entries(foresee(three_hosts(), [out(0)], earlier=[out(4, 5)])) == []


def test_a_preview_also_names_a_shortage_that_remains():
    why = foresee(three_hosts(out=(4, 5)), [out(0)]).why_not_clean()
    assert "pool data would still not be clean" in why


def test_a_preview_is_not_ok_if_crush_runs_out_of_tries():
    preview = build_preview(three_hosts().osd_map, Changes(), Sums(pgs=128, staying=2))
    assert (preview.verdict.state, preview.verdict.reason) == ("warning", preview.why_not_clean)
    assert "2 PGs would stay remapped" in preview.verdict.reason
