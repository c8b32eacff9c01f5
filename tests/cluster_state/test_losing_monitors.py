"""Monitors and managers go in the middle of a request: it ends truthfully, and so do the rows and
events that tell of it."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator
from typing import Any

import pytest

from tests.fixtures.changes import accepted, ceph_osd, wait_until_it_knows_enough
from tests.fixtures.stack import Calamari

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(300)]

IN_TIME = 120.0


@pytest.fixture(autouse=True)
def _as_it_was(calamari: Calamari) -> Iterator[None]:
    wait_until_it_knows_enough(calamari)
    yield
    for daemon in calamari.cluster.daemons():
        calamari.cluster.start_daemon(daemon)
    calamari.cluster.wait_for_health()
    calamari.ceph("osd", "primary-affinity", "0", "1")
    wait_until_it_knows_enough(calamari)
    calamari.wait_for(lambda: in_quorum(calamari) == {"a", "b", "c"}, 60, why="all in quorum")


def mons(calamari: Calamari) -> list[dict[str, Any]]:
    rows: list[dict[str, Any]] = calamari.admin.get(calamari.cluster_path("mon")).json()
    return rows


def in_quorum(calamari: Calamari) -> set[str]:
    return {row["name"] for row in mons(calamari) if row["in_quorum"]}


def leader(calamari: Calamari) -> str:
    return next(row["name"] for row in mons(calamari) if row["leader"])


def server_of(calamari: Calamari, daemon: str) -> str:
    return calamari.cluster.host_of(daemon).fqdn


def events_after(calamari: Calamari) -> Callable[[], set[str]]:
    """Messages of this cluster that come from now on."""
    path = calamari.cluster_path("event?page_size=100")
    known = {row["id"] for row in calamari.admin.get(path).json()["results"]}

    def messages() -> set[str]:
        rows = calamari.admin.get(path).json()["results"]
        return {row["message"] for row in rows if row["id"] not in known}

    return messages


def change(calamari: Calamari, affinity: float) -> str:
    """Ask for a change that moves no data; the id of the request."""
    path = calamari.cluster_path("osd/0")
    return accepted(calamari.admin.patch(path, {"primary_affinity": affinity}))


def assert_changed(calamari: Calamari, request_id: str, affinity: float) -> None:
    row = calamari.wait_for_request(request_id, IN_TIME)
    assert (row["phase"], row["error"]) == ("complete", False), row
    assert ceph_osd(calamari, 0)["primary_affinity"] == pytest.approx(affinity, abs=1e-4)
    shown = calamari.admin.get(calamari.cluster_path("osd/0")).json()["primary_affinity"]
    assert shown == pytest.approx(affinity, abs=1e-4)


def test_a_request_survives_the_loss_of_the_leader_that_it_goes_to(calamari: Calamari) -> None:
    lost = leader(calamari)
    messages = events_after(calamari)
    calamari.cluster.kill_daemon(f"mon.{lost}")
    request = change(calamari, 0.9)
    assert_changed(calamari, request, 0.9)
    others = {"a", "b", "c"} - {lost}
    calamari.wait_for(lambda: in_quorum(calamari) == others, 60, why="the others in quorum")
    calamari.wait_for(lambda: leader(calamari) in others, 30, why="another leader")
    calamari.wait_for(
        lambda: (
            {
                f"Mon 'ceph.{lost}' left quorum (on {server_of(calamari, f'mon.{lost}')})",
                f"Mon 'ceph.{leader(calamari)}' now quorum leader"
                f" (on {server_of(calamari, f'mon.{leader(calamari)}')})",
            }
            <= messages()
        ),
        60,
        why="events of the loss",
    )
    status = calamari.cluster_path(f"mon/{lost}/status")
    calamari.wait_for(lambda: calamari.admin.get(status).json() is None, 60)
    calamari.cluster.start_daemon(f"mon.{lost}")
    back = f"Mon 'ceph.{lost}' joined quorum (on {server_of(calamari, f'mon.{lost}')})"
    calamari.wait_for(lambda: back in messages(), 60, why=back)
    calamari.wait_for(lambda: in_quorum(calamari) == {"a", "b", "c"}, 60)
    calamari.wait_for(lambda: calamari.admin.get(status).json()["name"] == lost, 60)


def test_without_a_quorum_a_request_waits_and_is_carried_out_when_it_is_back(
    calamari: Calamari,
) -> None:
    messages = events_after(calamari)
    for mon in ("a", "b"):
        calamari.cluster.kill_daemon(f"mon.{mon}")
    request = change(calamari, 0.8)
    osds = calamari.cluster_path("osd")

    def stale() -> bool:
        return calamari.admin.get(osds).headers["X-Calamari-Stale"] == "true"

    calamari.wait_for(stale, 60, why="stale")
    calamari.wait_for(lambda: in_quorum(calamari) == set(), 60, why="nobody in quorum")
    assert not [row for row in mons(calamari) if row["leader"]]
    late = re.compile("Cluster 'ceph' is late reporting in: .* is not in quorum")
    calamari.wait_for(lambda: any(map(late.match, messages())), 60, why=late.pattern)
    row = calamari.admin.get(f"request/{request}").json()
    assert (row["state"], row["error"]) == ("submitted", False), row
    refused = calamari.admin.patch(calamari.cluster_path("osd/1"), {"in": False})
    assert (refused.status_code, refused.json()["code"]) == (503, "cluster_unavailable")
    for mon in ("a", "b"):
        calamari.cluster.start_daemon(f"mon.{mon}")
    assert_changed(calamari, request, 0.8)
    regained = "Cluster 'ceph' regained contact"
    calamari.wait_for(lambda: regained in messages(), 60, why=regained)
    assert not stale()


@pytest.fixture
def second_mgr(calamari: Calamari) -> Iterator[str]:
    """A standby. Until both are gone the monitors take a silent mgr for dead sooner than usual."""
    calamari.ceph("config", "set", "mon", "mon_mgr_beacon_grace", "6")
    name = calamari.cluster.add_mgr()
    try:
        calamari.wait_for(
            lambda: calamari.cluster.command("mgr dump")["standbys"], 60, why="a standby"
        )
        yield name
    finally:
        calamari.cluster.start_daemon("mgr.x")
        calamari.wait_for(lambda: len(managers(calamari)) == 2, 60, why="both managers")
        calamari.cluster.remove_daemon(name)
        calamari.wait_for(lambda: managers(calamari) == ["mgr.x"], 60, why="the first manager")
        calamari.ceph("config", "rm", "mon", "mon_mgr_beacon_grace")


def managers(calamari: Calamari) -> list[str]:
    """Those that the monitors know, the active one first."""
    dump = calamari.cluster.command("mgr dump")
    names = [dump["active_name"], *(standby["name"] for standby in dump["standbys"])]
    return [f"mgr.{name}" for name in names if name]


def running(calamari: Calamari, daemon: str) -> bool | None:
    """As the server that it is on shows it; None for one that it does not have."""
    path = f"server/{server_of(calamari, daemon)}"
    services = calamari.admin.get(path).json()["services"]
    found = {f"{service['type']}.{service['id']}": service["running"] for service in services}
    return found.get(daemon)


def test_another_manager_takes_over_in_the_middle_of_a_request(
    calamari: Calamari, second_mgr: str, pool_name: str
) -> None:
    calamari.wait_for(lambda: running(calamari, second_mgr), 60, why="the standby is shown")
    active = managers(calamari)[0]
    other = second_mgr if active == "mgr.x" else "mgr.x"
    calamari.cluster.kill_daemon(active)
    body = {"name": pool_name, "pg_num": 4}
    request = accepted(calamari.admin.post(calamari.cluster_path("pool"), body))
    calamari.wait_for(lambda: running(calamari, active) is False, 60, why="it is shown stopped")
    row = calamari.wait_for_request(request, IN_TIME)
    assert (row["phase"], row["error"]) == ("complete", False), row
    assert pool_name in calamari.ceph("osd", "pool", "ls").split()
    assert managers(calamari)[0] == other

    def is_asked() -> bool:
        reply = calamari.admin.get(calamari.cluster_path("osd/0/ok_to_stop"))
        assert reply.status_code in (200, 503), reply
        return bool(reply.status_code == 200)

    calamari.wait_for(is_asked, 60, why="the new manager answers")
