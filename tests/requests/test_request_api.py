"""Requests through the REST API: listed, repeated safely, and cancelled."""

from __future__ import annotations

from collections.abc import Iterator
from uuid import uuid4

import pytest

from tests.fixtures.changes import accepted, carried_out, ceph_pools, wait_until_it_knows_enough
from tests.fixtures.stack import Calamari

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]


@pytest.fixture(autouse=True)
def _as_it_was(calamari: Calamari) -> Iterator[None]:
    wait_until_it_knows_enough(calamari)
    yield
    calamari.start("salt-gateway")
    calamari.cluster.wait_for_health()


def test_a_request_is_listed_with_who_asked_and_what_came_of_it(calamari: Calamari) -> None:
    scrub = calamari.cluster_path("osd/1/command/scrub")
    row = carried_out(calamari, calamari.admin.post(scrub))
    assert (row["user"], row["headline"]) == ("admin", "Initiating scrub on ceph-osd.1")
    for path in ("request", calamari.cluster_path("request")):
        page = calamari.admin.get(f"{path}?state=complete&page=1&page_size=5").json()
        assert page["results"][0].items() <= row.items()
        assert page["count"] >= 1
        assert len(page["results"]) <= 5
    assert calamari.admin.get("request?state=dreaming").status_code == 400
    assert calamari.admin.get("request?page=100000").status_code == 400


def test_a_request_tells_how_it_was_asked_for(calamari: Calamari) -> None:
    path = calamari.cluster_path("osd/1")
    row = carried_out(calamari, calamari.admin.patch(path, {"reweight": 0.9}))
    assert row["call"] == {
        "method": "PATCH",
        "path": path,
        "body": {"reweight": 0.9},
        "complete": True,
    }
    assert row["commands"] == ["ceph osd reweight 1 0.9"]
    carried_out(calamari, calamari.admin.patch(path, {"reweight": 1}))


def test_a_key_makes_a_repeated_post_the_first_request(calamari: Calamari, pool_name: str) -> None:
    path, body = calamari.cluster_path("pool"), {"name": pool_name, "pg_num": 4}
    key = {"Idempotency-Key": str(uuid4())}
    first = accepted(calamari.admin.post(path, body, headers=key))
    assert accepted(calamari.admin.post(path, body, headers=key)) == first
    calamari.wait_for_request(first)
    # After the completion too, when the name is taken.
    assert accepted(calamari.admin.post(path, body, headers=key)) == first
    reply = calamari.admin.post(path, body | {"pg_num": 8}, headers=key)
    assert reply.status_code == 409, reply
    assert list(ceph_pools(calamari)).count(pool_name) == 1


def test_a_request_that_is_cancelled_before_it_is_sent_is_never_carried_out(
    calamari: Calamari, pool_name: str
) -> None:
    calamari.kill("salt-gateway")
    body = {"name": pool_name, "pg_num": 4}
    request_id = accepted(calamari.admin.post(calamari.cluster_path("pool"), body))
    row = calamari.admin.post(f"request/{request_id}/cancel").json()
    assert (row["state"], row["error"], row["error_message"]) == ("complete", True, "Cancelled")
    calamari.start("salt-gateway")
    carried_out(calamari, calamari.admin.post(calamari.cluster_path("osd/1/command/scrub")))
    assert pool_name not in ceph_pools(calamari)
    assert calamari.admin.post(f"request/{request_id}/cancel").json() == row
