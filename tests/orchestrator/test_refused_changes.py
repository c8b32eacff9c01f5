"""Each harmful call of the orchestrator is refused until its risk is accepted, and no step accepts one
by itself. The hosts are scripted (`FakeHosts`)."""

from __future__ import annotations

import json
import re
import shlex
from copy import deepcopy
from dataclasses import replace

import msgspec
import pytest

from calamari_api.resources.osd import SafeToDestroyRow
from calamari_api.verdict import Verdict
from calamari_client.main import make_parser
from cthulhu.errors import Conflict
from cthulhu.orchestrator import acceptances
from cthulhu.orchestrator.drives.devices import Content
from cthulhu.orchestrator.interface import OrchestratorError
from cthulhu.orchestrator.specs import HostSpec, ServiceSpec
from tests.fixtures.orchestrator.model import FSID, ModelHost
from tests.fixtures.service.fake_hosts import FakeHosts, wait_for

pytestmark = pytest.mark.thorough

GLOBAL = ("host", "orchestrator", "cluster")
RGW = {"service_type": "rgw", "service_id": "s3", "placement": {"hosts": ["n2"]}}
OTHER_PORT = {**RGW, "spec": {"rgw_frontend_port": 8081}}
MDS = {"service_type": "mds", "service_id": "home", "placement": {"hosts": ["n2"]}}
OSDS = {"service_type": "osd", "service_id": "all", "placement": {"host_pattern": "*"}}
ON_SDB = {**OSDS, "data_devices": {"paths": ["/dev/sdb"]}}


def call(there: FakeHosts, method: str, path: str, **body):
    return there.service.write(method, path, None if path.startswith(GLOBAL) else FSID, **body)


def desired(there: FakeHosts):
    engine = there.manager.orchestrator
    cluster = engine.cluster(FSID)
    services = [applied.service for applied in engine.services(FSID)]
    clusters = [each.fsid for each in engine.desired.clusters()]
    stored = engine.hosts.all(), services, cluster.daemon_actions, cluster.upgrade, clusters
    return deepcopy((stored, engine.desired.removals(FSID), there.called))


def refused(there: FakeHosts, method: str, path: str, **body) -> set[str]:
    """Return the codes of the refusal, which has changed nothing."""
    before = desired(there)
    with pytest.raises(Conflict) as refusal:
        call(there, method, path, **body)
    assert desired(there) == before
    return {risk.code for risk in refusal.value.risks}


def daemons(there: FakeHosts, kind: str) -> list[str]:
    hosts = there.model.hosts.values()
    return [it.name for host in hosts for it in host.daemons.values() if it.type == kind]


def settle(there: FakeHosts, condition) -> None:
    wait_for(lambda: condition() and not there.manager.requests.under_way(FSID))


def waits(there: FakeHosts) -> str:
    found = there.manager.orchestrator.waits(FSID)
    return " ".join(wait.why for wait in found if wait.needs_person)


def command_in(text: str) -> str:
    """Return the command line that a message advises, which the client must be able to read."""
    line = re.findall(r"run `calamari ([^`]*)`", text)[0]
    make_parser().parse_args(shlex.split(line))
    return line.replace(f" --cluster {FSID}", "")


@pytest.fixture
def gateway(there: FakeHosts) -> FakeHosts:
    """With an OSD on each host, and one gateway on n2."""
    call(there, "POST", "service", spec=ON_SDB)
    call(there, "POST", "service", spec=RGW)
    settle(there, lambda: len(daemons(there, "osd")) == 3 and daemons(there, "rgw"))
    return there


@pytest.mark.refuses("service delete")
def test_the_only_gateway_service_goes_only_if_that_is_accepted(gateway):
    assert refused(gateway, "DELETE", "service/rgw.s3") == {"no_gateway"}
    call(gateway, "DELETE", "service/rgw.s3", accept_risks=["no_gateway"])
    settle(gateway, lambda: not daemons(gateway, "rgw"))


def test_an_mds_service_may_go_only_while_another_mds_can_take_its_rank(gateway, monkeypatch):
    live_state = gateway.model.live_state

    def with_rank():
        standbys = [name[4:] for name in daemons(gateway, "mds") if name != "mds.home.n2"]
        ranks = [("home", ["home.n2"])]
        return msgspec.structs.replace(live_state(), mds_ranks=ranks, mds_standbys=standbys)

    monkeypatch.setattr(gateway.model, "live_state", with_rank)
    call(gateway, "POST", "service", spec=MDS)
    settle(gateway, lambda: daemons(gateway, "mds"))
    assert refused(gateway, "DELETE", "service/mds.home") == {"no_mds"}
    call(gateway, "POST", "service", spec={**MDS, "service_id": "spare"})
    settle(gateway, lambda: len(daemons(gateway, "mds")) == 2)
    assert call(gateway, "DELETE", "service/mds.home").status == 204


@pytest.mark.refuses("host drain", "host update")
def test_a_service_is_not_shrunk_to_nothing_by_a_drain(gateway):
    assert refused(gateway, "POST", "host/n2/command/drain") == {"no_gateway"}
    assert refused(gateway, "PATCH", "host/n2", labels=["_no_schedule"]) == {"no_gateway"}
    call(gateway, "PATCH", "host/n2", labels=["_no_schedule"], accept_risks=["no_gateway"])
    settle(gateway, lambda: not daemons(gateway, "rgw"))


def test_a_gateway_that_moves_is_no_risk(gateway):
    call(gateway, "PUT", "service/rgw.s3", spec={**RGW, "placement": {"hosts": ["n3"]}})
    settle(gateway, lambda: daemons(gateway, "rgw") == ["rgw.s3.n3"])


@pytest.mark.refuses("service restart", "service redeploy", "service replace")
@pytest.mark.refuses("service_file create")
@pytest.mark.parametrize(
    ("method", "path", "body"),
    [
        ("POST", "service/rgw.s3/command/restart", {}),
        ("POST", "service/rgw.s3/command/redeploy", {}),
        ("PUT", "service/rgw.s3", {"spec": OTHER_PORT}),
        ("POST", "service_file", {"text": json.dumps(OTHER_PORT)}),
    ],
)
def test_a_daemon_without_a_standby_restarts_only_if_that_is_accepted(gateway, method, path, body):
    assert refused(gateway, method, path, **body) == {"no_gateway"}
    gateway.called.clear()
    call(gateway, method, path, **body, accept_risks=["no_gateway"])
    settle(gateway, lambda: gateway.called)


def test_an_acceptance_ends_with_the_restart_that_it_was_for(gateway):
    cluster = gateway.manager.orchestrator.cluster
    gateway.called.clear()
    call(gateway, "POST", "service/rgw.s3/command/restart", accept_risks=["no_gateway"])
    settle(gateway, lambda: gateway.called and not acceptances.services(cluster(FSID)))


def test_a_restart_that_nobody_has_accepted_waits_and_says_how_to_go_on(gateway):
    nfs = {"service_type": "nfs", "service_id": "a", "placement": {"hosts": ["n3"]}}
    call(gateway, "POST", "service", spec=nfs)
    settle(gateway, lambda: daemons(gateway, "nfs"))
    gateway.called.clear()
    gateway.result_of(gateway.orchestrator.service_action("restart", "nfs.a"))
    wait_for(lambda: waits(gateway))
    assert command_in(waits(gateway)) == "service restart nfs.a --accept-risk no_gateway"
    assert gateway.called == []
    call(gateway, "POST", "service/nfs.a/command/restart", accept_risks=["no_gateway"])
    settle(gateway, lambda: [function for _, function, _ in gateway.called] == ["restart"])


@pytest.mark.refuses("orchestrator start_upgrade")
def test_an_upgrade_restarts_a_single_monitor_and_manager_only_if_that_is_accepted(there):
    path, codes = f"orchestrator/{FSID}/command/start_upgrade", {"no_quorum", "no_manager"}
    assert refused(there, "POST", path, version="16.2.16") == codes
    call(there, "POST", path, version="16.2.16", accept_risks=[*codes])
    cluster = there.manager.orchestrator.cluster
    settle(there, lambda: acceptances.key_of("upgrade") not in cluster(FSID).annotations)
    assert {daemon.version for daemon in there.model.hosts["n1"].daemons.values()} == {"16.2.16"}


@pytest.mark.refuses("service create")
def test_a_new_service_does_not_replace_one_of_its_name(gateway):
    before = desired(gateway)
    with pytest.raises(Conflict, match=r"rgw\.s3 exists already"):
        call(gateway, "POST", "service", spec={**RGW, "placement": {"count": 2}})
    assert call(gateway, "POST", "service", spec=RGW).status == 304
    assert desired(gateway) == before


def arrive(there: FakeHosts) -> ModelHost:
    host = there.model.hosts["n4"] = ModelHost("n4", 4)
    there.say(host)
    return host


@pytest.mark.refuses("host create")
def test_the_disks_of_a_new_host_are_formatted_only_if_that_is_accepted(gateway):
    host = arrive(gateway)
    assert refused(gateway, "POST", "host", name="n4") == {"formats_disks"}
    spec = json.dumps({"service_type": "host", "hostname": "n4"})
    assert refused(gateway, "POST", "service_file", text=spec) == {"formats_disks"}
    call(gateway, "POST", "host", name="n4", accept_risks=["formats_disks:n4"])
    settle(gateway, lambda: host.disks[0].osd)


def fill(there: FakeHosts, host: ModelHost, number: int) -> None:
    """Let the host report data without a signature on one of its disks."""
    disk = host.disks[number]
    holds = [Content("data", disk.path, "data without a signature")]
    used = {"available": False, "rejected_reasons": ["Is not blank"], "holds": holds, "free": 0}
    host.put_disk(msgspec.structs.replace(disk, identity=f"id of {disk.path}", **used))
    there.say(host)


@pytest.mark.refuses("disk zap", "disk make_osd")
def test_a_disk_that_is_not_blank_waits_until_a_person_releases_it(gateway):
    host = arrive(gateway)
    fill(gateway, host, 0)
    call(gateway, "POST", "host", name="n4")
    settle(gateway, lambda: waits(gateway))
    assert command_in(waits(gateway)) == "disk zap n4 /dev/sdb --accept-risk data_lost"
    refused(gateway, "POST", "disk/n4:sdb/command/make_osd")
    assert refused(gateway, "POST", "disk/n4:sdb/command/zap") == {"data_lost"}
    call(gateway, "PATCH", "disk/n4:sdb", kept_empty=True)
    wait_for(lambda: not waits(gateway))
    call(gateway, "PATCH", "disk/n4:sdb", kept_empty=False)
    call(gateway, "POST", "disk/n4:sdb/command/zap", accept_risks=["data_lost"])
    settle(gateway, lambda: host.disks[0].osd)
    (zap,) = [given for _, function, given in gateway.called if function == "zap"]
    assert (zap["release"], zap["identity"]) == (True, "id of /dev/sdb")


@pytest.mark.refuses("osd_removal update")
def test_a_replacement_does_not_take_a_disk_that_is_not_blank(gateway):
    gateway.manager.orchestrator.reconciler(FSID).stop()
    host = gateway.model.hosts["n3"]
    fill(gateway, host, 1)
    osd = host.disks[0].osd.id
    call(gateway, "POST", "osd_removal", osd=osd, replace=True)
    refused(gateway, "PATCH", f"osd_removal/{osd}", new_disk="/dev/sdc")


def give_keyring(there: FakeHosts, monkeypatch, name: str, whose: str) -> None:
    host = there.model.hosts[name]

    def report():
        found = ModelHost.report(host)
        clusters = {
            fsid: msgspec.structs.replace(access, admin_keyring=whose)
            for fsid, access in found.clusters.items()
        }
        return msgspec.structs.replace(found, clusters=clusters)

    monkeypatch.setattr(host, "report", report)
    there.say(host)


@pytest.mark.refuses("host delete")
@pytest.mark.parametrize("has_copy", [True, False])
def test_the_only_admin_keyring_goes_only_if_that_is_accepted(there, monkeypatch, has_copy):
    give_keyring(there, monkeypatch, "n3", "ours")
    assert refused(there, "DELETE", "host/n3") == {"last_admin_host"}
    if has_copy:
        give_keyring(there, monkeypatch, "n2", "other")
    call(there, "DELETE", "host/n3", accept_risks=[] if has_copy else ["last_admin_host"])
    settle(there, lambda: there.manager.hosts.peek("n3") is None)


def test_a_host_that_a_cluster_spec_drops_keeps_the_only_admin_keyring(there, monkeypatch):
    give_keyring(there, monkeypatch, "n3", "ours")
    engine = there.manager.orchestrator
    engine.desired.save_host(replace(engine.hosts.get("n3"), deleting=True))
    wait_for(lambda: waits(there))
    assert command_in(waits(there)) == "host remove n3 --accept-risk last_admin_host"
    assert there.model.hosts["n3"].access


@pytest.mark.refuses("host give_up")
def test_a_dead_host_is_not_given_up_while_its_osds_are_needed(gateway, monkeypatch):
    answer = SafeToDestroyRow([2], False, "3 PGs are down", Verdict.error("3 PGs are down"))
    monkeypatch.setattr("cthulhu.rados.osds.safety.safe_to_destroy", lambda *_: answer)
    monkeypatch.setattr(gateway.manager.hosts, "is_in_contact", lambda it: it != "n3.demo")
    path = "host/n3/command/give_up"
    assert refused(gateway, "POST", path) == {"not_safe_to_destroy"}
    assert call(gateway, "POST", path, accept_risks=["not_safe_to_destroy"]).status == 200


@pytest.mark.refuses("daemon stop", "daemon restart", "daemon reconfigure")
@pytest.mark.refuses("daemon redeploy", "daemon remove")
def test_no_command_ends_the_only_manager(there):
    for verb in ("stop", "restart", "reconfigure", "redeploy", "remove"):
        assert refused(there, "POST", f"daemon/mgr.n1/command/{verb}") == {"no_manager"}


@pytest.mark.refuses("host enter_maintenance", "orchestrator give_up")
def test_force_accepts_no_more_than_in_cephadm(there):
    path = "host/n1/command/enter_maintenance"
    assert refused(there, "POST", path, force=True) == {"no_quorum", "no_manager"}
    assert refused(there, "POST", f"orchestrator/{FSID}/command/give_up") == {"cluster_alive"}
    with pytest.raises(OrchestratorError, match="lose quorum"):
        there.result_of(there.orchestrator.enter_host_maintenance("n1", force=True))
    there.result_of(there.orchestrator.enter_host_maintenance("n1", True, True), effective=True)


@pytest.mark.refuses("cluster create")
def test_a_new_cluster_does_not_get_more_replicas_than_hosts(there):
    given = {"host": "n2", "join": ["n1", "n3"]}
    settings = {"global": {"osd pool default size": "9"}}
    assert refused(there, "POST", "cluster", **given, settings=settings) == {"never_clean"}


@pytest.mark.parametrize(
    "more",
    [
        {"settings": {"osd": {"bluestore ignore data csum": "true"}}},
        {"services": [{**RGW, "config": {"auth_client_required": "none"}}]},
    ],
)
def test_a_new_cluster_does_not_get_a_harmful_option(there, more):
    assert refused(there, "POST", "cluster", host="n2", **more) == {"finding"}


@pytest.mark.parametrize(
    ("method", "arguments", "command"),
    [
        ("remove_service", ["rgw.s3", True], "service remove rgw.s3 --accept-risk no_gateway"),
        ("service_action", ["restart", "rgw.s3"], "service restart rgw.s3 --accept-risk no_gateway"),
        ("service_action", ["stop", "rgw.s3"], "daemon stop rgw.s3.n2 --accept-risk no_gateway"),
        ("daemon_action", ["reconfig", "mgr.n1"], "daemon reconfigure mgr.n1 --accept-risk no_manager"),
        ("drain_host", ["n2", True], "host drain n2 --accept-risk no_gateway"),
        ("add_host_label", ["n2", "_no_schedule"], "host label n2 _no_schedule --accept-risk no_gateway"),
        ("enter_host_maintenance", ["n2"], "host enter-maintenance n2 --accept-risk no_gateway"),
        ("add_host", [HostSpec("n4", labels=["a"])], "host add n4 --label a --accept-risk formats_disks"),
        ("apply", [[ServiceSpec.from_json(OTHER_PORT)]], "service apply -f FILE --accept-risk no_gateway"),
        ("upgrade_start", [None, "16.2.16", ["mon"]], "upgrade start 16.2.16 --types mon --accept-risk no_quorum"),
    ],
)  # fmt: skip
def test_ceph_orch_is_refused_with_the_command_that_goes_on(gateway, method, arguments, command):
    arrive(gateway)
    before = desired(gateway)
    with pytest.raises(OrchestratorError) as refusal:
        gateway.result_of(getattr(gateway.orchestrator, method)(*arguments))
    assert command_in(str(refusal.value)) == command
    assert desired(gateway) == before


def test_the_removal_of_an_nfs_cluster_by_ceph_is_not_refused_after_its_exports_are_gone(gateway):
    nfs = {"service_type": "nfs", "service_id": "a", "placement": {"hosts": ["n3"]}}
    call(gateway, "POST", "service", spec=nfs)
    settle(gateway, lambda: daemons(gateway, "nfs"))
    with pytest.raises(OrchestratorError, match="no_gateway"):
        gateway.result_of(gateway.orchestrator.remove_service("nfs.a"))
    for name in ("ingress.nfs.a", "nfs.a"):  # as `ceph nfs cluster rm` calls it
        gateway.result_of(gateway.orchestrator.remove_service(name), effective=True)
    assert not daemons(gateway, "nfs")
