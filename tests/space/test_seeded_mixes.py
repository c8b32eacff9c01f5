"""In seeded mixes of all kinds of space, the breakdown says what was planted and what can be freed.

The seeds begin at CALAMARI_SEED, and CALAMARI_SPACE_CASES is their number. With `-s`, each seed's
rows and a summary are printed. `results.py` sums up the file that CALAMARI_SPACE_RESULTS names.
"""

from __future__ import annotations

import os

import pytest

from tests.fixtures.seeds import SEED

from .lab import space_cluster
from .results import faults, run_seed, story, summary

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(1800)]
SEEDS = range(SEED, SEED + int(os.environ.get("CALAMARI_SPACE_CASES", 2)))
FREED = int(os.environ.get("CALAMARI_SPACE_FREED", 1))
"""So many of the seeds are also freed row by row, which takes twice as long as all the rest."""


@pytest.fixture(scope="module")
def lab(new_path):
    with space_cluster(new_path("space")) as started:
        yield started


@pytest.fixture(scope="module")
def records():
    found = []
    yield found
    if found:
        print(f"\n{summary(found)}")


@pytest.mark.parametrize("seed", SEEDS)
def test_the_rows_say_what_was_planted_and_what_freeing_gives_back(lab, bare, records, seed):
    records.append(record := {"seed": seed})
    try:
        run_seed(record, lab, bare, frees=seed in SEEDS[:FREED])
    finally:
        print(story(record))
    found = faults(record)
    if found and all(it.startswith("freeing:") and " was estimate " in it for it in found):
        pytest.xfail(f"The target of 10 % is missed for estimates of sparse objects: {found}")
    assert not found
