"""Monitors, as the RPC answers them."""

from __future__ import annotations

import pytest

from cthulhu.errors import NotFound
from tests.fixtures.service.rpc_calls import Service
from tests.fixtures.service.world import FSID, mon_map, mon_status, service

MONS = ["a", "b", "c"]


def _three_mons(calls: Service) -> None:
    for rank, name in enumerate(MONS):
        status = mon_status(name, rank, 4, [0, 1, 2], MONS)
        calls.server_says(f"node{rank + 1}", service("mon", name, status=status))
    calls.cluster_says(
        "node1",
        mon_map=mon_map(MONS),
        mon_status=mon_status("a", 0, 4, [0, 1, 2], MONS),
    )


def test_mons_are_shown_with_their_servers_and_their_leader(calls: Service) -> None:
    _three_mons(calls)
    assert calls.get("mon", FSID)[:2] == [
        {
            "name": "a",
            "rank": 0,
            "in_quorum": True,
            "leader": True,
            "server": "node1",
            "addr": "10.0.0.1:6789/0",
        },
        {
            "name": "b",
            "rank": 1,
            "in_quorum": True,
            "leader": False,
            "server": "node2",
            "addr": "10.0.0.2:6789/0",
        },
    ]
    assert calls.get("mon/c", FSID)["rank"] == 2


def test_a_mon_that_stops_is_out_of_quorum_with_the_next_word_of_its_host(calls: Service) -> None:
    _three_mons(calls)
    assert calls.get("mon/c", FSID)["in_quorum"] is True
    calls.server_says("node3")
    assert calls.get("mon/c", FSID)["in_quorum"] is False


def test_an_election_that_only_a_mons_own_agent_reports_is_shown(calls: Service) -> None:
    _three_mons(calls)
    assert calls.get("mon/c", FSID)["in_quorum"] is True
    status = mon_status("b", 1, 6, [0, 1], MONS)
    calls.server_says("node2", service("mon", "b", status=status))
    assert calls.get("mon/c", FSID)["in_quorum"] is False


def test_the_status_of_a_mon_is_what_its_agent_sent(calls: Service) -> None:
    _three_mons(calls)
    assert calls.get("mon/b/status", FSID) == mon_status("b", 1, 4, [0, 1, 2], MONS)
    calls.server_says("node2")
    assert calls.get("mon/b/status", FSID) is None


def test_mons_on_hosts_without_agent_have_no_server_and_no_status(calls: Service) -> None:
    calls.cluster_says("node1", mon_map=mon_map(MONS))
    row = calls.get("mon/a", FSID)
    assert (row["server"], row["in_quorum"]) == (None, True)
    assert calls.get("mon/a/status", FSID) is None


@pytest.mark.parametrize("path", ["mon", "mon/a", "mon/a/status"])
def test_mons_are_not_found_before_their_map_is_known(calls: Service, path: str) -> None:
    calls.cluster_says("node1", quorum_status={"quorum_leader_name": "a", "election_epoch": 4})
    with pytest.raises(NotFound):
        calls.get(path, FSID)


@pytest.mark.parametrize("path", ["mon/z", "mon/z/status", "mon/a/nonsense"])
def test_what_is_no_mon_is_not_found(calls: Service, path: str) -> None:
    _three_mons(calls)
    with pytest.raises(NotFound):
        calls.get(path, FSID)
