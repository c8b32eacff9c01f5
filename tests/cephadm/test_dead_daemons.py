"""cephadm is asked to look at a host when Ceph contradicts its list. cephadm is scripted."""

from __future__ import annotations

import errno
import json
from functools import partial
from unittest.mock import Mock

import pytest

from calamari_agent.gateway_beacons import SAMPLE_SECONDS, GatewayBeacons
from calamari_agent.log_forward import MAX_BUFFERED, LogForwarder, LogLine
from cthulhu.cluster.connected import ReadOnly
from cthulhu.foreign_orchestrator import watch
from cthulhu.problems.checks import _objects_in
from cthulhu.work.objects import Objects

from .scripted_cephadm import ACTIVE_MGR, FSID, STANDBY_MGR
from .test_declared_objects import BY_HAND

GATEWAY = "rgw.ceph2"
MDS = "mds.shared.ceph2"


@pytest.fixture
def watched(cephadm):
    """All its daemons run, and the watch has read the lists once."""
    cephadm.add_gateways("ceph2")
    cephadm.add_daemon(MDS, "ceph2", "mds.shared")
    running = ("mon.ceph1", ACTIVE_MGR, STANDBY_MGR, GATEWAY, MDS)
    cephadm.mapped = [[name, "", 1, ""] for name in running]
    cephadm.reports(standbys=1)
    cephadm.tick()
    return cephadm


def leave_the_map(cephadm, name):
    cephadm.mapped = [entry for entry in cephadm.mapped if entry[0] != name]


def problems_of(cephadm, name):
    current = cephadm.manager.problems.current(cephadm.manager.cluster(FSID), [])
    return [problem.title for problem in current if name in problem.title]


def read_again(cephadm):
    cephadm.raises()
    cephadm.logs("Detected new or changed devices on ceph2")
    cephadm.tick()


@pytest.mark.thorough
@pytest.mark.parametrize("name", [GATEWAY, "nfs.home.ceph2", "haproxy.s3.ceph2"])
def test_a_gateway_that_has_exited_with_0_is_a_problem_outside_of_a_maintenance(watched, name):
    if name != GATEWAY:
        watched.add_daemon(name, "ceph2", name.rpartition(".")[0])
    leave_the_map(watched, name)
    watched.set_running(name, False)
    read_again(watched)
    assert problems_of(watched, name) == [f"{name} on ceph2 is down"]
    watched.host("ceph2")["status"] = "maintenance"
    read_again(watched)
    assert problems_of(watched, name) == []


@pytest.mark.thorough
def test_a_gateway_that_calamari_has_stopped_is_no_problem_until_it_has_run_again(watched):
    request = watched.act(f"daemon/{GATEWAY}", "stop", accept_risks=["no_gateway"])
    watched.work()
    watched.ended(request)
    leave_the_map(watched, GATEWAY)
    read_again(watched)
    assert problems_of(watched, GATEWAY) == []
    for runs in (True, False):
        watched.set_running(GATEWAY, runs)
        read_again(watched)
    assert problems_of(watched, GATEWAY) == ["rgw.ceph2 on ceph2 is down"]


@pytest.mark.thorough
def test_a_quiet_cluster_is_not_asked(watched):
    watched.raw = Mock(side_effect=watched.raw)
    watched.changed()
    watched.tick()
    assert (watched.looked_at, watched.raw.call_count) == ([], 0)


@pytest.mark.thorough
def test_a_silent_gateway_makes_cephadm_look_at_its_host_even_with_a_read_only_key(watched):
    watched.connect(Mock(ReadOnly))
    watched.reports(standbys=1, silent_gateways=[GATEWAY])
    watched.tick()
    assert watched.looked_at == ["ceph2"]


@pytest.mark.thorough
def test_a_silent_gateway_is_a_problem_until_it_is_back_even_if_cephadm_is_busy(watched):
    problems = partial(problems_of, watched, GATEWAY)
    watched.refreshes = False
    watched.raises()
    watched.reports(standbys=1, silent_gateways=[GATEWAY])
    watched.tick()
    assert problems() == ["rgw.ceph2 on ceph2 is down"]
    running = watched.mapped
    leave_the_map(watched, GATEWAY)
    watched.reports(standbys=1)
    watched.tick()
    assert problems() == ["rgw.ceph2 on ceph2 is down"]
    watched.mapped = running
    watched.logs("Detected new or changed devices on ceph2")
    watched.tick()
    assert problems() == []


@pytest.mark.thorough
def test_a_manager_that_leaves_its_map_does_so_too(watched):
    leave_the_map(watched, STANDBY_MGR)
    watched.reports(standbys=0)
    watched.tick()
    assert watched.looked_at == ["ceph2"]


@pytest.mark.thorough
def test_an_mds_that_leaves_its_map_does_so_too(watched):
    leave_the_map(watched, MDS)
    watched.maps["mds_map"] = {"epoch": 2}
    watched.changed()
    watched.tick()
    assert watched.looked_at == ["ceph2"]


@pytest.mark.thorough
def test_a_host_in_maintenance_is_left_alone(watched):
    watched.host("ceph2")["status"] = "maintenance"
    watched.reports(standbys=1, silent_gateways=[GATEWAY])
    watched.tick()
    assert watched.looked_at == []


@pytest.mark.thorough
def test_a_failed_daemon_is_looked_at_a_few_times_and_again_when_it_is_back(watched, monkeypatch):
    monkeypatch.setattr(watch, "LOOK_PAUSES", (0, 0, watch.LOOK_PAUSES[-1]))
    watched.daemon(GATEWAY)["status"] = -1
    watched.reports(standbys=1, silent_gateways=[GATEWAY])
    for _ in range(6):
        watched.tick()
    assert len(watched.looked_at) == 3
    watched.reports(standbys=1)
    watched.tick()
    assert len(watched.looked_at) == 4


@pytest.mark.parametrize(
    "failure", ["(10.88.0.2) failed check", "(::2) failed check", "`ls` failed"]
)
def test_a_host_that_cephadm_cannot_reach_is_the_only_object_of_its_line(failure):
    error = (
        "Can't communicate with remote host `10.88.0.2`, possibly because the host is not reachable"
    )
    assert _objects_in(f"host ceph2 {failure}: {error}") == Objects.of(hosts=["ceph2"])


class Beacons:
    """The agent's sampler on a scripted manager, whose clock advances by one sample at a time."""

    def __init__(self, period: int = 5) -> None:
        self.now = 0.0
        self.client = Mock(**{"bytes.return_value": f"{period}\n".encode()})
        self.client.json.return_value = {"active_name": "x"}
        self.sampler = GatewayBeacons(self.client, lambda: self.now)

    def silent_after(self, stamps: dict[str, int], code: int = 0) -> list[str]:
        """`stamps` has the last beacon by the key in the service map. All have the same name."""
        reports = {key: {"last_beacon": str(stamp)} for key, stamp in stamps.items()}
        self.client.raw.return_value = code, json.dumps({"rgw": reports}).encode(), ""
        daemons = {"summary": ""} | {key: {"metadata": {"id": "s3.ceph1.a"}} for key in stamps}
        self.now += SAMPLE_SECONDS
        self.sampler.sample({"servicemap": {"services": {"rgw": {"daemons": daemons}}}})
        return self.sampler.silent


def test_a_gateway_is_silent_from_its_first_repeated_beacon_until_it_has_a_successor():
    beacons = Beacons()
    assert beacons.silent_after({"100": 1}) == []
    assert beacons.silent_after({"100": 2}) == []
    assert beacons.silent_after({"100": 2}) == ["rgw.s3.ceph1.a"]
    assert beacons.silent_after({"100": 2, "101": 3}) == []


def test_a_gateway_that_reports_rarely_is_not_silent():
    beacons = Beacons(period=30)
    assert [beacons.silent_after({"100": 1}) for _ in range(3)] == [[], [], []]


def test_a_gateway_that_keeps_a_busy_managers_period_is_not_silent_once_that_is_short_again():
    beacons = Beacons(period=60)
    for sample in range(20):
        if sample == 8:
            beacons.client.bytes.return_value = b"5\n"
        assert beacons.silent_after({"100": sample // 4}) == []
    assert [beacons.silent_after({"100": 4}) for _ in range(6)][-1] == ["rgw.s3.ceph1.a"]


def test_a_manager_that_does_not_answer_proves_nothing_and_is_not_asked_again_soon():
    beacons = Beacons()
    beacons.silent_after({"100": 1})
    assert beacons.silent_after({"100": 1}, code=-errno.ETIMEDOUT) == []
    assert beacons.silent_after({"100": 1}) == []
    assert beacons.client.raw.call_count == 2


def test_a_cluster_without_gateways_is_not_sampled():
    beacons = Beacons()
    beacons.silent_after({})
    assert not beacons.client.raw.called


def test_of_the_debug_lines_the_agent_forwards_only_the_command_for_maintenance():
    forwarder = LogForwarder("client.calamari")
    for message in (BY_HAND, BY_HAND.replace("host maintenance enter", "ps")):
        forwarder.add(LogLine(0.0, "mgr.ceph1", "audit", "debug", message, 1))
    assert [line["message"] for line in forwarder.payload("fsid")["lines"]] == [BY_HAND]


def test_a_flood_in_the_log_does_not_crowd_out_the_lines_of_cephadm():
    forwarder = LogForwarder("client.calamari")
    for channel in ["cluster"] * 2 * MAX_BUFFERED + ["cephadm"]:
        forwarder.add(LogLine(0.0, "mgr.ceph1", channel, "info", "text", 1))
    assert forwarder.payload("fsid")["lines"][-1]["channel"] == "cephadm"
