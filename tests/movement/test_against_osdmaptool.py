"""On generated clusters, the model's answers equal those of osdmaptool of Ceph 20, or are unknown.

Each cluster is asked where its PGs are, which upmaps survive, and what the loss of a bucket does. A
quarter also get balanced, and a quarter a drain or a new weight. Printed with `-s`: how many answers were unknown.
"""

from __future__ import annotations

from collections import Counter

import pytest

from calamari_api.resources.movement_plan import MovementPlanInput, WeightChange
from cthulhu.errors import Invalid
from cthulhu.movement.model import balancing, failures, goals, knowledge
from cthulhu.movement.model.destination import Destination
from cthulhu.movement.model.editing import changed
from cthulhu.movement.model.jobs import layout_of
from cthulhu.movement.model.pinning import home_now, pins
from tests.fixtures.seeds import SEED, seeded

from .any_cluster import FAMILIES, NONE, generate
from .judge import OSD_SIZE, Case, Crashed, has_corrupt_tree

pytestmark = pytest.mark.thorough


def assert_placed_as(judged, layout, placed):
    """Without the OSDs that are down. The order of replicas only tells the primary."""
    for row, osds in enumerate(placed.tolist()):
        pgid = layout.pgid(row)
        ours = [osd if osd >= 0 and layout.is_up[osd] else NONE for osd in osds]
        theirs = [*judged.up[pgid], *[NONE] * layout.width][: layout.width]
        if not layout.is_erasure[row]:
            ours, theirs = sorted(ours), sorted(theirs)
        assert ours == theirs, pgid


def compare_mappings_and_upmaps(case):
    layout = layout_of(case.reading(is_cleaned=False))
    osds, lengths = layout.crush_result
    for row in range(len(osds)):
        pgid = layout.pgid(row)
        ours = [osd if osd >= 0 else NONE for osd in osds[row, : lengths[row]].tolist()]
        assert ours == case.now.raw[pgid], pgid
        left = layout.kept_upmaps(row)
        kept = case.now.osd_map
        assert (left.pairs, left.whole) == (kept.items.get(pgid, []), kept.wholes.get(pgid)), pgid
    assert_placed_as(case.now, layout, layout.up)


def compare_losses(case, layout, reading, chance):
    kind = chance.choice(("host", "host", "host", "rack", "datacenter"))
    buckets = [node for node in layout.crush.nodes if node.type_name == kind and node.items]
    rows = list(failures.Losses(layout, layout.entries, layout.acting, reading).of(buckets))
    for row in [chance.choice(rows)]:
        lost = set(case.cluster.osds_below(row.id))
        after, expected = case.mapped.without(lost), Counter()
        for pgid in case.now.up:
            pool, members = case.now.pool_of(pgid), case.now.members(pgid)
            left = len([osd for osd in members if osd not in lost])
            is_down = left < (pool.k or 1)
            expected["unavailable"] += left < pool.min_size
            expected["down"] += is_down
            expected["degraded"] += pool.min_size <= left < len(members)
            expected["cannot_heal"] += is_down or len(after.members(pgid)) < pool.size
        assert {name: getattr(row, f"pgs_{name}") for name in expected} == expected, row.id
        data, osds = case.data_of(after), after.osd_map.osds
        fills = [100 * data[number] / OSD_SIZE for number, osd in enumerate(osds) if osd.reweight]
        assert row.fullest_percent == pytest.approx(max(fills, default=None), abs=0.02), row.id
        if expected["unavailable"] or expected["cannot_heal"]:
            assert not row.verdict.is_ok, row.id


def compare_balancing(case, layout):
    """The monitors keep every upmap of a plan."""
    plan = balancing.plan(layout, None, layout.entries)
    entries = {layout.pgid(row): pairs for row, pairs in plan.entries().items()}
    items = {pg: pairs for pg, pairs in (case.now.osd_map.items | entries).items() if pairs}
    assert_placed_as(case.now.after(items=items), layout, plan.placed())


def compare_change(case, layout, chance):
    """Returns whether the model could calculate it."""
    hosts = [name for name, each in case.cluster.buckets.items() if name.startswith("host")]
    host = chance.choice(hosts)
    goal = chance.choice(
        (
            {"drain": [host]},
            {"drain": [host], "mark_out": True},
            {"weights": [WeightChange(case.cluster.osds_below(host)[0], chance.choice((0.5, 3)))]},
        )
    )
    given = MovementPlanInput(kind="change", **goal)
    try:
        found = goals.weights_of(layout, given)
        interim = changed(layout, found.early)
        final = changed(interim, found.late)
    except Invalid as error:
        if not any(
            word in error.detail for word in ("is down", "is uniform", "neither", "size of")
        ):
            raise
        return "is uniform" not in error.detail
    judged = case.now.changed(found.early)
    assert_placed_as(judged, interim, interim.up)
    held, items = interim.up.copy(), dict(judged.osd_map.items)
    for row, pairs, placed in pins(interim, interim.up, home_now(layout)):
        if pairs is not None:
            held[row], items[layout.pgid(row)] = placed, pairs
    assert_placed_as(judged.after(items={pg: it for pg, it in items.items() if it}), interim, held)
    judged = judged.changed(found.late)
    destination = Destination(final, layout.entries)
    entries = {layout.pgid(row): pairs for row, pairs in destination.entries().items() if pairs}
    judged = judged.after(items=entries)
    assert_placed_as(judged, final, destination.placed)
    if not destination.why_impossible(layout.up, found.drained):
        drained = set(case.cluster.osds_below(host) if "drain" in goal else ())
        assert drained.isdisjoint(osd for osds in judged.up.values() for osd in osds)
    return True


def compare(directory, numbers, seed=SEED):
    unknown = Counter()
    for number in numbers:
        chance = seeded(f"cluster {number}", seed)
        cluster = generate(chance, FAMILIES[number % len(FAMILIES)])
        try:
            case = Case(directory, chance, cluster)
            reading = case.reading()
            layout = layout_of(reading)
            if has_corrupt_tree(case.written.crush) and knowledge.incalculable_pools(layout):
                unknown["clusters"] += 1
                continue
            compare_mappings_and_upmaps(case)
            assert knowledge.why_unreported(layout, reading) == ""
            assert knowledge.incalculable_pools(layout) == {}
            compare_losses(case, layout, reading, chance)
            if (question := chance.randrange(4)) == 0:
                compare_balancing(case, layout)
            elif question == 1:
                unknown["changes"] += not compare_change(case, layout, chance)
        except BaseException as error:
            if isinstance(error, Crashed) and has_corrupt_tree((directory / "crush").read_bytes()):
                unknown["to Ceph"] += 1
                continue
            error.add_note(f"Cluster {number}, {cluster.family}; its files are in {directory}")
            raise
    print(f"{len(numbers)} clusters; unknown: {dict(unknown)}")


@pytest.mark.parametrize("first", range(0, 100, 20))
@pytest.mark.slow
@pytest.mark.blocking
def test_a_hundred_clusters(tmp_path, first):
    compare(tmp_path, range(first, first + 20))


def test_a_pg_upmap_to_an_osd_that_is_out_also_suspends_the_upmap_of_the_primary(tmp_path):
    compare(tmp_path, (1147, 1389), seed=16580953)


def test_the_loss_of_the_target_of_an_idle_pair_takes_the_pg_upmap_along(tmp_path):
    compare(tmp_path, (777, 918), seed=3436954)


def test_a_loss_can_change_a_take_that_only_fills_what_an_earlier_one_has_left(tmp_path):
    compare(tmp_path, (1919,), seed=13145178)


def test_a_loss_counts_the_pairs_that_the_monitors_drop_only_in_their_next_pass(tmp_path):
    compare(tmp_path, (1487,), seed=9648958)


@pytest.mark.slow
@pytest.mark.rotating
@pytest.mark.timeout(900)
@pytest.mark.parametrize("first", range(100, 2000, 100))
def test_the_rest_of_two_thousand_clusters(tmp_path, first):
    compare(tmp_path, range(first, first + 100))
