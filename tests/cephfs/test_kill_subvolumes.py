"""cthulhu or the agent is killed during a change of a subvolume: the request ends truthfully, and
no subvolume of somebody else is changed."""

from __future__ import annotations

import time
from collections.abc import Iterator
from typing import Any

import pytest

from tests.fixtures.cephx import user_in_ceph
from tests.fixtures.changes import accepted
from tests.fixtures.freezing import SALT_IN_TIME, host_of, kill_minion
from tests.fixtures.seeds import seeded
from tests.fixtures.stack import Calamari
from tests.fixtures.subvolumes import MIB, Subvolumes

pytestmark = [pytest.mark.slow, pytest.mark.blocking("ceph20"), pytest.mark.timeout(900)]


@pytest.fixture
def it(calamari: Calamari, cephfs: str) -> Iterator[Subvolumes]:
    with Subvolumes.of(calamari, cephfs) as made:
        yield made


def interrupted(it: Subvolumes, reply: Any, victim: str, delay: float) -> Any:
    """The request after its end."""
    calamari, request = it.calamari, accepted(reply)
    minion = calamari.wait_for(
        lambda: it.api.get(f"request/{request}").json()["server"], interval=0.01
    )
    time.sleep(delay)
    if victim == "cthulhu":
        calamari.kill("cthulhu")
        calamari.start("cthulhu")
    else:
        kill_minion(calamari, minion)
        calamari.salt.start_minion(host_of(calamari, minion))
    row = calamari.wait_for_request(request, SALT_IN_TIME)
    calamari.wait_for(
        lambda: it.api.get(it.url()).headers.get("X-Calamari-Stale") == "false", SALT_IN_TIME, 1
    )
    return row


@pytest.mark.parametrize("victim", ["agent", "cthulhu"])
def test_each_change_is_made_once(it: Subvolumes, victim: str) -> None:
    moments = seeded(victim)

    def survives(reply: Any) -> None:
        row = interrupted(it, reply, victim, moments.uniform(0, 0.4))
        assert (row["phase"], row["error"]) == ("complete", False), row

    survives(it.create(quota_bytes=8 * MIB))
    assert it.ceph("info")["bytes_quota"] == 8 * MIB
    survives(it.command("authorize", user=it.user))
    survives(it.snapshot("s"))
    confirm = it.calamari.wait_for(
        lambda: (found := it.get(it.id, "deletion"))["clients"] == [] and found["confirm"], 60, 1
    )
    survives(it.command("remove", confirm=confirm))
    assert (it.name in it.names(), user_in_ceph(it.calamari.cluster, it.user)) == (False, None)


def test_a_late_request_leaves_the_subvolume_of_somebody_else_alone(it: Subvolumes) -> None:
    """The agent's lock holds the requests back while the other one comes."""
    with it.changes_held_back():
        creating = accepted(it.create(quota_bytes=8 * MIB))
        it.ceph("create", size=4 * MIB, mode="700")
    assert "exists already" in it.calamari.wait_for_request(creating)["error_message"]
    first = it.ceph("info")
    assert (first["bytes_quota"], first["mode"] & 0o777) == (4 * MIB, 0o700)

    with it.changes_held_back():
        late = [it.api.patch(it.url(it.id), {"quota_bytes": MIB}), it.api.delete(it.url(it.id))]
        it.ceph("rm")
        it.ceph("create", size=4 * MIB)
    for reply in late:
        assert (
            "was deleted or replaced"
            in it.calamari.wait_for_request(accepted(reply))["error_message"]
        )
    assert it.ceph("info")["bytes_quota"] == 4 * MIB
