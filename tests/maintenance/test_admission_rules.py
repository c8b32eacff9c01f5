"""What the admission check refuses, and what it says."""

from __future__ import annotations

from dataclasses import replace

import msgspec
import pytest

from calamari_api.risks import NO_GATEWAY, Risk
from cthulhu.availability.live_state import Pg, PoolLimits
from cthulhu.availability.pg_availability import bucket_of
from cthulhu.orchestrator import acceptances
from cthulhu.orchestrator.admission import Admission
from cthulhu.orchestrator.disruptions import NEVER
from cthulhu.orchestrator.reconciler import decide

from .lagging import Placed

POOL = {0: PoolLimits("rbd", 2)}
CLEAN = Pg(0, True, 1, (0, 1, 2), (0, 1, 2))


@pytest.fixture
def model() -> Placed:
    """Two racks of two hosts, with an OSD each; two managers, MDS daemons and gateways."""
    made = Placed(2, 2, 1)
    made.add_pool(3, 2, "host")
    for name in ("n1", "n2"):
        for kind, service in (("mgr", "mgr"), ("mds", "mds.home"), ("rgw", "rgw.web")):
            made.hosts[name].daemons[f"{kind}.{name}"] = made._daemon(kind, name, service)
    return made


def why(model: Placed, *names: str, disrupted=(), error="", removing=False, **live) -> str:
    snapshot = model.snapshot()
    seen = msgspec.structs.replace(snapshot.live, **{"pools": POOL, "pgs": [CLEAN], **live})
    snapshot = replace(snapshot, live=seen, disrupted=dict(disrupted), live_error=error)
    return str(Admission(snapshot).refusal(names, removing) or "")


def stop(model: Placed, host: str, name: str) -> None:
    model._stop(model.hosts[host], {"name": name})
    model.epoch = 1


def test_a_second_osd_is_refused_while_the_statistics_still_show_the_first(model):
    assert why(model, "osd.0") == ""
    assert why(model, "osd.0", disrupted={"osd.1": NEVER}) == (
        "Without osd.0, I/O could stop on 1 PGs: rbd (1). Waiting for osd.1 (being stopped or restarted)"
    )
    stop(model, "n2", "osd.1")
    assert why(model, "osd.0").endswith("Waiting for osd.1 (stopped)")
    assert why(model, "osd.3") == ""


def test_the_osds_of_a_host_that_has_just_lost_its_monitor_do_not_count(model):
    lost = {"quorum": ["n1", "n3"], "quorum_age": 2}
    assert why(model, "osd.0", **lost).endswith(
        "osd.1 (n2 may be down: its monitor has just left the quorum)"
    )
    assert why(model, "osd.1", **lost) == ""
    assert why(model, "osd.0", **lost | {"quorum_age": 60}) == ""
    stop(model, "n2", "mon.n2")
    assert why(model, "osd.0", **lost) == ""


def test_statistics_from_before_an_osd_came_up_do_not_count_for_it(model):
    up_from = {0: 1, 1: 5, 2: 1}
    assert why(model, "osd.0", up_from=up_from).endswith("recovery and new PG statistics")
    assert why(model, "osd.0", up_from=up_from, pgs=[msgspec.structs.replace(CLEAN, epoch=5)]) == ""


def test_an_osd_that_the_statistics_no_longer_name_is_named_in_the_refusal(model):
    stop(model, "n3", "osd.2")
    assert why(model, "osd.0", pgs=[Pg(0, True, 1, (0, 1), (0, 1))]).endswith("osd.2 (stopped)")


def test_no_osd_of_a_pool_stops_while_one_of_its_pgs_seems_inactive(model):
    assert "rbd (1)" in why(model, "osd.3", pgs=[Pg(0, False, None, (), (0,))])


def test_a_pool_without_a_spare_replica_is_named_as_the_cause(model):
    assert why(model, "osd.0", pools={0: PoolLimits("ec", 3)}).endswith(
        "although no OSD is missing"
    )


def test_a_stretched_pool_keeps_an_osd_in_each_site():
    model = Placed(2, 2, 1)
    model.add_pool(4, 2, "host")
    stretched = {
        "pools": {0: PoolLimits("rbd", 2, 2, 3)},
        "pgs": [Pg(0, True, 1, *[(0, 1, 2, 3)] * 2)],
    }
    assert why(model, "osd.0", "osd.2", **stretched) == ""
    assert "rbd (1)" in why(model, "osd.0", "osd.1", **stretched)


def test_after_a_sites_return_a_pg_needs_the_survivor_now_and_both_sites_soon():
    model = Placed(2, 2, 1)
    model.add_pool(4, 2, "host")
    survivor = bucket_of(model.snapshot().osd_map, 0, 3)
    recovering = PoolLimits("rbd", 1, 1, 3, mandatory_bucket=survivor)
    pgs = [Pg(0, True, 1, *[(0, 1, 2, 3)] * 2)]
    assert "rbd (1)" in why(model, "osd.0", "osd.1", pools={0: recovering}, pgs=pgs)
    assert why(model, "osd.2", "osd.3", pools={0: recovering}, pgs=pgs) == ""
    ending = {0: msgspec.structs.replace(recovering, buckets_after_recovery=2)}
    assert "rbd (1)" in why(model, "osd.2", "osd.3", pools=ending, pgs=pgs)
    assert why(model, "osd.0", "osd.2", pools=ending, pgs=pgs) == ""


def test_what_is_not_known_is_refused(model):
    assert "3 PGs is not known" in why(model, "osd.0", unknown_pgs=3)
    assert (
        why(model, "mon.n1", error="timed out") == "It is not known if mon.n1 can stop: timed out"
    )
    assert "not known" in why(model, "osd.0", osds=frozenset({1}))


def test_the_monitors_keep_their_quorum(model):
    assert why(model, "mon.n1") == ""
    assert why(model, "mon.n1", quorum=["n1", "n2"]).endswith("mon.n3 (not in the quorum)")
    model.hosts["n2"].desired.maintenance = True
    assert why(model, "mon.n1") == (
        "Without mon.n1 the monitors would lose quorum. Waiting for mon.n2 (n2 is in maintenance)"
    )


def test_one_of_two_monitors_can_be_removed_but_not_stopped(model):
    del model.hosts["n3"].daemons["mon.n3"]
    assert "lose quorum" in why(model, "mon.n1")
    assert why(model, "mon.n1", removing=True) == ""


def test_no_monitor_stops_while_a_fourth_is_joining(model):
    model.hosts["n4"].daemons["mon.n4"] = model._daemon("mon", "n4", "mon")
    three = ["n1", "n2", "n3"]
    assert why(model, "mon.n1", mons=three, quorum=three).endswith("the new monitor")


def test_no_monitor_is_added_while_another_is_restarted(model):
    model.apply({"service_type": "mon", "placement": {"count": 4}})
    steps, waits, _ = decide(replace(model.snapshot(), disrupted={"mon.n2": NEVER}))
    assert steps == []
    assert "No monitor is added while mon.n2" in waits[0].why


@pytest.mark.parametrize(
    ("kind", "text"), [("mgr", "no manager"), ("mds", "CephFS home"), ("rgw", "serve rgw.web")]
)
def test_the_last_daemon_that_serves_something_stays(model, kind, text):
    serving = {"mds_ranks": [("home", ["n1"])], "mds_standbys": ["n2"]}
    assert why(model, f"{kind}.n1", **serving) == why(model, f"{kind}.n2", **serving) == ""
    for mine, other in (("n1", "n2"), ("n2", "n1")):
        refusal = why(model, f"{kind}.{mine}", disrupted={f"{kind}.{other}": NEVER}, **serving)
        assert text in refusal
        assert f"Waiting for {kind}.{other}" in refusal


def test_an_mds_without_a_file_system_serves_nothing(model):
    assert why(model, "mds.n1", "mds.n2") == ""


def test_a_standby_replay_daemon_covers_only_its_own_rank(model):
    model.hosts["n3"].daemons["mds.n3"] = model._daemon("mds", "n3", "mds.home")
    ranks = {"mds_ranks": [("home", ["n1", "n2"]), ("work", ["n3"])], "mds_standbys": []}
    assert why(model, "mds.n1", **ranks) == ""
    assert "CephFS work" in why(model, "mds.n3", **ranks)


def test_a_gateway_on_a_silent_host_does_not_count(model):
    model.hosts["n2"].online = False
    assert why(model, "rgw.n1").endswith("rgw.n2 (its host does not report)")


def test_a_rolling_restart_can_accept_an_only_gateway_but_not_a_missing_peer(model):
    acceptances.keep(model.cluster, "rgw.web", [Risk.of(NO_GATEWAY, "", ())])
    model.hosts["n2"].desired.maintenance = True
    model.restart_service("rgw.web")
    assert model.settle() == []
    del model.hosts["n2"].daemons["rgw.n2"]
    assert model.settle() == ["Restarting rgw.n1 on n1"]
    model.restart_service("rgw.web")
    assert model.settle() == []
    assert "service restart rgw.web --accept-risk no_gateway" in model.waits[0].why


def test_a_service_that_is_deleted_loses_its_last_daemon(model):
    model.apply({"service_type": "rgw", "service_id": "web", "placement": {"count": 2}})
    model.services["rgw.web"].deleting = True
    assert model.settle() == ["Removing rgw.n1 from n1", "Removing rgw.n2 from n2"]
