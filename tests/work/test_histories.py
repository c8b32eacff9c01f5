"""In seeded histories on the model, all hosts that are called safe can stop together, no setting is
left or fought over, and nothing waits without an alert. `history.py` checks that."""

from __future__ import annotations

import os

import pytest

from .history import History

FIRST_SEED = int(os.environ.get("CALAMARI_FIRST_SEED", "0"))
HARD_SEEDS = 333, 9290, 9360, 9586, 11966
"""An OSD that returns after its PG's statistics, a higher `min_size` beside an OSD that is down and
out, a PG that moves to a granted host which is down, a new pool during a restart, and a restart right
after PGs have moved."""


@pytest.mark.thorough
@pytest.mark.parametrize("seed", [*range(12), *HARD_SEEDS])
def test_a_few_histories(site):
    History(site).run()


@pytest.mark.slow
@pytest.mark.rotating
@pytest.mark.blocking(cases="*0")
@pytest.mark.parametrize("seed", range(FIRST_SEED, FIRST_SEED + 2000))
def test_many_histories(site, record_property):
    history = History(site)
    history.run()
    record_property("counts", dict(history.counts))
