"""A daemon that Calamari has stopped names who asked for that, until it runs again."""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path
from typing import Any

import gevent
import pytest

from cthulhu.mgr.modules import CALLER
from cthulhu.orchestrator.calamari import CalamariOrchestrator
from tests.fixtures.orchestrator.model import FSID
from tests.fixtures.service.fake_hosts import FakeHosts, wait_for
from tests.fixtures.service.rpc_calls import Service

pytestmark = pytest.mark.thorough


def at_rest(there: FakeHosts) -> None:
    wait_for(lambda: not there.manager.requests.under_way(FSID))


def command(there: FakeHosts, verb: str) -> None:
    there.service.write("POST", f"daemon/osd.0/command/{verb}", FSID, force=True)
    at_rest(there)


def stop_of(there: FakeHosts, name: str = "osd.0") -> Any:
    return there.service.get(f"daemon/{name}", FSID)["stopped"]


def stops(there: FakeHosts) -> list[tuple[str, str]]:
    found = (row["stopped"] for row in there.service.get("daemon", FSID))
    return [(stop["user"], stop["reason"]) for stop in found if stop]


def in_a_shell(there: FakeHosts, state: str) -> None:
    gevent.sleep(0.05)
    host = there.model.hosts["n2"]
    there.model._stop(host, {"name": "osd.0"}, state)
    there.say(host)


@pytest.fixture(autouse=True)
def osd(there: FakeHosts) -> None:
    disk = next(row["id"] for row in there.service.get("disk", FSID) if row["host"] == "n2")
    there.service.write("POST", f"disk/{disk}/command/make_osd", FSID)
    wait_for(lambda: 0 in there.model.osds)
    at_rest(there)


@pytest.fixture
def after_a_restart(there: FakeHosts, tmp_path: Path) -> Callable[[], Any]:
    """`stopped` of osd.0 from a cthulhu that has only the database."""

    def read() -> Any:
        there.manager.store.run(lambda: None)
        restarted = Service(tmp_path)
        manager = restarted.manager
        manager.servers.restore()
        manager.cluster_table.restore()
        manager.hooks.on_restore()
        try:
            return restarted.get("daemon/osd.0", FSID)["stopped"]
        finally:
            manager.orchestrator.reconciler(FSID).stop()
            manager.store.close()

    return read


def test_a_stop_is_shown_until_the_next_start(
    there: FakeHosts, after_a_restart: Callable[[], Any]
) -> None:
    assert stop_of(there) is None
    command(there, "stop")
    stop = stop_of(there)
    request = there.service.get(f"request/{stop['request']}")
    assert request["headline"] == "Stopping osd.0 on n2"
    assert (stop["user"], stop["reason"], stop["at"]) == (
        "admin",
        "request",
        request["submitted_at"],
    )
    listed = {
        row["id"]: row["stopped"] for row in there.service.get("daemon", FSID) if row["stopped"]
    }
    assert listed == {"osd.0": stop}
    assert after_a_restart() == stop
    command(there, "start")
    in_a_shell(there, "stopped")
    assert (stop_of(there), after_a_restart()) == (None, None)


def test_a_start_in_a_shell_ends_it_too(
    there: FakeHosts, after_a_restart: Callable[[], Any]
) -> None:
    command(there, "stop")
    in_a_shell(there, "running")
    in_a_shell(there, "stopped")
    assert (stop_of(there), after_a_restart()) == (None, None)


def test_a_daemon_that_has_failed_since_is_not_called_stopped(there: FakeHosts) -> None:
    command(there, "stop")
    in_a_shell(there, "error")
    assert stop_of(there) is None


def test_ceph_orch_is_named_for_any_type_of_daemon(there: FakeHosts) -> None:
    there.service.write("POST", "service", FSID, spec={"service_type": "crash"})
    wait_for(lambda: there.service.get("service/crash", FSID)["running"] == 3)
    at_rest(there)
    orch = CalamariOrchestrator(there.manager, FSID, CALLER)
    there.result_of(orch.service_action("stop", "crash"), effective=True)
    assert stops(there) == [("ceph orch", "request")] * 3


def test_maintenance_names_who_began_it(there: FakeHosts) -> None:
    there.service.write(
        "POST", "host/n1/command/enter_maintenance", accept_risks=["no_quorum", "no_manager"]
    )
    wait_for(lambda: len(stops(there)) == 2)
    assert set(stops(there)) == {("admin", "maintenance")}
    there.service.write("POST", "host/n1/command/exit_maintenance")
    wait_for(lambda: not stops(there))


def test_a_removal_names_who_asked_for_it(there: FakeHosts) -> None:
    there.send_maps = lambda: None  # type: ignore[method-assign]  # the OSD stays up in the map
    there.service.write("POST", "osd_removal", FSID, osd=0, force=True)
    wait_for(lambda: stop_of(there) is not None)
    assert (stop_of(there)["user"], stop_of(there)["reason"]) == ("admin", "removal")
