"""Which versions of Ceph the hosts offer, and that every entry point judges them by one rule."""

from __future__ import annotations

import gevent
import pytest
from msgspec.structs import replace

from calamari_api.resources.cluster_spec import ClusterDocument
from calamari_api.resources.orchestrator import CephVersionsRow, StartUpgrade
from cthulhu.errors import Conflict
from cthulhu.mgr.calls import Calls
from cthulhu.orchestrator import package_versions
from cthulhu.orchestrator.interface import OrchestratorError
from cthulhu.resource import Caller
from cthulhu.resources import cluster_spec
from cthulhu.resources.orchestrator import RESOURCE
from tests.fixtures.orchestrator.model import FSID
from tests.fixtures.service.fake_hosts import FakeHosts

pytestmark = pytest.mark.thorough


@pytest.fixture
def offering(there: FakeHosts) -> FakeHosts:
    for offer in there.offers.values():
        offer += ["17.2.9", "19.2.3"]
    there.offers["n1"].insert(2, "18.2.7")
    return there


def versions(there: FakeHosts) -> CephVersionsRow:
    return RESOURCE.detail(there.manager, None, FSID, "versions", {})


def asked(there: FakeHosts) -> int:
    return sum(name == "versions" for _, name, _ in there.called)


def test_a_version_is_available_when_all_hosts_offer_it_and_the_cluster_may_go_there(
    offering: FakeHosts,
) -> None:
    told = versions(offering)
    assert (told.running, told.available) == (["16.2.15"], ["17.2.9"])
    assert [
        (it.version, it.newer, it.offered, it.missing_on, it.allowed) for it in told.versions
    ] == [
        ("19.2.3", True, True, [], False),
        ("18.2.7", True, False, ["n2", "n3"], True),
        ("17.2.9", True, True, [], True),
        ("16.2.15", False, True, [], True),
    ]
    assert "go to 18 first" in told.versions[0].why


def test_a_host_that_cannot_tell_is_unknown(offering: FakeHosts) -> None:
    del offering.offers["n2"]
    told = versions(offering)
    assert (told.available, [it.offered for it in told.versions]) == ([], [None, False, None, None])
    assert (told.hosts[1].versions, told.hosts[1].why) == (None, "`apt-get update` failed")


def test_so_is_one_that_does_not_answer_until_it_does(
    offering: FakeHosts, monkeypatch: pytest.MonkeyPatch
) -> None:
    gateway, held = offering.manager.gateway, []
    monkeypatch.setattr(package_versions, "WAIT_TIMEOUT", 0.05)
    monkeypatch.setattr(gateway, "publish", lambda *call, **_: held.append(call))
    for _ in range(2):
        assert {(host.versions, host.age) for host in versions(offering).hosts} == {(None, None)}
    assert len([call for call in held if call[1] == "ceph_daemon.versions"]) == 3
    for call in held:
        offering._publish(*call)
    gevent.sleep(0)
    monkeypatch.setattr(package_versions, "WAIT_TIMEOUT", 20)
    assert versions(offering).available == ["17.2.9"]


def test_hosts_are_asked_again_only_when_their_answer_is_old(
    offering: FakeHosts, monkeypatch: pytest.MonkeyPatch
) -> None:
    first, second = versions(offering).hosts[0], versions(offering).hosts[0]
    assert (asked(offering), first.checked_at) == (3, second.checked_at)
    assert 0 <= second.age < package_versions.MAX_AGE
    monkeypatch.setattr(package_versions, "MAX_AGE", 0)
    offering.offers["n1"] = []
    assert versions(offering).hosts[0].versions == []


@pytest.mark.parametrize(
    ("given", "key", "count"),
    [
        ({"image": None, "tags": False}, "versions", 1),
        ({"image": None, "tags": True}, "tags", 4),
        ({"image": None, "tags": False, "show_all_versions": False}, "versions", 1),
        ({"image": None, "tags": False, "show_all_versions": True}, "versions", 4),
    ],
)
def test_the_managers_ask_with_the_arguments_of_their_release(
    offering: FakeHosts, given: dict, key: str, count: int
) -> None:
    versions(offering)
    told = Calls(offering.orchestrator, offering.manager.store, offering.manager.eventer).answer(
        "upgrade_ls", given
    )
    assert (len(told[key]), told["hosts"][0]["host"]) == (count, "n1")


def test_the_interface_names_the_available_ones_and_knows_no_image(offering: FakeHosts) -> None:
    api = offering.orchestrator
    assert offering.result_of(api.upgrade_available()) == ["17.2.9"]
    assert Calls(api, offering.manager.store, offering.manager.eventer).answer(
        "upgrade_available", {}
    ) == ["17.2.9"]
    with pytest.raises(OrchestratorError, match="leave out --image"):
        offering.result_of(api.upgrade_ls("ceph/ceph"))


def test_every_entry_point_refuses_a_monitor_on_leveldb(offering: FakeHosts) -> None:
    api, manager, first = offering.orchestrator, offering.manager, offering.model.hosts["n1"]
    first.daemons["mon.a"] = replace(first.daemons["mon.a"], kv_store="leveldb")
    offering.say(first)
    words, me = "no LevelDB, which is the store of mon.a", Caller("admin")
    assert words in versions(offering).versions[2].why
    for call in (api.upgrade_check, api.upgrade_start):
        with pytest.raises(OrchestratorError, match=words):
            offering.result_of(call(version="17.2.9"))
    with pytest.raises(Conflict, match=words) as by_rest:
        RESOURCE.apply(manager, None, FSID, "start_upgrade", StartUpgrade("17.2.9"), me)
    document = {"fsid": FSID, "hosts": ["n1", "n2", "n3"], "ceph_version": "17.2.9"}
    with pytest.raises(Conflict, match=words) as by_document:
        cluster_spec.RESOURCE.apply(
            manager, None, "lab", "plan", ClusterDocument(document=document), me
        )
    assert (by_rest.value.field, by_document.value.field) == ("version", "ceph_version")
    assert manager.orchestrator.cluster(FSID).upgrade is None


@pytest.mark.parametrize(
    ("version", "given", "risk"),
    [
        ("18.2.6", [], "a regression that Ceph calls critical"),
        ("18.2.6", ["risky_version"], None),
        ("18.2.7", [], "advises against going from 16 directly to 18"),
        ("17.2.9", [], None),  # it has ended, as has the release that runs
    ],
)
def test_a_risky_version_is_refused_until_accepted(there: FakeHosts, version, given, risk) -> None:
    def start() -> None:
        path = f"orchestrator/{FSID}/command/start_upgrade"
        there.service.write(
            "POST", path, version=version, accept_risks=["no_quorum", "no_manager", *given]
        )

    there.service.cluster_says("n1.demo", FSID, mds_map={"standbys": [], "filesystems": []})
    if risk:
        with pytest.raises(Conflict, match=risk) as refusal:
            start()
        assert refusal.value.code == "risky_version"
    else:
        start()
    assert bool(there.manager.orchestrator.cluster(FSID).upgrade) != bool(risk)
