"""Invalid hosts, service specs and cluster specs are refused with a reason, and change nothing."""

from __future__ import annotations

import json

import pytest

from cthulhu.errors import CalamariError
from tests.fixtures.orchestrator.model import FSID

pytestmark = pytest.mark.thorough

LAB = {"fsid": FSID, "hosts": ["n1", "n2", "n3"], "mon": {"count": 1}, "mgr": {"count": 1}}
SNMP = {"service_type": "snmp-gateway", "snmp_version": "V2c"}
PUBLIC = {**SNMP, "credentials": {"snmp_community": "public"}}


def osds(size):
    placement = {"host_pattern": "*"}
    return {
        "service_type": "osd",
        "service_id": "a",
        "placement": placement,
        "data_devices": {"size": size},
    }


def test_services(there):
    for spec, words in (
        ({"service_type": "snmp-gateway"}, "`snmp_version` is missing"),
        (SNMP, "needs more credentials"),
        ({**PUBLIC, "engine_id": "abc"}, "is not a valid engine id"),
        (PUBLIC, "missing or invalid"),
        ({"service_type": "alertmanager", "port": 9094}, "talk to each other"),
        ({"service_type": "mgr", "preview_only": True}, "`preview_only` cannot be applied"),
        (
            {"service_type": "mgr", "placement": {"hosts": [{"host": "n1"}]}},
            "has the string fields",
        ),
        ({"service_type": "mgr", "hostname": "n1"}, "is not a field"),
        (osds(":"), "no lower or upper limit"),
        (osds("10:40G"), "has no unit"),
        (osds("40G:10G"), "are reversed"),
    ):
        with pytest.raises(CalamariError, match=words):
            there.service.write("POST", "service", FSID, spec=spec)
    assert not there.manager.orchestrator.snapshot(FSID).services


def test_hosts(there):
    for name in ("twin.east", "twin.west"):
        there.service.server_says(name)
    there.manager.gateway.keys = lambda _=None: [{"id": "new.demo", "status": "accepted"}]
    for path, body, words in (
        ("host", {"name": "n1"}, "has already been added"),
        ("host", {"name": "twin"}, "twin.east, twin.west"),
        ("host", {"name": "new"}, "has not reported yet"),
        ("host/n1/command/polish", {}, "not valid"),
        ("host/n1/command/give_up", {}, "drain it first"),
        ("cluster", {"host": "n2", "address": "192.0.2.1"}, "has no address"),
    ):
        with pytest.raises(CalamariError, match=words):
            there.service.write("POST", path, **body)
    assert [row["status"] for row in there.service.get("host")] == ["ok"] * 3


def test_cluster_specs(there):
    there.service.write("PUT", "cluster_spec/lab", document=json.dumps(LAB))
    for name, document, words in (
        ("other", LAB, "already declared as lab"),
        ("lab", {"fsid": FSID, "external": True}, "Release lab first"),
        ("lab", {**LAB, "external": True}, "only monitored"),
        ("lab", {**LAB, "hosts": ["n1", "n9"]}, "No host called n9"),
    ):
        with pytest.raises(CalamariError, match=words):
            there.service.write("PUT", f"cluster_spec/{name}", document=json.dumps(document))
    assert [row["version"] for row in there.service.get("cluster_spec")] == [1]


def test_an_external_cluster_only_loses_its_spec_when_it_is_deleted(there):
    document = json.dumps({"fsid": FSID, "external": True})
    there.service.write("PUT", "cluster_spec/far", document=document)
    there.service.write("DELETE", "cluster_spec/far")
    assert there.service.get("cluster_spec") == []
    assert {row["state"] for row in there.service.get("daemon", FSID)} == {"running"}
