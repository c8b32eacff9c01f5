"""CalamariOrchestrator: each method of the interface, and what it does to hosts in memory."""

from __future__ import annotations

import pytest

from cthulhu.orchestrator.interface import (
    DeviceLightLoc,
    InventoryFilter,
    OrchestratorError,
    OrchestratorValidationError,
)
from cthulhu.orchestrator.specs import (
    DeviceSelection,
    DriveGroupSpec,
    PlacementSpec,
    ServiceSpec,
)
from tests.fixtures.service.fake_hosts import FakeHosts, wait_for

pytestmark = pytest.mark.thorough


def test_hosts(there: FakeHosts) -> None:
    api, result_of = there.orchestrator, there.result_of
    assert api.available() == (True, "", {"workers": 3, "paused": False})
    assert result_of(api.add_host_label("n1", "mon")) == "Added label mon to host n1"
    result_of(api.update_host_addr("n1", "10.0.0.1"))
    first, *_ = result_of(api.get_hosts())
    assert (first.hostname, first.addr, first.labels) == ("n1", "10.0.0.1", ["all", "mon"])
    result_of(api.remove_host_label("n1", "mon"))
    assert result_of(api.get_hosts())[0].labels == ["all"]
    (facts,) = result_of(api.get_facts("n2"))
    assert (facts["hostname"], facts["cpu_count"], facts["hdd_count"]) == ("n2", 2, 2)
    inventory = result_of(api.get_inventory(InventoryFilter(hosts=["n2"]), refresh=True))
    assert [disk.path for disk in inventory[0].devices.devices] == ["/dev/sdb", "/dev/sdc"]
    result_of(api.rescan_host("n2"), effective=True)
    assert there.called[-1][:2] == ("n2", "rescan")
    with pytest.raises(OrchestratorError, match="still has"):
        result_of(api.remove_host("n1"))
    result_of(api.remove_host("n3"), effective=True)
    assert [host.hostname for host in result_of(api.get_hosts())] == ["n1", "n2"]


def test_maintenance(there: FakeHosts) -> None:
    api, result_of = there.orchestrator, there.result_of
    with pytest.raises(OrchestratorError, match="would lose quorum"):
        result_of(api.host_ok_to_stop("n1"))
    assert "safe" in result_of(api.host_ok_to_stop("n2"))
    result_of(api.apply([ServiceSpec("mds", "home", PlacementSpec(hosts=["n2"]))]), effective=True)
    result_of(api.enter_host_maintenance("n2"), effective=True)
    (daemon,) = result_of(api.list_daemons(host="n2"))
    assert (daemon.name(), daemon.status_desc) == ("mds.home.n2", "stopped")
    assert result_of(api.get_hosts())[1].status == "maintenance"
    result_of(api.exit_host_maintenance("n2"), effective=True)
    assert result_of(api.list_daemons(host="n2"))[0].status_desc == "running"
    result_of(api.drain_host("n2"), effective=True)
    assert result_of(api.list_daemons(host="n2")) == []


def test_services(there: FakeHosts) -> None:
    api, result_of = there.orchestrator, there.result_of
    spec = ServiceSpec("mds", "home", PlacementSpec(count=2))
    (plan,) = result_of(api.plan([spec]))
    assert (plan["service_name"], len(plan["add"]), plan["remove"]) == ("mds.home", 2, [])
    assert result_of(api.apply_mds(spec), effective=True) == "Scheduled mds.home update..."
    (service,) = result_of(api.describe_service("mds"))
    assert (service.size, service.running) == (2, 2)
    assert "Skipped" in result_of(api.apply([spec], no_overwrite=True))[0]
    names = [daemon.name() for daemon in result_of(api.list_daemons("mds.home"))]
    assert len(result_of(api.service_action("restart", "mds.home"), effective=True)) == 2
    assert [call[2]["name"] for call in there.called if call[1] == "restart"] == names
    result_of(api.daemon_action("reconfig", names[0]), effective=True)
    assert there.called[-1][1] == "reconfigure"
    result_of(api.remove_service("mds.home"), effective=True)
    assert result_of(api.list_daemons(daemon_type="mds")) == []
    shown = {each.spec.service_name(): each for each in result_of(api.describe_service())}
    assert shown["mgr"].spec.unmanaged  # it runs, and it has no spec


def test_a_single_daemon(there: FakeHosts) -> None:
    api, result_of = there.orchestrator, there.result_of
    here = PlacementSpec(hosts=["n2"])
    assert result_of(api.add_mds(ServiceSpec("mds", "lab", here)), effective=True) == [
        "Scheduled to create mds.lab on host 'n2'"
    ]
    (daemon,) = result_of(api.list_daemons(daemon_type="mds"))
    result_of(api.remove_daemons([daemon.name()]), effective=True)
    assert result_of(api.list_daemons(daemon_type="mds")) == []
    result_of(api.apply([ServiceSpec("mds", "home", here)]), effective=True)
    with pytest.raises(OrchestratorError, match="change its placement"):
        result_of(api.add_mds(ServiceSpec("mds", "home", here)))


def test_osds(there: FakeHosts) -> None:
    api, result_of = there.orchestrator, there.result_of
    one = DriveGroupSpec(
        placement=PlacementSpec(hosts=["n1"]), data_devices=DeviceSelection(paths=["/dev/sdb"])
    )
    assert "Creating an OSD on n1:/dev/sdb" in result_of(api.create_osds(one), effective=True)
    everywhere = DriveGroupSpec(
        placement=PlacementSpec(host_pattern="*"),
        service_id="all",
        data_devices=DeviceSelection(all=True),
    )
    (plan,) = result_of(api.preview_osdspecs(osdspecs=[everywhere]))
    assert sorted(plan["data"]) == ["n1", "n2", "n3"]
    result_of(api.apply_drivegroups([everywhere]), effective=True)
    assert len(result_of(api.list_daemons(daemon_type="osd"))) == 6
    result_of(api.set_unmanaged_flag(True))
    assert result_of(api.describe_service("osd", "osd.all"))[0].spec.unmanaged
    result_of(api.remove_osds(["0"], replace=True))
    (status,) = result_of(api.remove_osds_status())
    assert (status.osd_id, status.replace, status.hostname) == (0, True, "n1")
    result_of(api.stop_remove_osds(["0"]))
    assert result_of(api.remove_osds_status()) == []


def test_disks(there: FakeHosts) -> None:
    api, result_of = there.orchestrator, there.result_of
    result_of(api.blink_device_light("ident", True, [DeviceLightLoc("n2", "x", "/dev/sdb")]), True)
    host, function, given = there.called[-1]
    assert (host, function, given["light"], given["on"]) == ("n2", "light", "ident", True)
    result_of(api.zap_device("n2", "/dev/sdb"), effective=True)
    assert there.called[-1][:2] == ("n2", "zap")


def test_pause(there: FakeHosts) -> None:
    there.orchestrator.pause()
    write = there.orchestrator.apply([ServiceSpec("mds", "home", count=1)])
    there.result_of(write)
    assert not write.is_effective
    there.orchestrator.resume()
    there.result_of(write, effective=True)


def test_what_cannot_be_done_ends_with_the_reason(there: FakeHosts) -> None:
    api = there.orchestrator
    for completion, words in (
        (api.add_host("nowhere"), "No host called nowhere reports"),
        (api.remove_host("n9"), "There is no host called n9"),
        (api.apply([ServiceSpec("mds")]), "needs an id"),
        (api.remove_daemons(["mds.x"]), "daemon with id mds.x not found"),
        (api.daemon_action("start", "mds.x"), "daemon with id mds.x not found"),
        (api.service_action("start", "mds.x"), "There are no daemons of mds.x"),
        (api.remove_service("mds.x"), "service with id mds.x not found"),
        (api.daemon_action("stop", "mon.a"), "the monitors would lose quorum"),
        (api.remove_osds(["0", "99"]), "There is no osd.0"),
    ):
        with pytest.raises(OrchestratorError, match=words):
            there.result_of(completion)


def test_what_makes_no_sense_is_refused_at_once(there: FakeHosts) -> None:
    api = there.orchestrator
    for call in (
        lambda: api.daemon_action("dance", "mon.a"),
        lambda: api.daemon_action("redeploy", "mon.a", "quay.io/ceph"),
        lambda: api.service_action("stop", "mon"),
        lambda: api.remove_host("n1", offline=True),
        lambda: api.remove_osds(["1"], zap=True, no_destroy=True),
        lambda: api.blink_device_light("blue", True, []),
    ):
        with pytest.raises(OrchestratorValidationError):
            call()
    features = api.get_feature_set()
    missing = {name for name, feature in features.items() if not feature["available"]}
    assert missing == {"apply_cephadm_exporter"}


def start_upgrade(there: FakeHosts, **only: list[str]) -> None:
    """Through the API, because the only monitor and manager have no standby."""
    path = f"orchestrator/{there.orchestrator.fsid}/command/start_upgrade"
    accepted = ["no_quorum", "no_manager"]
    there.service.write("POST", path, version="17.2.7", accept_risks=accepted, **only)


def test_an_upgrade_is_checked_started_paused_and_stopped(there: FakeHosts) -> None:
    api, result_of = there.orchestrator, there.result_of
    api.pause()  # it stays at its beginning
    assert not result_of(api.upgrade_status()).in_progress
    assert "mon.a" in result_of(api.upgrade_check(version="17.2.7"))
    with pytest.raises(OrchestratorError, match="n9"):
        result_of(api.upgrade_start(version="17.2.7", hosts="n9"))
    with pytest.raises(OrchestratorError, match=r"upgrade start 17\.2\.7 --hosts n1"):
        result_of(api.upgrade_start(version="17.2.7", hosts="n1"))
    start_upgrade(there, hosts=["n1"])
    result_of(api.upgrade_pause())
    status = result_of(api.upgrade_status())
    assert (status.progress, status.is_paused) == ("0/2 daemons upgraded", True)
    result_of(api.upgrade_resume())
    assert not result_of(api.upgrade_status()).is_paused
    result_of(api.upgrade_stop())
    assert not result_of(api.upgrade_status()).in_progress


def test_a_resumed_upgrade_does_not_give_the_pause_as_its_reason(there: FakeHosts) -> None:
    api, result_of = there.orchestrator, there.result_of
    reconciler = api._engine.reconciler(api.fsid)
    with reconciler.passing:
        start_upgrade(there)
        result_of(api.upgrade_pause())
    wait_for(lambda: any("is paused" in wait.why for wait in reconciler.waits))
    with reconciler.passing:
        result_of(api.upgrade_resume())
        assert "paused" not in result_of(api.upgrade_status()).message
