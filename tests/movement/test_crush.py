"""The model maps PGs exactly as Ceph's crushtool does."""

from __future__ import annotations

import json
import re
import subprocess

import msgspec
import numpy as np
import pytest

from cthulhu.movement.messages import Changes, Survey
from cthulhu.movement.model.dumps import CrushDump
from cthulhu.movement.model.editing import changed
from cthulhu.movement.model.jobs import layout_of
from cthulhu.movement.model.mapper import Mapper
from tests.fixtures.seeds import rounds, seeded

from .generated import NONE, ONE, RULES, dump_of, generate

pytestmark = pytest.mark.thorough
INPUTS = 200


def by_crushtool(file, rule, reweights):
    weights = [word for osd, it in reweights.items() for word in ("--weight", str(osd), str(it))]
    given = f"--test --show-mappings --rule {rule} --num-rep {RULES[rule].size} --max-x {INPUTS - 1} --min-x 0"
    text = subprocess.check_output(["crushtool", "-i", file, *given.split(), *weights], text=True)
    return [
        [osd for osd in json.loads(found) if osd != NONE] for found in re.findall(r"\[.*\]", text)
    ]


@pytest.mark.parametrize("seed", rounds(40, 2))
def test_each_kind_of_rule_with_weight_sets_old_tunables_and_osds_that_are_out(tmp_path, seed):
    chance = seeded(seed)
    cluster = generate(tmp_path, chance)
    reweights = {
        osd: chance.choice((0, 0, 0.25, 0.75)) for osd in chance.sample([*cluster.disks], 12)
    }
    reweights |= {osd: 0 for osd, it in cluster.disks.items() if it["host"] == "host00"}
    crush = msgspec.convert(cluster.crush, CrushDump)
    weights = np.array([*(int(reweights.get(osd, 1) * ONE) for osd in cluster.disks), 0])
    mapper = Mapper(crush, crush.weight_set_of(0), weights)
    for rule in crush.rules:
        ours = mapper.place(rule, RULES[rule.rule_id].size, np.arange(INPUTS)).tolist()
        theirs = by_crushtool(cluster.crush_file, rule.rule_id, reweights)
        assert [[osd for osd in row if osd >= 0] for row in ours] == theirs, RULES[rule.rule_id]


def test_a_new_weight_reaches_the_buckets_above_and_their_shadows(tmp_path):
    cluster = generate(tmp_path, seeded("weights"))
    ours = changed(layout_of(cluster.reading()), Changes(crush_weights={4: ONE // 2})).crush
    file = cluster.crush_file
    subprocess.run(
        ["crushtool", "-i", file, "--reweight-item", "osd.4", "0.5", "-o", file],
        check=True,
        capture_output=True,
    )
    assert ours.buckets == msgspec.convert(dump_of(file), CrushDump).buckets


@pytest.mark.parametrize("seed", rounds(10, 1))
def test_the_loss_of_each_host_and_rack_equals_marking_its_osds_out(tmp_path, seed):
    cluster = generate(tmp_path, seeded(seed), fullest=0.6)
    domains = cluster.ask(Survey()).domains
    assert {it.id for it in domains} == {
        it[kind] for it in cluster.disks.values() for kind in ("host", "rack")
    }
    for domain in seeded(seed).sample(domains, 6):
        lost = {osd for osd, it in cluster.disks.items() if it[domain.type] == domain.id}
        cluster.change(Changes(reweights={osd: 0 if osd in lost else ONE for osd in cluster.disks}))
        left = {
            pgid: len({*osds} - lost - {NONE})
            for pgid, osds in cluster.acting.items()
            if lost & {*osds}
        }
        blocked = sum(count < cluster.rule_of(pgid).size - 1 for pgid, count in left.items())
        assert (domain.pgs_unavailable, domain.pgs_degraded) == (blocked, len(left) - blocked)
        assert domain.fullest_percent == pytest.approx(
            100 * max(cluster.fills(cluster.up()).values()), abs=0.01
        )


def test_a_pool_of_an_unsupported_bucket_is_named_and_left_alone(tmp_path):
    cluster = generate(tmp_path, seeded("straw"), rules=[0])
    reading = cluster.up()
    cluster.crush["buckets"][0]["alg"] = "straw"
    cluster.up = lambda: reading
    capacity = cluster.ask(Survey()).capacity
    assert capacity.imbalance_bytes == 0
    assert "has the algorithm straw, not straw2" in capacity.warnings[0]
