"""Fault 3: a command that failed was completed once more a minute later, with another message, and
took the ticker down with it, so that nothing was found stale any more."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from tests.fixtures.changes import accepted, carried_out, wait_until_it_knows_enough
from tests.fixtures.stack import Calamari

pytestmark = [pytest.mark.slow, pytest.mark.blocking("ceph20"), pytest.mark.timeout(240)]

AGENT = "client.calamari"


@pytest.fixture
def powerless(calamari: Calamari) -> Iterator[None]:
    """The agents' key may only read."""
    wait_until_it_knows_enough(calamari)
    with calamari.cluster.commands() as command:
        caps = command("auth get", entity=AGENT)[0]["caps"]
        command("auth caps", entity=AGENT, caps=["mon", "allow r", "mgr", "allow r"])
    yield
    give(calamari, caps)


def give(calamari: Calamari, caps: dict[str, str]) -> None:
    words = [word for pair in caps.items() for word in pair]
    calamari.cluster.command("auth caps", entity=AGENT, caps=words)


def test_a_failed_request_keeps_its_message_and_stops_nothing(
    calamari: Calamari, powerless: None
) -> None:
    path = calamari.cluster_path("osd/1")
    failed = calamari.wait_for_request(
        accepted(calamari.admin.patch(path, {"primary_affinity": 0.5}))
    )
    assert (failed["error"], failed["phase"]) == (True, "failed")
    assert "access denied" in failed["error_message"]
    assert f"ceph auth get {AGENT} | sed" in failed["error_message"]
    give(calamari, {"mon": "allow rw", "mgr": "allow rw"})
    carried_out(calamari, calamari.admin.patch(path, {"primary_affinity": 0.5}))
    carried_out(calamari, calamari.admin.patch(path, {"primary_affinity": 1.0}))
    assert calamari.admin.get(f"request/{failed['id']}").json() == failed
    assert calamari.admin.get(calamari.cluster_path("osd")).headers["X-Calamari-Stale"] == "false"
