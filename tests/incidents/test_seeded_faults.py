"""Faults on real daemons with a client: the faulty object is the first suspect."""

from __future__ import annotations

import random
import time

import pytest

from .conftest import by_key
from .faults import blind, hard, reported
from .faults import seeded as kinds
from .faults.seeded import KINDS
from .replay import score
from .trial import LEARNING, seeded, trial

pytestmark = [
    pytest.mark.slow,
    pytest.mark.rotating("ceph20"),
    pytest.mark.alone,
    pytest.mark.timeout(7200),
]

WITH_A_KEY = (
    kinds.slow_disk,
    kinds.lossy_link,
    reported.hardware.dead_disk,
    reported.load.guest_benchmark,
    kinds.damaged_shard,
    reported.changes.unevenly_full,
    reported.load.hasty_rebalancing,
    kinds.wrong_mtu,
    kinds.flapping_host,
    kinds.harmful_option,
)


def test_each_kind_of_fault_is_named(lab, server):
    lab.losses = (15,)  # a loss of 5 % does not always delay operations enough for an incident
    scores = [score(*trial(lab, server, *seeded(lab, number))) for number in range(len(KINDS))]
    assert not [it for it in scores if not it.is_right or it.wrongly_strong]


def recorded(lab, server, name, fault, chance):
    recording, shown = trial(lab, server, fault, chance)
    recording.save(name)
    print(name, found := score(recording, shown), flush=True)
    return found


@pytest.mark.soak
def test_31_of_the_34_known_faults_are_named(lab, server):
    """The last seeded one is a third harmful option, so that each of them is tried."""
    scores = [
        recorded(lab, server, f"hard/{it.__name__}", it, random.Random(0)) for it in hard.FAULTS
    ]
    for number in (*range(19), 20):
        fault, chance = seeded(lab, number)
        scores.append(recorded(lab, server, f"seeded/{number:02}_{fault.__name__}", fault, chance))
    assert sum(it.is_right for it in scores) >= 31
    assert not [it for it in scores if it.wrongly_strong]


@pytest.mark.soak
@pytest.mark.parametrize("group", ["reported", "blind"])
def test_three_quarters_of_the_faults_from_public_reports_are_named(lab, server, group):
    faults = {"reported": reported.FAULTS, "blind": blind.FAULTS}[group]
    scores = [
        recorded(lab, server, f"{group}/{fault.__name__}", fault, random.Random(0))
        for fault in faults
    ]
    assert sum(it.is_right for it in scores) >= 0.75 * len(scores)
    assert sum(bool(it.wrongly_strong) for it in scores) <= 1
    assert not [it for it in scores if it.harmful_steps]


@pytest.mark.soak
def test_with_a_read_only_key_nothing_wrong_gets_strong_evidence_or_a_step(lab):
    server = by_key(lab)
    time.sleep(LEARNING)
    lab.losses = (15,)
    for fault in WITH_A_KEY:
        found = score(*trial(lab, server, fault, random.Random(f"key {fault.__name__}")))
        print(fault.__name__, found, flush=True)
        assert not found.wrongly_strong
        assert not found.harmful_steps
