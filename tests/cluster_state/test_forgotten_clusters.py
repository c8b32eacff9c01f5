"""DELETE of a cluster forgets what was observed; only `give_up` drops the desired state."""

from __future__ import annotations

import time

import gevent
import pytest

from cthulhu.errors import ClusterUnavailable, Conflict
from cthulhu.orchestrator.reconciler import decide
from cthulhu.persistence import orchestrator as table
from cthulhu.persistence.orchestrator import DesiredModule
from cthulhu.rados.flags.scopes import ScopedFlag
from cthulhu.resource import Caller
from tests.fixtures.orchestrator.model import FSID
from tests.fixtures.service.fake_hosts import wait_for
from tests.fixtures.service.lab import HEAD, LAB, MDS, declare, put, versions

pytestmark = pytest.mark.thorough

TABLES = (table.Declaration, table.DesiredService, table.OsdRemoval, table.DesiredHost)


def stored(there):
    return [there.manager.store.run(table.load, kind) for kind in TABLES]


def forget(there):
    assert there.service.write("DELETE", f"cluster/{FSID}").status == 204
    assert there.service.get("cluster") == []


def test_the_desired_state_survives_and_the_mgr_module_keeps_its_token(there, monkeypatch):
    engine, modules = there.manager.orchestrator, there.manager.modules
    declare(there)
    there.service.write("PATCH", f"orchestrator/{FSID}", paused=True)
    there.service.write("POST", "osd_removal", FSID, osd=0, replace=True)
    engine.cluster(FSID).mgr_module = DesiredModule(state="by_hand", nonce="n", former_backend="")
    noout = ScopedFlag("noout", "osd", "0")
    there.manager.holds.set_flag(FSID, noout, "swap", None, Caller("admin"))
    token, before = modules.link(engine.cluster(FSID))["token"], stored(there)
    assert all(before)
    forget(there)
    assert stored(there) == before
    assert noout in there.manager.holds.flags(FSID)
    assert modules._admits(FSID, token)
    assert "checks" in modules._answer(FSID, "pulse", {"mgr": "n1", "current": True})
    there.send_maps()
    assert there.service.get(f"cluster/{FSID}")["display_name"] == "lab"
    assert there.orchestrator.available()[0]


def test_no_step_starts_and_no_spec_is_changed_until_it_reports(there):
    declare(there)
    forget(there)
    there.called.clear()
    del there.model.hosts["n1"].daemons["rgw.web.n1"]
    there.say(there.model.hosts["n1"])
    with pytest.raises(ClusterUnavailable, match="No monitor has reported"):
        put(there, HEAD)
    gevent.sleep(0.3)
    assert there.called == []
    (wait,) = there.service.get(f"orchestrator/{FSID}")["waiting"]
    assert "No monitor has reported" in wait["why"]
    there.send_maps()
    wait_for(lambda: "rgw.web.n1" in there.model.hosts["n1"].daemons)
    assert [name for _, name, _ in there.called] == ["create"]
    assert put(there, LAB) == 304


def test_a_step_on_a_host_is_not_cancelled(there):
    declare(there, HEAD)
    requests, publish = there.manager.requests, there.manager.gateway.publish
    held = []
    there.manager.gateway.publish = lambda *given, **more: held.append((given, more))
    put(there, HEAD | {"services": [MDS | {"placement": {"hosts": ["n1"]}}]})
    wait_for(lambda: bool(held))
    (request,) = requests.under_way(FSID)
    forget(there)
    publish(*held[0][0], **held[0][1])
    wait_for(lambda: requests.get(request.id).phase == "complete")


def test_a_host_can_leave_maintenance_but_not_enter_it(there):
    declare(there, HEAD)
    engine, host = there.manager.orchestrator, there.manager.hosts.peek("n1")
    engine.reconciler(FSID).stop()
    forget(there)
    host.maintenance, host.stopped = True, [[FSID, "mon.a"]]
    assert decide(engine.snapshot(FSID))[0] == []
    there.model._stop(there.model.hosts["n1"], {"name": "mon.a"})
    there.say(there.model.hosts["n1"])
    host.maintenance = False
    (step,) = decide(engine.snapshot(FSID))[0]
    assert step.plan.commands[0][0] == "ceph_daemon.start"


@pytest.mark.parametrize("is_forgotten", [False, True])
def test_a_cluster_is_given_up_when_no_monitor_runs_or_that_is_accepted(there, is_forgotten):
    path = f"orchestrator/{FSID}/command/give_up"
    declare(there, HEAD)
    if is_forgotten:
        forget(there)
    with pytest.raises(Conflict, match="is running"):
        there.service.write("POST", path)
    assert versions(there) == {"lab": 1}
    there.called.clear()
    if is_forgotten:
        there.model.hosts["n1"].daemons.clear()
        there.say(there.model.hosts["n1"])
    accepted = [] if is_forgotten else ["cluster_alive"]
    assert there.service.write("POST", path, accept_risks=accepted).status == 204
    *gone, hosts = stored(there)
    assert gone == [[], [], []]
    assert [host.clusters for host in hosts] == [[], [], []]
    assert there.service.get("cluster") == there.service.get("orchestrator") == there.called == []


@pytest.mark.parametrize("ahead", [0, 3600, -3600])
def test_a_report_that_was_queued_does_not_bring_the_cluster_back(there, ahead):
    def report(age):
        data = {"name": "ceph", "sent_at": time.time() + ahead - age}
        there.manager.hooks.dispatch(f"ceph/cluster/{FSID}", {"id": minion, "data": data})
        return there.service.get("cluster")

    minion = next(it.minion_id for it in there.manager.servers.servers() if it.minion_id)
    report(0)
    forget(there)
    assert report(6) == []
    assert len(report(0)) == 1
