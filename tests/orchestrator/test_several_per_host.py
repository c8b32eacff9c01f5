"""Several daemons of a service on one host."""

from __future__ import annotations

import random
from typing import Any

import pytest

from calamari_api.risks import NO_GATEWAY, Risk
from cthulhu.cluster.maps import MdsInfo, MdsMap
from cthulhu.errors import Invalid
from cthulhu.orchestrator import acceptances
from cthulhu.orchestrator.pending_changes import pending_changes

from .placing import Placing

pytestmark = pytest.mark.thorough


def gateways(model: Placing, each: int, port: int = 8000, **more: Any) -> list[str]:
    return model.place("rgw.s3", f"n1 count-per-host:{each}", rgw_frontend_port=port, **more)


def test_gateways_get_consecutive_ports_and_then_nothing_is_pending() -> None:
    model = Placing()
    gateways(model, 2)
    assert model.ports("rgw.s3") == {"s3.n1": 8000, "s3.n1.2": 8001}
    assert pending_changes(model.snapshot()) == []
    assert model.plan("rgw.s3", "n1 count-per-host:2", rgw_frontend_port=8000).notes == []


def test_a_gateway_that_runs_is_not_touched_when_others_come_and_go() -> None:
    model = Placing()
    gateways(model, 1)
    assert gateways(model, 3) == ["Deploying rgw.s3.n1.2 on n1", "Deploying rgw.s3.n1.3 on n1"]
    del model.hosts["n1"].daemons["rgw.s3.n1"]
    assert model.settle() == ["Deploying rgw.s3.n1 on n1"]
    assert gateways(model, 2) == ["Removing rgw.s3.n1.3 from n1"]
    assert model.ports("rgw.s3") == {"s3.n1": 8000, "s3.n1.2": 8001}


def test_a_gateway_does_not_move_to_the_port_on_which_another_has_failed() -> None:
    model = Placing()
    gateways(model, 2)
    del model.hosts["n1"].daemons["rgw.s3.n1"]
    model.fails = lambda _: "the port is taken"
    assert model.settle() == ["Deploying rgw.s3.n1 on n1"]


def test_any_change_of_port_and_number_ends_with_consecutive_ports() -> None:
    model, dice = Placing(1), random.Random(1)
    for _ in range(60):
        each, port = dice.randint(1, 4), dice.randint(8000, 8005)
        # New options restart a gateway even while it is the only one
        acceptances.keep(model.cluster, "rgw.s3", [Risk.of(NO_GATEWAY, "", ())])
        gateways(model, each, port, rgw_frontend_extra_args=dice.choice([[], ["tcp_nodelay=1"]]))
        assert sorted(model.ports("rgw.s3").values()) == list(range(port, port + each))


@pytest.mark.parametrize(
    ("name", "placement", "hosts"),
    [
        ("mds.home", "4 n1 n2", "n1 n1 n2 n2"),
        ("rgw.s3", "3 n1 n2", "n1 n2 n2"),
        ("mds.home", "n1 n1 n2", "n1 n1 n2"),
        ("mds.home", "99 n2", " ".join(["n2"] * 10)),
        ("mgr", "4 n1 n2", "n1 n2"),
        ("nfs.share", "2 n2", "n2"),
    ],
)
def test_a_count_above_the_hosts_is_spread_evenly(name: str, placement: str, hosts: str) -> None:
    model = Placing()
    model.place(name, placement)
    assert model.hosts_of(name) == hosts


def test_the_default_count_puts_one_on_a_host() -> None:
    model = Placing(1)
    model.place("mds.home", {})
    assert model.hosts_of("mds.home") == "n1"


def test_daemons_stay_when_the_same_number_is_asked_for_in_another_way() -> None:
    model = Placing()
    model.place("mds.home", "n1 n2 count-per-host:2")
    assert model.place("mds.home", "4 n1 n2") == model.place("mds.home", "n1=a n1 n2 n2") == []


def test_others_do_not_take_over_the_share_of_a_host_that_is_offline() -> None:
    model = Placing()
    model.hosts["n2"].online = False
    model.place("mds.home", "2 n1 n2")
    assert model.hosts_of("mds.home") == "n1"


def test_a_host_that_is_listed_twice_gets_both_names_and_loses_the_right_one() -> None:
    model = Placing()
    model.place("mds.home", "n1=left n1=right")
    assert model.homes("mds.home") == {"mds.left": "n1", "mds.right": "n1"}
    assert model.place("mds.home", "n1=right") == ["Removing mds.left from n1"]


def test_the_active_mds_stays_when_there_are_too_many() -> None:
    model = Placing()
    model.place("mds.home", "3")
    model.mds_map = lambda: MdsMap(1, info={"gid_1": MdsInfo("home.n3", "up:active")})
    model.place("mds.home", "1")
    assert model.hosts_of("mds.home") == "n3"


def test_a_host_without_an_address_in_the_networks_is_passed_over() -> None:
    model = Placing()
    model.place("rgw.s3", "2", networks=["10.88.0.3/32"])
    assert model.hosts_of("rgw.s3") == "n3 n3"


@pytest.mark.parametrize(
    ("name", "placement", "words"),
    [
        ("mon", "n1 count-per-host:2", "only one mon"),
        ("nfs.share", "n1=a n1=b", "only one nfs"),
        ("node-exporter", "* count-per-host:2", "only one node-exporter"),
        ("mds.home", "n1 count-per-host:11", "at most 10"),
    ],
)
def test_more_than_a_host_can_run_is_refused(name: str, placement: str, words: str) -> None:
    with pytest.raises(Invalid, match=words):
        Placing().plan(name, placement)


def test_the_last_port_has_to_exist() -> None:
    with pytest.raises(Invalid, match="from 1 to 65534"):
        gateways(Placing(), 2, 65535)
