"""Fault 2: PATCH of a pool with the pg_num that it has was a 500."""

from __future__ import annotations

import pytest

from tests.fixtures.changes import carried_out, create_pool, wait_until_it_knows_enough
from tests.fixtures.stack import Calamari

pytestmark = [pytest.mark.slow, pytest.mark.blocking("ceph20"), pytest.mark.timeout(240)]


def test_a_pg_num_that_is_so_already_changes_nothing(calamari: Calamari, pool_name: str) -> None:
    wait_until_it_knows_enough(calamari)
    pool = create_pool(calamari, pool_name)
    path = calamari.cluster_path(f"pool/{pool['id']}")
    same = {"pg_num": pool["pg_num"], "pgp_num": pool["pgp_num"]}
    assert calamari.admin.patch(path, same).status_code == 304
    row = carried_out(calamari, calamari.admin.patch(path, {**same, "quota_max_bytes": 1 << 20}))
    assert row["headline"] == f"Modifying pool '{pool_name}' (quota_max_bytes={1 << 20})"
