"""Each module changes something once, and nothing in check mode, where a read-only token will do."""

from __future__ import annotations

import json
import re

import pytest

from tests.fixtures.playbooks import Ansible, environment_for

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(400)]


@pytest.fixture
def writer(calamari, tmp_path):
    return Ansible(tmp_path, environment_for(calamari))


@pytest.fixture
def reader(calamari, tmp_path):
    return Ansible(tmp_path, environment_for(calamari, read_only=True))


def test_info_reads_a_list_and_names_a_typo(calamari, reader):
    options = {"cluster": calamari.fsid, "path": "osd", "query": {"fields": "id", "page_size": 1}}
    assert reader.module("info", options, "--check") == reader.module("info", options) == 0
    assert '"data": [{"id": 0}, {"id": 1}, {"id": 2}]' in reader.output
    reader.module("info", {"path": "clustr"}, fails=True)
    assert '"code": "not_found"' in reader.output


def test_check_mode_reserves_no_host(calamari, reader):
    path = calamari.cluster_path("host_reservation")
    before = calamari.admin.rows(path)
    options = {"cluster": calamari.fsid, "host": "node2"}
    assert reader.module("host_reservation", options, "--check") == 1
    assert calamari.admin.rows(path) == before


@pytest.mark.smoke(cases="plain")
@pytest.mark.parametrize("changes", [[1], [1, 0]], ids=["plain", "repeated"])
def test_a_host_is_reserved_and_released_once(calamari, writer, changes):
    ceph = calamari.cluster
    path = calamari.cluster_path("host_reservation")
    options = {"cluster": calamari.fsid, "host": "node2"}
    assert [writer.module("host_reservation", options) for _ in changes] == changes
    assert ceph.command("osd dump")["crush_node_flags"] == {"node2": ["noout"]}
    ceph.stop_daemon("osd.1")
    ceph.start_daemon("osd.1")
    options |= {"state": "released", "finished": True}
    assert [writer.module("host_reservation", options) for _ in changes] == changes
    assert ceph.command("osd dump")["crush_node_flags"] == {}
    assert calamari.admin.rows(path)[0]["state"] == "complete"


def test_a_cluster_spec_is_planned_and_stored_once(calamari, reader, writer):
    options = {"name": "played", "spec": {"fsid": calamari.fsid, "external": True}}
    assert reader.module("cluster_spec", options, "--check", "--diff") == 1
    assert "+external: true" in reader.output
    assert calamari.admin.get("cluster_spec/played").status_code == 404
    try:
        assert [writer.module("cluster_spec", options) for _ in range(2)] == [1, 0]
    finally:
        calamari.admin.post("cluster_spec/played/release")


def test_a_spec_with_a_risk_needs_its_code_and_drift_is_applied(
    calamari, writer, pool_name, declared
):
    def size():
        return calamari.cluster.command("osd pool get", pool=pool_name, var="size")["size"]

    pool = {"name": pool_name, "application": "demo", "pg_num": 1, "size": 3}
    declared.apply({"pools": [pool]})
    options = {"name": "stored", "spec": declared.body({"pools": [pool | {"size": 2}]})["document"]}
    writer.module("cluster_spec", options, fails=True)
    assert "add to the task's accept_risks" in writer.output
    assert (declared.row()["version"], size()) == (1, 3)
    options["accept_risks"] = json.loads(re.findall(r"accept_risks: (.*)", writer.output)[0])
    for _ in range(2):
        assert writer.module("cluster_spec", options) == 1
        declared.wait_until_ready()
        assert size() == 2
        calamari.cluster.command("osd pool set", pool=pool_name, var="size", val="3")
        calamari.wait_for(lambda: declared.plan(options["spec"]["storage"])["plan"], 30)
