"""Disruptions in quick succession cause no outage. tests/maintenance/test_bursts.py has a hundred."""

from __future__ import annotations

import pytest

from tests.fixtures.deployed import Deployed

from .bursts import run_bursts
from .writing_client import POOL

pytestmark = [pytest.mark.slow, pytest.mark.blocking]


def test_a_burst_through_all_entry_points_leaves_every_pg_active(orch: Deployed) -> None:
    outcomes = run_bursts(orch, [1], drains=False)
    assert {outcome.split()[2] for outcome in outcomes} == {"accepted", "refused"}
    orch.says("config set mon mon_allow_pool_delete true")
    orch.says(f"osd pool rm {POOL} {POOL} --yes-i-really-really-mean-it")
    orch.says("config rm mon mon_allow_pool_delete")
    orch.wait_until_settled()
