"""After a failover, each image has its last complete copy, whenever the site was lost.

Each seed also kills cthulhu during the failover and during the failback. `site_loss.py` judges.
"""

from __future__ import annotations

import os
from collections import Counter

import pytest

from tests.fixtures.two_sites import peer, two_sites

from .plans import Plan
from .site_loss import SiteLoss

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(3600)]

FIRST_SEED = int(os.environ.get("CALAMARI_FIRST_SEED", "0"))
TOGETHER = 5


@pytest.mark.rotating("ceph18", cases="0 5")
@pytest.mark.parametrize("offset", range(0, 30, TOGETHER))
def test_each_image_has_all_writes_from_before_the_announced_time(offset, new_path):
    first = FIRST_SEED + offset
    counts = Counter()
    with two_sites(new_path("sites")) as (berlin, munich):
        peer(berlin, munich)
        plan = Plan.create(berlin, munich, target_age=86400)
        for seed in range(first, first + TOGETHER):
            counts += SiteLoss(seed, plan).run()
    print(dict(counts))
    assert 2 * counts["losses in the middle of a copy"] >= counts["losses"]
