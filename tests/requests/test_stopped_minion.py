"""A minion is stopped with jobs in its socket, and goes on when their requests have ended: what it
finds then is never carried out."""

from __future__ import annotations

import json
from collections.abc import Iterator
from typing import Any

import pytest

from calamari_demo.salt_cluster import minion_name
from tests.fixtures.changes import accepted, carried_out, ceph_osd, wait_until_it_knows_enough
from tests.fixtures.freezing import frozen, host_of
from tests.fixtures.stack import Calamari

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(300)]


@pytest.fixture(autouse=True)
def _as_it_was(calamari: Calamari) -> Iterator[None]:
    wait_until_it_knows_enough(calamari)
    yield
    calamari.ceph("osd", "in", "0")
    calamari.ceph("osd", "reweight", "1", "1")
    calamari.cluster.wait_for_health()


def journalled(calamari: Calamari, request_id: str) -> dict[str, Any] | None:
    """What the minion's journal says of the first attempt."""
    for path in calamari.salt.directory.glob(f"**/calamari/requests/{request_id}.1.json"):
        entry: dict[str, Any] = json.loads(path.read_text())
        return entry
    return None


def test_what_a_stopped_minion_finds_after_the_end_of_its_request_is_never_done(
    calamari: Calamari,
) -> None:
    scrub = calamari.admin.post(calamari.cluster_path("osd/2/command/scrub"))
    name = minion_name(host_of(calamari, carried_out(calamari, scrub)["server"]))
    with frozen(calamari, lambda process: process.name == name):
        completed = accepted(
            calamari.admin.patch(
                calamari.cluster_path("osd/0"), {"in": False, "accept_risks": ["never_clean"]}
            )
        )
        cancelled = accepted(
            calamari.admin.patch(calamari.cluster_path("osd/1"), {"reweight": 0.5})
        )
        for request_id in (completed, cancelled):
            calamari.wait_for(
                lambda request_id=request_id: calamari.admin.get(f"request/{request_id}").json()[
                    "server"
                ],
                10,
            )
        assert calamari.admin.post(f"request/{cancelled}/cancel").json()["phase"] == "cancelled"
        # Somebody else does the first one by hand: the map alone tells that its effect is there.
        calamari.ceph("osd", "out", "0")
        row = calamari.wait_for_request(completed, 90)
        assert (row["phase"], row["attempt"]) == ("complete", 1)
        calamari.ceph("osd", "in", "0")
    for request_id in (completed, cancelled):
        calamari.wait_for(lambda request_id=request_id: journalled(calamari, request_id), 90)
        entry = journalled(calamari, request_id)
        assert entry is not None
        assert entry["state"] == "forbidden"
    assert ceph_osd(calamari, 0)["in"] == 1
    assert ceph_osd(calamari, 1)["weight"] == 1
