"""Specs and hosts on the real cephadm 20, by a server that has only a key. The tests build on each other."""

from __future__ import annotations

import json

import pytest

from tests.fixtures.connected import bare_server
from tests.fixtures.systemd.cephadm import MARKS, cephadm_and_spare_host, cephadm_shell

from .by_key import Cluster, in_network_of

pytestmark = [*MARKS, pytest.mark.rotating]
CERTIFICATE = (
    "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=s3 -days 900 -keyout - 2>/dev/null"
)


@pytest.fixture(scope="module")
def hosts(new_path):
    with cephadm_and_spare_host(new_path("hosts")) as both:
        yield both


@pytest.fixture(scope="module")
def cluster(hosts, new_path):
    with in_network_of(hosts[0]), bare_server(new_path("server")) as server:
        yield Cluster(server, hosts[0], daemons=3, hosts=1)


def orch(cluster, words):
    return json.loads(cephadm_shell(cluster.first, f"ceph orch {words} --format json"))


def ctl(cluster, *words):
    return cluster.server.server.ctl(*words).stdout


def test_a_file_is_applied_once(cluster, tmp_path):
    specs = [{"service_type": kind, "placement": {"hosts": ["ceph1"]}} for kind in ("mon", "mgr")]
    (file := tmp_path / "specs.json").write_text(json.dumps(specs))
    assert "service mgr: updated" in ctl(cluster, "service", "apply", "-f", str(file))
    assert ctl(cluster, "service", "apply", "-f", str(file)).count("unchanged") == 2
    typo = cluster.send("post", "service", spec={"service_type": "mgr", "placment": {"count": 1}})
    assert (typo.status_code, "placment" in typo.text) == (400, True), typo


def test_the_plan_of_a_host_spec_does_not_add_it(cluster, hosts):
    spec = {"service_type": "host", "hostname": "ceph2", "addr": hosts[1].address}
    assert cluster.send("post", "service_plan", text=json.dumps(spec)).status_code == 400
    assert len(orch(cluster, "host ls")) == 1


def test_an_osd_spec_formats_the_disk_that_was_confirmed(cluster, hosts):
    spec = {
        "service_type": "osd",
        "service_id": "all",
        "placement": {"host_pattern": "*"},
        "spec": {"data_devices": {"all": True}, "method": "raw"},
    }
    cluster.wait_for("disk")
    (risk,) = cluster.refusal("service", spec=spec)["risks"]
    assert risk["accept"] == ["formats_disks:ceph1:LOOP_ceph1-1"]
    done = cluster.finish(cluster.change("post", "service", spec=spec, accept_risks=risk["accept"]))
    assert done["status"] == "Completed successfully"
    assert cluster.get("osd/0")["up"]


def test_the_disks_of_a_new_host_are_named_before_they_are_formatted(cluster, hosts):
    host = {"name": "ceph2", "addr": hosts[1].address, "location": {"root": "default"}}
    wrong = cluster.change("post", "/host", **host | {"name": "ceph3"})
    assert "does not match" in cluster.ended(wrong["request_id"])["error_message"]
    status = cluster.finish(cluster.change("post", "/host", **host))["status"]
    assert all(f"ceph2:{path} " in status for path in hosts[1].disks), status
    ctl(cluster, "host", "remove", "ceph2")
    assert len(orch(cluster, "host ls")) == 1
    cluster.finish(cluster.change("post", "/host", **host))
    (risk,) = cluster.refusal("/host/ceph2/activate")["risks"]
    assert (len(risk["accept"]), len(cluster.get("osd"))) == (3, 1)
    cluster.finish(cluster.change("post", "/host/ceph2/activate", accept_risks=risk["accept"]))
    cluster.wait_for("osd", lambda rows: [row["up"] for row in rows] == [True] * 4)
    assert cluster.get("/host/ceph2")["labels"] == []


def test_a_placement_that_loses_the_quorum_is_refused(cluster):
    spec = {"service_type": "mon", "placement": {"hosts": ["ceph2"]}}
    refusal = cluster.send("put", "service/mon", spec=spec).json()
    assert [risk["code"] for risk in refusal["risks"]] == ["no_quorum", "io_blocked"]
    assert orch(cluster, "ls mon")[0]["placement"] == {"hosts": ["ceph1"]}


def test_an_exported_spec_keeps_its_certificate(cluster):
    pem = cluster.first.shell(CERTIFICATE)
    options = {"ssl": True, "rgw_frontend_port": 8443, "rgw_frontend_ssl_certificate": pem}
    spec = {
        "service_type": "rgw",
        "service_id": "s3",
        "placement": {"hosts": ["ceph1"]},
        "spec": options,
    }
    cephadm_shell(cluster.first, f"echo '{json.dumps(spec)}' | ceph orch apply -i -")
    row = cluster.wait_for("service/rgw.s3", lambda row: row["running"])
    (before,) = orch(cluster, "ls rgw")
    everything = "---\n".join(each["text"] for each in cluster.get("service"))
    assert pem.split()[3] not in everything
    for text in (everything, cephadm_shell(cluster.first, "ceph orch ls --export")):
        assert {each["outcome"] for each in cluster.change("post", "service_file", text=text)} == {
            "unchanged"
        }
    assert orch(cluster, "ls rgw")[0]["status"]["created"] == before["status"]["created"]
    ctl(cluster, "host", "label", "ceph1", "s3")
    cluster.finish(
        cluster.change(
            "put", f"service/{row['id']}", spec=row["spec"] | {"placement": {"label": "s3"}}
        )
    )
    (after,) = orch(cluster, "ls rgw")
    assert (after["spec"], after["placement"]) == (before["spec"], {"label": "s3"})


def test_a_daemon_follows_a_label_and_goes_with_its_service(cluster):
    cluster.finish(cluster.change("patch", "/host/ceph2", labels=["s3"]))
    assert len(orch(cluster, "ps --daemon-type rgw")) == 2
    cluster.finish(cluster.change("patch", "/host/ceph1", labels=["_admin"]))
    assert [each["hostname"] for each in orch(cluster, "ps --daemon-type rgw")] == ["ceph2"]
    options = {
        "backend_service": "rgw.s3",
        "virtual_ip": "10.88.0.99/24",
        "frontend_port": 80,
        "monitor_port": 1967,
    }
    ingress = {
        "service_type": "ingress",
        "service_id": "s3",
        "placement": {"label": "s3"},
        "spec": options,
    }
    (plan,) = cluster.change("post", "service_plan", specs=[ingress])
    assert [each["host"] for each in plan["adds"]] == ["ceph2"]
    cluster.finish(cluster.change("delete", "service/rgw.s3", accept_risks=["no_gateway"]))
    assert {each["service_type"] for each in orch(cluster, "ls")} == {"crash", "mgr", "mon", "osd"}
