"""The interface as its callers use it: the examples of Ceph's documentation, and both generations."""

from __future__ import annotations

import inspect
import logging
import pickle
from typing import Any

import pytest

from cthulhu.orchestrator import interface as ours
from cthulhu.orchestrator.interface import (
    Completion,
    NoOrchestrator,
    Orchestrator,
    OrchestratorClientMixin,
    OrchestratorError,
    OrchestratorValidationError,
)
from cthulhu.orchestrator.interface.services import daemon_named
from cthulhu.orchestrator.specs import (
    DeviceSelection,
    DriveGroupSpec,
    HostSpec,
    PlacementSpec,
    ServiceSpec,
)
from tests.fixtures.release import only_with_ceph_16

from .ceph_interface import interface as theirs
from .small import SmallManager, SmallOrchestrator


def client_of(orchestrator: Orchestrator | None) -> OrchestratorClientMixin:
    client = OrchestratorClientMixin()
    client.set_mgr(SmallManager(orchestrator))
    return client


def test_every_method_of_ceph_16_is_there_and_takes_its_arguments() -> None:
    only_with_ceph_16()
    for name, method in vars(theirs.Orchestrator).items():
        if name.startswith("_"):
            continue
        wanted = list(inspect.signature(method).parameters)
        taken = list(inspect.signature(getattr(Orchestrator, name)).parameters)
        assert taken[: len(wanted)] == wanted, name


def test_a_module_calls_the_orchestrator_as_if_it_were_its_own() -> None:
    class MyModule(SmallManager, OrchestratorClientMixin):
        log = logging.getLogger("module")

        def func(self) -> Any:
            completion = self.add_host("somehost")  # calls `_oremote()`
            self._orchestrator_wait([completion])
            self.log.debug(completion.result)
            return completion.result

    small = SmallOrchestrator()
    assert MyModule(small).func() == "Added host 'somehost'"
    assert "somehost" in small.hosts


def test_completions_are_composed() -> None:
    small = SmallOrchestrator()

    def create_osd(hosts: list[HostSpec]) -> Completion[str]:
        placement = PlacementSpec(hosts=[host.hostname for host in hosts])
        return small.create_osds(DriveGroupSpec(placement, "all", DeviceSelection(all=True)))

    completion = client_of(small).get_hosts().then(create_osd)
    small.process([completion])
    small.process([completion])
    assert completion.result == "Created osd(s)"
    assert small.wishes[0].placement.pretty_str() == "n1;n2;n3"
    assert not completion.is_effective
    small.progress = 1
    small.process([completion])
    assert completion.is_effective


def test_features_are_what_the_orchestrator_has() -> None:
    api = client_of(SmallOrchestrator())
    assert api.available()[0]
    features = api.get_feature_set()
    assert features["get_hosts"]["available"]
    assert features["apply"] == features["apply_mon"] == {"available": True}
    assert features["upgrade_start"] == features["add_mon"] == {"available": False}
    assert not {"available", "process", "is_orchestrator_module"} & features.keys()


def test_it_is_better_to_ask_for_forgiveness() -> None:
    with pytest.raises(NotImplementedError, match="small does not implement upgrade_status"):
        client_of(SmallOrchestrator()).upgrade_status()
    with pytest.raises(NoOrchestrator, match="ceph orch set backend"):
        client_of(None).get_hosts()


def test_a_service_is_applied_by_its_own_method() -> None:
    completion = SmallOrchestrator().apply_mon(ServiceSpec("mon", count=3))
    completion.advance()
    assert completion.result == "Scheduled mon update..."


@pytest.mark.parametrize(
    "error",
    [
        NoOrchestrator(),
        OrchestratorError("no", errno=-2, event_kind_subject=("service", "mon")),
        OrchestratorValidationError("not here"),
    ],
)
def test_errors_survive_the_way_between_modules(error: OrchestratorError) -> None:
    again = pickle.loads(pickle.dumps(error))
    assert type(again) is type(error)
    assert (again.args, again.errno, again.event_subject) == (
        error.args,
        error.errno,
        error.event_subject,
    )


def test_both_ways_to_name_a_daemon_are_understood() -> None:
    assert daemon_named("osd.3", None) == "osd.3"  # Pacific
    assert daemon_named("mds", "a") == "mds.a"  # Octopus, by position
    assert daemon_named("", None, "mds", "a") == "mds.a"  # and by name
    with pytest.raises(OrchestratorValidationError, match="Leave `image` out"):
        daemon_named("osd.3", "quay.io/ceph/ceph:v18")


DAEMON = {
    "daemon_type": "osd",
    "daemon_id": "3",
    "hostname": "n1",
    "service_name": "osd.all",
    "version": "16.2.15",
    "status": 1,
    "status_desc": "running",
    "osdspec_affinity": "all",
    "memory_usage": 5,
    "is_active": False,
    "created": "2020-06-10T10:20:25.000000Z",
    "events": ["2020-06-10T10:20:25.691255Z daemon:osd.3 [INFO] \"Deployed osd.3 on host 'n1'\""],
}


def test_a_daemon_is_the_same_json_to_ceph() -> None:
    daemon = ours.DaemonDescription.from_json(DAEMON)
    assert daemon.to_json() == theirs.DaemonDescription.from_json(DAEMON).to_json()
    assert (daemon.name(), daemon.service_name()) == ("osd.3", "osd.all")
    assert ours.DaemonDescription.from_json(daemon.to_json()) == daemon


def test_a_service_is_the_same_json_to_ceph() -> None:
    data = {
        "service_type": "rgw",
        "service_id": "a",
        "placement": {"count": 2},
        "status": {
            "size": 2,
            "running": 1,
            "created": "2020-06-10T10:20:25.000000Z",
            "ports": [80],
        },
        "events": ['2020-06-10T10:20:25.691255Z service:rgw.a [ERROR] "failed"'],
    }
    service = ours.ServiceDescription.from_json(data)
    assert service.to_json() == theirs.ServiceDescription.from_json(data).to_json()
    assert ours.ServiceDescription.from_json(service.to_json()) == service


def test_a_service_is_described_by_position_as_in_octopus() -> None:
    spec = ServiceSpec("nfs", "a")
    service = ours.ServiceDescription(spec, None, None, "rados://a/b", "http://c", None, None, 2, 1)
    assert (service.rados_config_location, service.service_url) == ("rados://a/b", "http://c")
    assert (service.size, service.running, service.service_type()) == (2, 1, "nfs")


def test_an_inventory_is_the_same_json_to_ceph() -> None:
    completion = SmallOrchestrator().get_inventory(ours.InventoryFilter(hosts=["n2"]))
    completion.advance()
    assert completion.result is not None
    (host,) = completion.result
    again = theirs.InventoryHost.from_json(host.to_json())
    assert ours.InventoryHost.from_json(again.to_json()).name == host.name == "n2"
    assert again.devices.devices[0].path == "/dev/sdb"
    with pytest.raises(OrchestratorValidationError):
        ours.InventoryHost.from_json({"name": "n1"})
