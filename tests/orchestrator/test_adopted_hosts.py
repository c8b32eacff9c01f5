"""A cluster that somebody else has deployed, on hosts that let Calamari run daemons."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from msgspec.structs import replace

from calamari_api.resources.cluster_spec import ClusterAdoption
from cthulhu.errors import Conflict
from cthulhu.orchestrator.reconciler import decide
from cthulhu.orchestrator.reports import DaemonReport
from tests.fixtures.orchestrator.model import FSID, ModelHost
from tests.fixtures.service.fake_hosts import FakeHosts, wait_for
from tests.fixtures.service.world import OTHER_FSID, service

pytestmark = pytest.mark.thorough


class AdoptedHosts(FakeHosts):
    """n1 has the monitor and a key; n2 has a metadata server and none. Neither has been added."""

    def __init__(self, directory: Path) -> None:
        super().__init__(directory, hosts=2)
        first, second = self.model.hosts.values()
        first.mon_host = "mon1.example.org"
        second.daemons["mds.x"] = DaemonReport(FSID, "mds", "x", version="16.2.15")
        for host in (first, second):
            host.daemons = {
                name: replace(daemon, ours=False, service=None)
                for name, daemon in host.daemons.items()
            }
            self.say(host)

    def say(self, host: ModelHost) -> None:
        minion_id, report = host.desired.minion_id, self.report_of(host)
        running = [service(each.type, each.id, each.fsid) for each in host.daemons.values()]
        self.service.server_says(minion_id, *running, manage=True, host_digest=report["digest"])
        self.manager.hooks.dispatch("ceph/host", {"id": minion_id, "data": report})

    def report_of(self, host: ModelHost) -> dict[str, Any]:
        report = super().report_of(host)
        for conf in report["clusters"].values():
            conf["ours"] = False
        return report

    def post(self, path: str, **body: Any) -> Any:
        return self.service.write("POST", path, **body)

    def adopt(self) -> Any:
        return (
            self.manager.resources["cluster_spec"]
            .apply(
                self.manager,
                None,
                "old",
                "adopt",
                ClusterAdoption(fsid=FSID),
                self.orchestrator.caller,
            )
            .body
        )


@pytest.fixture
def old(tmp_path: Path, transactional_db: None) -> Iterator[AdoptedHosts]:
    hosts = AdoptedHosts(tmp_path)
    yield hosts
    hosts.manager.orchestrator.forget_cluster(FSID)
    hosts.manager.eventer.flush(5)
    hosts.manager.store.close()


def test_adopting_it_leaves_no_step_to_do(old: AdoptedHosts) -> None:
    adopted = old.adopt()
    world = old.manager.orchestrator.snapshot(FSID)
    assert (list(world.hosts), world.current) == (["n1", "n2"], True)
    assert (adopted.plan, decide(world)[0]) == ([], [])
    assert not [note for note in adopted.notes if "not managed" in note]


def test_a_host_gets_its_keyring_when_a_service_is_applied(old: AdoptedHosts) -> None:
    old.adopt()
    old.post("service", fsid=FSID, spec={"service_type": "crash"})
    wait_for(lambda: old.model.hosts["n2"].access)
    assert old.model.hosts["n1"].mon_host == "mon1.example.org"


def test_an_adoption_that_would_spread_a_service_is_refused(old: AdoptedHosts) -> None:
    old.post("host", name="n1")
    old.post("service", fsid=FSID, spec={"service_type": "crash"})
    with pytest.raises(Conflict, match=r"would change the cluster .*crash on n2"):
        old.adopt()
    assert old.service.get("cluster_spec") == []


def test_maintenance_stops_and_starts_its_daemons(old: AdoptedHosts) -> None:
    old.adopt()
    daemons = old.model.hosts["n2"].daemons
    old.post("host/n2/command/enter_maintenance")
    wait_for(lambda: daemons["mds.x"].state == "stopped")
    old.post("host/n2/command/exit_maintenance")
    old.post("host/n2/command/enter_maintenance")  # before the daemon has started
    old.post("host/n2/command/exit_maintenance")
    wait_for(lambda: daemons["mds.x"].state == "running")


def test_maintenance_is_refused_without_its_only_monitor(old: AdoptedHosts) -> None:
    old.adopt()
    with pytest.raises(Conflict, match="would lose quorum"):
        old.post("host/n1/command/enter_maintenance")


def test_maintenance_is_refused_for_a_daemon_in_a_container_even_by_force(
    old: AdoptedHosts,
) -> None:
    old.adopt()
    host = old.model.hosts["n2"]
    host.daemons["mds.x"] = replace(host.daemons["mds.x"], controllable=False)
    old.say(host)
    with pytest.raises(Conflict, match=r"cannot stop mds\.x on n2") as refusal:
        old.post("host/n2/command/enter_maintenance", force=True)
    assert (refusal.value.code, old.service.get("host/n2")["status"]) == ("not_controllable", "ok")


def test_maintenance_names_the_daemon_of_a_cluster_that_would_keep_running(
    old: AdoptedHosts,
) -> None:
    old.adopt()
    host = old.model.hosts["n2"]
    host.daemons["osd.7"] = DaemonReport(OTHER_FSID, "osd", "7")
    old.say(host)
    with pytest.raises(Conflict, match=f"osd.7 of cluster {OTHER_FSID} would keep running"):
        old.post("host/n2/command/enter_maintenance")
