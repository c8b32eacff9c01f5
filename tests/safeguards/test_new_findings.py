"""The checkup refuses a change that it would complain of, and no change that mends something."""

from __future__ import annotations

from types import SimpleNamespace

import msgspec
import pytest

from calamari_api.risks import NOTHING_ACCEPTED
from cthulhu.availability import blocked_io
from cthulhu.availability.change import Change
from cthulhu.availability.redundancy import lost_redundancy
from cthulhu.checkup import new_findings
from cthulhu.checkup.catalogue import all_checks
from cthulhu.checkup.check import WARNING, Found, check
from cthulhu.checkup.facts import Options, Setting
from cthulhu.cluster.crush import Crush
from cthulhu.cluster.osd_map import OsdMap, tree_of
from cthulhu.cluster.sync_objects import SyncType
from cthulhu.errors import Conflict
from cthulhu.incidents import repairs
from cthulhu.incidents.evidence import InconsistentObject, InconsistentPg
from cthulhu.rados.configuration.database import ConfigOptionRequestFactory
from cthulhu.risk_check import require_accepted
from tests.checkup.generated import cluster
from tests.fixtures.service.maps_only import Maps
from tests.incidents.test_safe_repair import bad, good

from .test_never_clean import setting

RULES = "chooseleaf 0 host", "choose 0 osd"
NO_OPTIONS = Options((), {})


def view_of(hosts=4, **pool):
    report = cluster([[3] * hosts], rules=RULES)
    report["osdmap"]["pools"][0] |= pool
    types = [{"type_id": 0, "name": "osd"}, {"type_id": 1, "name": "host"}]
    crush = report["crushmap"] | {"types": types}
    tree = msgspec.to_builtins(tree_of(msgspec.convert(crush, Crush)))
    maps = Maps()
    maps.receive(SyncType.OSD_MAP, report["osdmap"] | {"crush": crush, "tree": tree})
    maps.receive(SyncType.CONFIG, {})
    return maps.view


def risks(view, *commands, options=NO_OPTIONS, checks=None):
    change, known = Change(view, commands), {OsdMap: view.osd_map, Options: options}
    found = new_findings.risks_of(change, checks or all_checks(), known)
    return [*found, *lost_redundancy(change), *blocked_io.min_size_before_replicas(change)]


def entries(*given, **more):
    return [entry for risk in risks(*given, **more) for entry in risk.accept]


def option(name, value):
    return "config set", {"who": "osd", "name": name, "value": value}


@pytest.mark.parametrize(
    ("commands", "expected"),
    [
        ([setting("min_size", 1)], ["finding:min_size_too_low"]),
        ([setting("size", 2)], ["finding:min_size_equals_size", "redundancy_lost:pool data"]),
        (
            [setting("crush_rule", "r1")],
            ["finding:replicas_share_a_host", "redundancy_lost:pool data"],
        ),
        ([setting("pg_num", 4096)], ["finding:too_many_pgs"]),
        ([("osd pool create", {"pool": "new", "size": 1})], ["finding:single_replica"]),
        ([option("bluestore_ignore_data_csum", "true")], ["finding:harmful_option"]),
        ([option("osd_max_object_size", "1024")], ["finding:harmful_option"]),
        ([option("bluestore_ignore_data_csum", "False")], []),
        ([option("debug_osd", "20")], []),
        ([setting("size", 4)], []),
    ],
)
def test_a_change_of_a_sound_cluster_has_the_risks_of_its_result(commands, expected):
    assert entries(view_of(), *commands) == expected


@pytest.mark.parametrize(
    ("hosts", "pool", "commands"),
    [
        (4, {"size": 1, "min_size": 1}, [setting("size", 3)]),
        (4, {"size": 2, "min_size": 1}, [setting("size", 3), setting("min_size", 2)]),
        (4, {"size": 2, "min_size": 1}, [setting("pg_num", 256)]),
        (4, {"crush_rule": 1}, [setting("crush_rule", "r0")]),
        (4, {"crush_rule": 1}, [("osd pool create", {"pool": "new", "rule": "r1"})]),
        (2, {}, [setting("size", 2)]),
    ],
)
def test_what_mends_a_pool_or_makes_nothing_worse_has_no_risk(hosts, pool, commands):
    assert entries(view_of(hosts, **pool), *commands) == []


def test_min_size_is_not_raised_before_the_replicas_exist():
    commands = setting("size", 3), setting("min_size", 2)
    assert entries(view_of(size=1, min_size=1), *commands) == ["pgs_inactive:pool data"]


def test_an_old_reading_does_not_excuse_a_harmful_value():
    options = Options([Setting("osd", "objectstore_blackhole", "true")], {})
    assert entries(view_of(), option("objectstore_blackhole", "true"), options=options)
    assert not entries(view_of(), option("debug_osd", "1"), options=options)


@pytest.mark.refuses("config_option delete")
def test_an_option_is_not_removed_while_the_cluster_needs_it():
    view = view_of(pg_num=4096, pg_num_target=4096)
    defaults = {"mon_max_pg_per_osd": "250", "osd_max_pg_per_osd_hard_ratio": "3"}
    options = Options([Setting("global", "mon_max_pg_per_osd", "1000")], defaults)
    plan = ConfigOptionRequestFactory(view).delete("global:mon_max_pg_per_osd")
    with pytest.raises(Conflict, match=r"accept_risks: finding:too_many_pgs$"):
        require_accepted(NOTHING_ACCEPTED, risks(view, *plan.commands, options=options))


def test_a_new_check_guards_changes_without_further_code():
    @check(WARNING, "A pool is too wide", "It wastes space.", "")
    def too_wide(osd_map: OsdMap):
        yield from (Found(it.name, "", it.name) for it in osd_map.pools if it.size > 3)

    assert entries(view_of(), setting("size", 4), checks=[too_wide]) == ["finding:too_wide"]


@pytest.mark.refuses("pg repair", "osd repair")
@pytest.mark.parametrize("command", [("pg repair", {"pgid": "1.0"}), ("osd repair", {"who": "0"})])
@pytest.mark.parametrize(
    ("shards", "expected"),
    [
        ([good(0), good(1), bad(2)], []),
        ([good(0), good(1, "0x2"), bad(2)], ["data_lost"]),
        (None, ["cannot_check"]),
    ],
)
def test_a_repair_needs_a_known_good_replica(monkeypatch, command, shards, expected):
    """Ceph's list of the damage is scripted. tests/osds/test_pg_repair.py has a real, safe repair."""
    view = view_of()
    objects = [InconsistentObject("a", [], shards)] if shards else []
    monkeypatch.setattr(repairs, "inconsistent_objects", lambda *_: InconsistentPg(1, objects))
    monkeypatch.setattr(repairs, "_inconsistent_on", lambda *_: ["1.0"])
    pg = SimpleNamespace(pgid="1.0", state="active+clean+inconsistent")
    monkeypatch.setattr(type(view.placement_groups), "one", lambda *_: (pg, None))
    assert [risk.code for risk in repairs.risks_of(Change(view, [command]))] == expected
