"""Fault 19: OSDs filtered by a pool that does not exist were a 500."""

from __future__ import annotations

import pytest

from tests.fixtures.changes import wait_until_it_knows_enough
from tests.fixtures.stack import Calamari

pytestmark = [pytest.mark.slow, pytest.mark.blocking("ceph20"), pytest.mark.timeout(120)]


def test_osds_of_an_unknown_pool_are_not_found(calamari: Calamari) -> None:
    wait_until_it_knows_enough(calamari)
    reply = calamari.admin.get(calamari.cluster_path("osd?pool=4711"))
    assert (reply.status_code, reply.json()["code"]) == (404, "not_found")
    assert reply.json()["detail"] == "Object of type pool with id 4711 not found"
    for text in ("x", "-1", "1.5", "99999999999999999999"):
        reply = calamari.admin.get(calamari.cluster_path(f"osd?pool={text}"))
        assert (reply.status_code, list(reply.json()["errors"])) == (400, ["pool"])
