"""A hundred bursts of stop, restart, maintenance and drain, while a client writes."""

from __future__ import annotations

import pytest

from tests.fixtures.ceph import NewPath
from tests.fixtures.deployed import deploy
from tests.fixtures.rack import own_rack
from tests.fixtures.seeds import SEED

from .bursts import run_bursts

pytestmark = [pytest.mark.slow, pytest.mark.soak, pytest.mark.timeout(3600)]


@pytest.mark.parametrize("first", range(0, 100, 25))
def test_no_pg_is_inactive_beyond_peering_and_the_client_sees_no_error(new_path: NewPath, first):
    with own_rack(new_path("own")) as managed:
        outcomes = run_bursts(deploy(managed), range(SEED + first, SEED + first + 25))
    accepted = {tuple(it.split()[:2]) for it in outcomes if it.endswith("accepted")}
    assert {entry for entry, _ in accepted} == {"rest", "ctl", "orch"}
    assert {verb for _, verb in accepted} >= {"stop", "restart", "maintenance"}
