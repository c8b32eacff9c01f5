"""In seeded histories of commands, no write is lost unless a risk named it. `history.py` checks that.

Five histories run side by side, each with images and a plan of its own. They share the failures of
their two clusters, because each of those takes a minute.
"""

from __future__ import annotations

import os
import random
from collections import Counter
from concurrent.futures import ThreadPoolExecutor

import pytest

from tests.fixtures.mirrored_images import mirrored_images
from tests.fixtures.two_sites import peer, two_sites

from .history import History, specs_of

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(2400)]

FIRST_SEED = int(os.environ.get("CALAMARI_FIRST_SEED", "0"))
TOGETHER = 5


def in_all(histories, alive, action):
    with ThreadPoolExecutor(len(histories)) as threads:
        runs = [
            threads.submit(history.with_clients, alive, getattr(history, action))
            for history in histories
        ]
        for run in runs:
            run.result()


@pytest.mark.blocking("ceph20", cases="0")
@pytest.mark.parametrize("first", range(FIRST_SEED, FIRST_SEED + 20, TOGETHER))
def test_no_write_is_lost_without_a_risk_that_covers_it(first, new_path):
    seeds, chance = range(first, first + TOGETHER), random.Random(first)
    with two_sites(new_path("sites")) as sites:
        peer(*sites, namespaces=tuple(f"seed-{seed}" for seed in seeds))
        mirrored_images(*sites, [spec for seed in seeds for spec in specs_of(seed)])
        histories = [History(seed, *sites) for seed in seeds]
        both = [site.name for site in sites]
        in_all(histories, both, "take_steps")
        for failure in chance.sample(["daemon", "site"], 2):
            failing, other = chance.sample(sites, 2)
            print("failing:", failure, failing.name)
            if failure == "site":
                failing.lose()
                in_all(histories, [other.name], "take_steps")
                # Few random steps accept a loss, and without one the announced time is not tested
                if not any(history.counts["promotions with a loss"] for history in histories):
                    in_all(histories, [other.name], "promote_all")
                failing.come_back()
            # Either way, mirroring now goes in one direction only
            failing.stop_mirror()
            in_all(histories, both, "take_steps")
            failing.start_mirror()
        in_all(histories, both, "take_steps")
        in_all(histories, both, "finish")
    counts = sum((history.counts for history in histories), Counter())
    print(dict(counts))
    assert counts["promotions with a loss"]
