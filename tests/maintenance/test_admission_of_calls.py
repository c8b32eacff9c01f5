"""Calls pass the admission check one at a time, and cthulhu remembers what it has admitted."""

from __future__ import annotations

import gevent
import pytest

from calamari_api.resources.daemon import Interruption
from calamari_api.risks import NO_QUORUM, NOTHING_ACCEPTED, Override
from cthulhu.errors import Conflict
from cthulhu.orchestrator import host_runner
from cthulhu.orchestrator.actions import daemons
from cthulhu.orchestrator.disruptions import Disruptions
from cthulhu.resource import Caller
from tests.fixtures.orchestrator.model import FSID
from tests.fixtures.service.fake_hosts import FakeHosts, wait_for

pytestmark = pytest.mark.thorough

ADMIN = Caller("admin")


@pytest.fixture
def three(there: FakeHosts) -> FakeHosts:
    """With three monitors."""
    for name, mon in (("n2", "b"), ("n3", "c")):
        host = there.model.hosts[name]
        host.daemons[f"mon.{mon}"] = there.model._daemon("mon", mon, "mon")
        there.say(host)
    there.send_maps()
    wait_for(lambda: len(there.manager.orchestrator.snapshot(FSID).mons) == 3)
    return there


def act(there: FakeHosts, verb: str, name: str, force: bool = False) -> str:
    return daemons.act(
        there.manager.orchestrator, FSID, name, verb, ADMIN, Interruption(force=force).override
    )


def ended(there: FakeHosts, request: str):
    wait_for(lambda: there.manager.requests.get(request).state == "complete")
    return there.manager.requests.get(request)


def test_of_calls_at_once_only_one_takes_a_monitor(three):
    engine = three.manager.orchestrator

    def attempt(call, *arguments):
        try:
            call(*arguments)
        except Conflict as refusal:
            return refusal.detail
        return ""

    calls = [
        gevent.spawn(attempt, act, three, "stop", "mon.a"),
        gevent.spawn(attempt, act, three, "stop", "mon.b"),
        gevent.spawn(
            attempt,
            engine.maintenance_mode.enter,
            engine.hosts.get("n3"),
            NOTHING_ACCEPTED,
            ADMIN,
        ),
    ]
    refusals = [why for call in calls if (why := call.get())]
    assert len(refusals) == 2
    assert all("lose quorum. Waiting for mon." in why for why in refusals)


@pytest.mark.parametrize("verb", ["stop", "restart", "reconfigure", "redeploy", "remove"])
def test_each_command_that_ends_the_only_manager_needs_force(there, verb):
    with pytest.raises(Conflict, match="no manager") as refusal:
        act(there, verb, "mgr.n1")
    assert refusal.value.field == "accept_risks"
    assert not ended(there, act(there, verb, "mgr.n1", force=True)).error


def test_a_service_restarts_one_monitor_after_the_other(three):
    three.service.write("POST", "service", FSID, spec={"service_type": "mon", "unmanaged": True})
    assert three.service.write("POST", "service/mon/command/restart", FSID).status == 200
    wait_for(lambda: not three.manager.orchestrator.cluster(FSID).daemon_actions)
    restarted = [given["name"] for _, function, given in three.called if function == "restart"]
    assert restarted == ["mon.a", "mon.b", "mon.c"]


def test_several_daemons_are_admitted_together_or_not_at_all(three):
    with pytest.raises(Conflict, match="lose quorum"):
        daemons.act_on_all(three.manager.orchestrator, FSID, ["mon.b", "mon.c"], "stop", ADMIN)
    assert not [it for it in three.manager.requests.under_way(FSID) if "mon." in it.plan.headline]


def test_a_restart_of_cthulhu_does_not_forget_a_monitor_that_is_not_back(three):
    engine, epoch = three.manager.orchestrator, three.model.epoch
    ended(three, act(three, "restart", "mon.b"))
    three.model.epoch = epoch  # no election has followed yet
    engine.snapshots.disruptions = Disruptions()
    engine._load_disruptions()
    with pytest.raises(Conflict, match=r"Waiting for mon\.b \(being stopped or restarted"):
        act(three, "stop", "mon.c")
    three.model.epoch += 2
    assert not ended(three, act(three, "stop", "mon.c")).error


def test_a_request_that_had_to_wait_is_checked_again(three, monkeypatch):
    monkeypatch.setattr(host_runner, "CHECK_AGAIN_AFTER", 0)
    request = act(three, "stop", "mon.b")
    three.model.silent_mons.add("c")
    row = ended(three, request)
    assert (row.error_code, "mon.c (not in the quorum)" in row.error_message) == (
        "not_ok_to_stop",
        True,
    )
    assert three.model.hosts["n2"].daemons["mon.b"].state == "running"


def test_maintenance_holds_back_a_stop_that_has_become_unsafe_until_it_is_accepted(three):
    engine = three.manager.orchestrator
    with engine.reconciler(FSID).passing:
        engine.maintenance_mode.enter(engine.hosts.get("n2"), NOTHING_ACCEPTED, ADMIN)
        three.model.silent_mons.add("c")
    wait_for(lambda: any("lose quorum" in wait.why for wait in engine.reconciler(FSID).waits))
    assert three.model.hosts["n2"].daemons["mon.b"].state == "running"
    engine.maintenance_mode.enter(engine.hosts.get("n2"), Override(accepted=(NO_QUORUM,)), ADMIN)
    wait_for(lambda: three.model.hosts["n2"].daemons["mon.b"].state == "stopped")
