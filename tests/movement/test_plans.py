"""On random CRUSH maps and pools, no move breaks a failure domain, loses a replica or overfills an
OSD, at the end or on the way. The monitors and the backfills are imitated (`generated.py`)."""

from __future__ import annotations

from collections import Counter

import pytest

from calamari_api.resources.movement_plan import MovementPlanInput, NewDisks, RuleChange
from cthulhu.errors import Invalid
from cthulhu.movement.messages import (
    Changes,
    Evaluate,
    OldClient,
    Pin,
    Release,
    Remember,
    Survey,
    Task,
)
from cthulhu.movement.model.jobs import carry_out
from tests.fixtures.seeds import rounds, seeded

from .generated import NONE, TIB, generate

pytestmark = pytest.mark.thorough
PER_OSD = 4


def release(**given):
    return Release(
        **{
            "balances": False,
            "budget": None,
            "late": Changes(),
            "per_osd": PER_OSD,
            "most": None,
            "plan": "first",
        }
        | given
    )


def evaluate(cluster, kind="change", **goal):
    return cluster.ask(Evaluate(MovementPlanInput(kind=kind, **goal)))


def move(cluster, chance, unpinned=(), **given):
    """Passes until all has arrived; most backfills end between two."""
    replicas = {pgid: len({*osds} - {NONE}) for pgid, osds in cluster.acting.items()}
    moved = 0
    for _ in range(300):
        found = cluster.ask(release(**given))
        assert (found.stop, found.hindrance, found.blocked) == ("", "", "")
        moved += found.bytes_released
        moving, up = cluster.moving(), cluster.up()
        if not (moving or found.pgs_left or found.entries):
            return moved
        paced = Counter(
            osd for pgid, osds in moving.items() if pgid not in unpinned for osd in {*osds}
        )
        assert max(paced.values(), default=0) <= PER_OSD
        assert max(cluster.fills(up, cluster.acting).values()) < 0.9
        for pgid in moving:
            assert cluster.is_legal(pgid, up[pgid]), (pgid, cluster.acting[pgid], up[pgid])
            assert len({*up[pgid]} - {NONE}) >= replicas[pgid]
            cluster.acting[pgid] = up[pgid] if chance.random() < 0.8 else cluster.acting[pgid]
    raise AssertionError("It does not end")


def pin(cluster, changes):
    home = cluster.ask(Remember()).home
    cluster.change(changes)
    while (found := cluster.ask(Pin(home))).entries:
        pass
    assert sorted(cluster.moving()) == sorted(found.unpinned)
    return found.unpinned


def change(cluster, chance, accepted=(), **goal):
    found = evaluate(cluster, **goal)
    assert [risk.code for risk in found.plan.risks] == list(accepted)
    assert accepted or found.plan.refusal is None
    unpinned = pin(cluster, found.early)
    move(cluster, chance, unpinned, late=found.late)
    unpinned += pin(cluster, found.late)
    move(cluster, chance, unpinned)
    assert {*unpinned} <= {*found.plan.unpinned}
    return found.plan


def add_foreign_upmap(cluster):
    """Onto the fullest OSD, from which balancing would like to take it."""
    fills = cluster.fills(cluster.acting)
    for target in sorted(fills, key=fills.get, reverse=True):
        for pgid, osds in cluster.acting.items():
            source = [
                osd
                for osd in osds
                if osd != NONE
                and osd != target
                and cluster.disks[osd] | {"size": 0} == cluster.disks[target] | {"size": 0}
            ]
            if (
                source
                and target not in osds
                and fills[target] + cluster.shards[pgid] / cluster.disks[target]["size"] < 0.88
            ):
                cluster.set_upmaps({pgid: [(source[0], target)]})
                cluster.acting = cluster.up()
                return pgid, (source[0], target)
    raise AssertionError("No PG can be moved within its host")


@pytest.mark.parametrize("seed", rounds(60, 2))
@pytest.mark.slow
@pytest.mark.smoke(cases="round0")
@pytest.mark.blocking
def test_balancing_gives_what_its_plan_says_and_keeps_the_upmaps_of_others(tmp_path, seed):
    chance = seeded(seed)
    cluster = generate(tmp_path, chance)
    pgid, pair = add_foreign_upmap(cluster)
    plan = evaluate(cluster, "balance").plan
    assert plan.usable_bytes_after > plan.usable_bytes
    assert move(cluster, chance, balances=True) == pytest.approx(plan.bytes_to_move, rel=1e-4)
    after = {osd.id: osd.percent_after / 100 for osd in plan.osds}
    assert cluster.fills(cluster.acting) == pytest.approx(after, abs=1e-3)
    assert pair in cluster.upmaps[pgid]


@pytest.mark.slow
@pytest.mark.blocking
def test_a_step_of_the_slider_gives_its_gain_within_its_bytes(tmp_path):
    cluster = generate(tmp_path, seeded("slider"), rules=[0, 4])
    steps = cluster.ask(Survey()).capacity.balancing
    assert len(steps) > 5
    for step in steps[::4]:
        plan = evaluate(cluster, "balance", max_bytes=step.moved_bytes).plan
        assert plan.bytes_to_move <= step.moved_bytes
        assert plan.usable_bytes_after >= 0.99 * step.usable_bytes


@pytest.mark.parametrize("seed", rounds(60, 2))
@pytest.mark.slow
@pytest.mark.blocking
def test_one_host_is_added_and_another_drained(tmp_path, seed):
    chance = seeded(seed)
    cluster = generate(tmp_path, chance, fullest=0.6)
    # With 50 tries, CRUSH may miss the rack that the drain makes small, and the plan is refused
    cluster.crush["tunables"]["choose_total_tries"] = 200
    new, old = (
        [osd for osd, it in cluster.disks.items() if it["host"] == name]
        for name in ("host00", "host11")
    )
    cluster.change(Changes(crush_weights=dict.fromkeys(new, 0)))
    cluster.acting = cluster.up()
    scale = 0.75 / max(cluster.fills(cluster.acting).values())
    cluster.shards = {pgid: round(size * scale) for pgid, size in cluster.shards.items()}
    # A rule that first chooses hosts still chooses one whose OSDs are out, so that is refused
    mark_out = chance.random() < 0.3 and all(
        it["crush_rule"] != 6 for it in cluster.osd_map["pools"]
    )
    change(cluster, chance, add=["host00"], drain=["host11"], mark_out=mark_out)
    fills = cluster.fills(cluster.acting)
    assert not any(fills[osd] or cluster.weight(osd) for osd in old)
    assert all(cluster.weight(osd) for osd in new)


def test_an_addition_leaves_no_pin_and_keeps_a_colleagues_upmap(tmp_path):
    cluster = generate(tmp_path, seeded("clean"), rules=[0, 4], fullest=0.5)
    cluster.change(Changes(crush_weights={1: 0}))
    cluster.acting = cluster.up()
    pgid, pair = add_foreign_upmap(cluster)
    change(cluster, seeded("clean"), add=["osd.1"])
    assert cluster.upmaps == ({pgid: [pair]} if pair[0] in cluster.raw()[pgid] else {})


def test_a_drain_that_was_begun_with_osd_out_is_taken_over(tmp_path):
    cluster = generate(tmp_path, seeded("storm"), rules=[0], fullest=0.5)
    cluster.change(Changes(reweights={1: 0, 2: 0}))
    assert evaluate(cluster, "take_over").plan.risks
    plan = change(cluster, seeded("storm"), ["redundancy_lost"], drain=["1", "2"], mark_out=True)
    assert plan.pgs_unpinned == 0
    assert (cluster.upmaps, cluster.weight(1)) == ({}, 0)


def test_a_stricter_rule_comes_after_the_data_and_another_class_is_refused(tmp_path):
    cluster = generate(tmp_path, seeded("rule"), rules=[0], fullest=0.4)
    found = evaluate(cluster, rules=[RuleChange("pool0", "r1")])
    assert (found.late.rules, found.plan.pgs_unpinned) == ({0: 1}, 0)
    change(cluster, seeded("rule"), rules=[RuleChange("pool0", "r1")])
    assert all(cluster.is_legal(pgid, osds) for pgid, osds in cluster.acting.items())
    plan = evaluate(cluster, rules=[RuleChange("pool0", "r2")]).plan
    assert plan.refusal


def test_a_drain_is_refused_if_replicas_would_be_lost_or_osds_too_full(tmp_path):
    cluster = generate(tmp_path, seeded("refused"), rules=[1], fullest=0.85)
    racks = sorted({it["rack"] for it in cluster.disks.values()})
    assert "would lose a replica" in evaluate(cluster, drain=racks[2:]).plan.refusal
    hosts = sorted({it["host"] for it in cluster.disks.values() if not it["host"].endswith("0")})
    plan = evaluate(cluster, drain=hosts).plan
    assert ("backfillfull_ratio" in plan.refusal, plan.risks) == (True, [])


def test_it_stops_when_a_colleagues_change_leaves_no_room(tmp_path):
    cluster = generate(tmp_path, seeded("stop"), rules=[0], fullest=0.7)
    late = evaluate(cluster, drain=["host00"]).late
    assert cluster.ask(release(late=late)).entries
    cluster.change(Changes(reweights=dict.fromkeys(list(cluster.disks)[16:], 0)))
    for _after_a_crash_too in range(2):
        found = cluster.ask(release(late=late))
        assert ("backfillfull_ratio" in found.stop, found.entries) == (True, {})


def test_nothing_is_released_while_an_osd_is_down_or_beyond_the_throttle(tmp_path):
    cluster = generate(tmp_path, seeded("held"))
    assert len(cluster.ask(release(balances=True, most=0)).entries) == 0
    assert len(cluster.ask(release(balances=True, most=1)).entries) == 1
    cluster.osd_map["osds"][cluster.acting["0.0"][0]]["up"] = 0
    found = cluster.ask(release(balances=True))
    assert (found.hindrance.startswith("Waiting until osd."), found.entries) == (True, {})


@pytest.mark.slow
@pytest.mark.blocking
def test_disks_that_do_not_exist_yet_add_usable_and_safe_capacity(tmp_path):
    cluster = generate(tmp_path, seeded("what if"), rules=[0, 4], pgs=256)
    before = cluster.ask(Survey()).capacity
    disks = [NewDisks(f"new{rack}", 6, 3 * TIB, "hdd", f"rack{rack}") for rack in range(3)]
    plan = evaluate(cluster, new_disks=disks).plan
    assert plan.usable_bytes_after > before.usable_bytes
    assert plan.safe_bytes_after > before.safe_bytes
    assert [
        (osd.percent, osd.percent_after > 0) for osd in plan.osds if osd.host.startswith("new")
    ] == [(0, True)] * 18
    with pytest.raises(Invalid, match="Name the parent of the new host"):
        evaluate(cluster, new_disks=[NewDisks("new", 1, TIB)])


@pytest.mark.parametrize(
    ("goal", "field", "message"),
    [
        ({"drain": ["hots00"]}, "drain", "neither an OSD nor a CRUSH bucket"),
        ({"add": ["host00"]}, "add", "have a CRUSH weight already"),
        ({"add": ["osd.0"], "drain": ["host00"]}, "drain", "cannot be drained and get a weight"),
        ({"rules": [RuleChange("pool0", "r4")]}, "rules", "another type of pool"),
    ],
)
def test_a_wrong_name_is_an_error_of_its_field(tmp_path, goal, field, message):
    with pytest.raises(Invalid, match=message) as raised:
        evaluate(generate(tmp_path, seeded("names"), rules=[0]), **goal)
    assert raised.value.field == field


def test_old_clients_are_named(tmp_path):
    cluster = generate(tmp_path, seeded("old"), rules=[0])
    cluster.osd_map["require_min_compat_client"] = "jewel"
    reading = cluster.reading()
    reading.old_clients = [OldClient("client.vm at 10.0.0.7", "jewel", False)]
    plan = carry_out(Task(Evaluate(MovementPlanInput(kind="balance")), reading, b"")).plan
    assert (
        "Upgrade client.vm at 10.0.0.7 (jewel), and then run `ceph osd set-require-min"
        in plan.refusal
    )
