"""Seeded faults on real daemons with a client: the faulty object is the first suspect."""

from __future__ import annotations

import os
import random
import time

import pytest

from .conftest import keep
from .faults import KINDS
from .trial import trial

pytestmark = [pytest.mark.slow, pytest.mark.long, pytest.mark.timeout(5400)]

SEED = int(os.environ.get("CALAMARI_SEED", "0"))
LEARNING = 75
"""Seconds in which the servers see what is usual."""


def run(lab, servers, numbers):
    time.sleep(LEARNING)
    results = []
    for number in numbers:
        lab.options_tried = number // len(KINDS)
        chance = random.Random(f"{SEED} {number}")
        results.append(trial(lab, servers, KINDS[number % len(KINDS)], chance))
        print(results[-1], flush=True)
    return results


def wrong(results):
    return [it for it in results if not it["agents"]["is_right"]]


def test_each_kind_of_fault_is_named(lab, servers):
    assert not wrong(run(lab, {"agents": servers["agents"]}, range(len(KINDS))))


@pytest.mark.soak
@pytest.mark.parametrize("half", [0, 1])
def test_nine_of_ten_faults_are_named(lab, servers, half):
    """Twenty in all. The last is a third harmful option, so that each of them is tried."""
    results = run(lab, servers, [*range(19), 20][half::2])
    keep(f"faults_{half}", results)
    assert len(wrong(results)) <= 1
