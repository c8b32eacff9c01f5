"""Servers, as the RPC answers them."""

from __future__ import annotations

import pytest

from cthulhu.errors import MethodNotAllowed, NotFound
from tests.fixtures.service.rpc_calls import Service
from tests.fixtures.service.world import FSID, OTHER_FSID, mon_map, osd_map, service

pytestmark = pytest.mark.thorough

MONS = ["a", "b", "c"]


def test_a_server_in_a_cluster_has_the_addresses_of_that_cluster(calls: Service) -> None:
    calls.server_says("node1", service("osd", 3), service("mon", "a"))
    calls.cluster_says("node1", osd_map=osd_map({"node1": [3]}, metadata={3: "node1"}))
    (row,) = calls.get("server", FSID)
    assert (row["frontend_addr"], row["backend_addr"]) == ("10.0.1.3", "10.0.2.3")
    assert (row["frontend_iface"], row["backend_iface"]) == ("eth0", "eth1")
    assert calls.get("server/node1", FSID) == row
    plain = calls.get("server/node1")
    assert plain == {name: value for name, value in row.items() if name in plain}
    assert "frontend_addr" not in plain


def test_a_host_with_a_mon_alone_has_the_address_of_the_mon(calls: Service) -> None:
    calls.server_says("node2", service("mon", "b"))
    calls.cluster_says("node2", mon_map=mon_map(MONS))
    (row,) = calls.get("server", FSID)
    assert (row["frontend_addr"], row["backend_addr"]) == ("10.0.0.2", None)


def test_a_server_of_a_cluster_without_maps_has_no_addresses(calls: Service) -> None:
    calls.server_says("node1", service("osd", 0))
    calls.cluster_says("node1")
    (row,) = calls.get("server", FSID)
    assert row["frontend_addr"] is row["backend_addr"] is row["frontend_iface"] is None


@pytest.mark.parametrize(
    ("address", "host"),
    [
        ("[fd00::1]:6801/99", "fd00::1"),
        ("10.1.2.3:6801/99", "10.1.2.3"),
        ("-", None),
        ("", None),
        (":/0", None),
        ("0.0.0.0:0/0", None),
        ("[::]:0/0", None),
    ],
)
def test_addresses_of_every_form_are_shown_without_port(
    calls: Service, address: str, host: str | None
) -> None:
    raw = osd_map({"node1": [0]})
    raw["osds"][0] |= {"public_addr": address, "cluster_addr": address}
    calls.cluster_says("node1", osd_map=raw)
    (row,) = calls.get("server", FSID)
    assert (row["frontend_addr"], row["backend_addr"]) == (host, host)


def test_the_servers_of_an_unknown_cluster_are_not_found(calls: Service) -> None:
    calls.server_says("node1", service("osd", 0))
    for path in ("server", "server/node1", "event"):
        with pytest.raises(NotFound, match=f"cluster with id {OTHER_FSID} not found"):
            calls.get(path, OTHER_FSID)


def test_a_server_is_not_found_in_a_cluster_of_which_it_has_no_service(calls: Service) -> None:
    calls.server_says("node1", service("osd", 0))
    calls.server_says("node2")
    calls.cluster_says("node1")
    assert [row["fqdn"] for row in calls.get("server", FSID)] == ["node1"]
    with pytest.raises(NotFound):
        calls.get("server/node2", FSID)


def test_deleting_a_server_forgets_it_and_an_unknown_one_is_not_found(calls: Service) -> None:
    calls.server_says("node1")
    assert calls.write("DELETE", "server/node1").status == 204
    for method in ("get", "delete"):
        with pytest.raises(NotFound, match="Object of type server with id node1 not found"):
            calls.get("server/node1") if method == "get" else calls.write("DELETE", "server/node1")


def test_a_server_cannot_be_deleted_from_one_cluster(calls: Service) -> None:
    calls.server_says("node1", service("osd", 0))
    calls.cluster_says("node1")
    with pytest.raises(MethodNotAllowed):
        calls.write("DELETE", "server/node1", FSID)
