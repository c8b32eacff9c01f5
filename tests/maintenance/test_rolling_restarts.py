"""Rolling restarts and upgrades take the OSDs of one failure domain together."""

from __future__ import annotations

from dataclasses import replace

import msgspec
import pytest

from cthulhu.availability.live_state import Pg, PoolLimits
from cthulhu.orchestrator.reconciler import decide
from cthulhu.orchestrator.steps.interruptions import LIMIT
from cthulhu.persistence.orchestrator import Upgrade

from .lagging import Placed


def cluster(racks: int, hosts: int, osds: int, *domains: str) -> Placed:
    model = Placed(racks, hosts, osds)
    for domain in domains:
        model.add_pool(3, 2, domain)
    return model


def rounds(model: Placed) -> list[list[int]]:
    """The OSDs that each pass restarts."""
    found = []
    while True:
        steps, model.waits, finished = decide(model.snapshot())
        if not steps and not finished:
            return found
        for done in finished:
            model._forget(done)
        for step in steps:
            model.do(step)
        if osds := [int(it.key.partition("osd.")[2]) for it in steps if "osd." in it.key]:
            found.append(osds)


@pytest.mark.parametrize(
    ("domains", "sizes"),
    [(["host"], [2] * 6), (["rack"], [4] * 3), (["rack", "host"], [2] * 6), (["osd"], [1] * 12)],
)
def test_a_round_is_the_smallest_failure_domain_of_any_pool(domains, sizes):
    model = cluster(3, 2, 2, *domains)
    model.restart_service("osd.all")
    found = rounds(model)
    assert [len(each) for each in found] == sizes
    assert [osd for each in found for osd in each] == list(range(12))


def test_the_operator_limits_a_round():
    model = cluster(3, 2, 2, "rack")
    model.cluster.annotate(LIMIT, "3")
    model.restart_service("osd.all")
    assert [len(each) for each in rounds(model)] == [3, 1] * 3


def test_an_upgrade_installs_on_all_hosts_of_a_rack_and_then_restarts_its_osds():
    model = cluster(3, 2, 2, "rack")
    model.cluster.upgrade = Upgrade(
        version="16.2.16", types=[], hosts=[], services=[], limit=None, paused=""
    )
    assert rounds(model) == [[0, 1, 2, 3], [4, 5, 6, 7], [8, 9, 10, 11]]
    assert model.cluster.upgrade is None


def test_what_failed_in_one_round_is_not_tried_on_more_osds():
    model = cluster(3, 2, 2, "rack")
    model.cluster.annotate(LIMIT, "2")
    model.fails = lambda step: "did not start" if step.about == "osd.1" else None
    model.restart_service("osd.all")
    assert rounds(model) == [[0, 1]]
    assert [wait.why for wait in model.waits] == ["did not start"]


def with_pgs(model: Placed, *pgs: Pg):
    snapshot = model.snapshot()
    live = msgspec.structs.replace(snapshot.live, pools={0: PoolLimits("rbd", 2)}, pgs=list(pgs))
    return replace(snapshot, live=live)


def test_osds_of_one_host_that_share_a_pg_restart_apart():
    model = cluster(3, 1, 3, "host")
    model.restart_service("osd.all")
    steps, _, _ = decide(with_pgs(model, Pg(0, True, 1, (0, 1, 3), (0, 1, 3))))
    assert [step.about for step in steps] == ["osd.0", "osd.2"]


def test_a_round_waits_as_a_whole_for_recovery():
    model = cluster(3, 1, 3, "host")
    model.restart_service("osd.all")
    steps, (wait,), _ = decide(with_pgs(model, Pg(0, True, 1, (1, 3, 6), (1, 3))))
    assert steps == []
    assert "Waiting for peering, recovery" in wait.why
    assert list(wait.asks) == ["osd.0", "osd.1", "osd.2"]


def test_a_round_waits_until_the_last_one_is_up_even_if_no_pg_needs_it():
    model = cluster(3, 1, 3, "host")
    model.restart_service("osd.all")
    steps, (wait,), _ = decide(replace(model.snapshot(), disrupted={"osd.8": model.epoch}))
    assert (steps, wait.why) == ([], "osd.0 waits until osd.8 is up")


@pytest.mark.slow
@pytest.mark.rotating
@pytest.mark.parametrize(("domain", "count", "osds"), [("rack", 100, 20), ("host", 500, 3)])
@pytest.mark.timeout(1200)
def test_five_hundred_hosts_take_as_many_rounds_as_they_have_failure_domains(domain, count, osds):
    model = cluster(100, 5, osds, domain)
    model.restart_service("osd.all")
    assert [len(each) for each in rounds(model)] == [500 * osds // count] * count
