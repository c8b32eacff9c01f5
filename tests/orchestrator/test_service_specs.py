"""Specifications of services: Ceph reads ours, we read Ceph's, and nothing changes on the way."""

from __future__ import annotations

import copy
import pickle
from typing import Any

import pytest

from cthulhu.orchestrator.specs import HostSpec, ServiceSpec, SpecInvalid
from tests.fixtures.orchestrator.ceph_16 import hostspec, service_spec
from tests.fixtures.release import only_with_ceph_16

HERE = {"placement": {"hosts": ["n1", "n2:10.0.0.0/24=b"], "count": 2}}
SPECS: list[dict[str, Any]] = [
    {"service_type": "mon", "placement": {"label": "mon", "count": 3}},
    {"service_type": "mgr", "unmanaged": True, "networks": ["10.0.0.0/24"]},
    {"service_type": "crash", "placement": {"host_pattern": "*"}},
    {"service_type": "rbd-mirror", **HERE},
    {"service_type": "mds", "service_id": "cephfs", "spec": {"config": {"mds_cache": "1"}}, **HERE},
    {
        "service_type": "rgw",
        "service_id": "here.there",
        "spec": {
            "rgw_realm": "here",
            "rgw_zone": "there",
            "rgw_frontend_port": 8080,
            "rgw_frontend_ssl_certificate": ["-----BEGIN"],
            "ssl": True,
        },
        **HERE,
    },
    {"service_type": "nfs", "service_id": "home", "spec": {"port": 2049}},
    {
        "service_type": "iscsi",
        "service_id": "one",
        "spec": {"pool": "rbd", "ssl_cert": "c", "ssl_key": "k"},
    },
    {
        "service_type": "ingress",
        "service_id": "rgw.here",
        "spec": {
            "backend_service": "rgw.here",
            "frontend_port": 443,
            "monitor_port": 1967,
            "virtual_ip": "10.0.0.9/24",
        },
    },
    {"service_type": "prometheus", "spec": {"retention_time": "15d", "port": 9096}},
    {"service_type": "node-exporter", "placement": {"host_pattern": "*", "count_per_host": 1}},
    {"service_type": "alertmanager", "spec": {"user_data": {"default_webhook_urls": ["http://a"]}}},
    {"service_type": "grafana", "spec": {"initial_admin_password": "x"}},
    {
        "service_type": "snmp-gateway",
        "spec": {
            "snmp_version": "V3",
            "snmp_destination": "10.0.0.1:162",
            "engine_id": "8000C53F00000000",
            "credentials": {"snmp_v3_auth_username": "a", "snmp_v3_auth_password": "b"},
        },
    },
    {
        "service_type": "osd",
        "service_id": "fast",
        "placement": {"host_pattern": "*"},
        "spec": {
            "data_devices": {"rotational": True, "size": "1TB:"},
            "db_devices": {"rotational": False, "limit": 2},
            "wal_devices": {"model": "SSD-123*"},
            "db_slots": 4,
            "block_db_size": "60G",
            "encrypted": True,
            "osd_id_claims": {"n1": ["3"]},
            "crush_device_class": "hdd",
            "filter_logic": "OR",
        },
    },
    {
        "service_type": "osd",
        "placement": {"hosts": ["n1"]},
        "spec": {"data_devices": {"paths": ["/dev/sdb"]}, "method": "raw"},
    },
    {"service_type": "osd", "placement": {"label": "osd"}, "spec": {"data_devices": {"all": True}}},
]


@pytest.mark.parametrize("data", SPECS, ids=lambda data: data["service_type"])
def test_ceph_and_we_read_and_write_the_same(data: dict[str, Any]) -> None:
    only_with_ceph_16()
    ours = ServiceSpec.from_json(copy.deepcopy(data))
    theirs = service_spec.ServiceSpec.from_json(copy.deepcopy(data))
    assert ours.to_json() == theirs.to_json()
    assert list(ours.to_json()) == [name for name in ours.to_json() if name in theirs.to_json()]
    assert service_spec.ServiceSpec.from_json(ours.to_json()) == theirs
    assert ServiceSpec.from_json(theirs.to_json()) == ours
    assert pickle.loads(pickle.dumps(ours)) == ours
    assert type(ours).__name__ == type(theirs).__name__


def test_options_may_stand_beside_the_placement_as_in_octopus() -> None:
    old = {"service_type": "rgw", "rgw_realm": "r", "rgw_zone": "z", "rgw_frontend_port": 80}
    assert ServiceSpec.from_json(old).to_json() == service_spec.ServiceSpec.from_json(old).to_json()


def test_what_ceph_orch_ls_prints_is_read() -> None:
    printed = {
        "service_name": "mds.cephfs",
        "placement": {"count": 2},
        "status": {"running": 2, "size": 2},
        "events": ['2020-06-10T10:20:25.691255Z service:mds.cephfs [INFO] "created"'],
    }
    spec = ServiceSpec.from_json(printed)
    assert (spec.service_type, spec.service_id, spec.placement.count) == ("mds", "cephfs", 2)


def test_a_placement_may_be_a_text() -> None:
    spec = ServiceSpec.from_json({"Service-Type": "MON", "placement": "3 label:mon"})
    assert spec.placement.to_json() == {"count": 3, "label": "mon"}


@pytest.mark.parametrize(
    ("data", "code", "field", "words"),
    [
        ({}, "spec_invalid", "service_type", "is missing"),
        ({"service_type": "mom"}, "spec_invalid", "service_type", "no service of type `mom`"),
        ({"service_type": "mon", "service_id": "a"}, "spec_invalid", "service_id", "has no id"),
        ({"service_type": "mds"}, "spec_invalid", "service_id", "needs an id"),
        ({"service_type": "mds", "service_id": "1a"}, "spec_invalid", "service_id", "with a digit"),
        ({"service_type": "rgw", "service_id": "a/b"}, "spec_invalid", "service_id", "not a valid service id"),
        ({"service_type": "mon", "placment": {}}, "spec_invalid", "placment", "mean `placement`"),
        ({"service_type": "mon", "placement": {"count": "x"}}, "spec_invalid", "placement.count", "a whole"),
        ({"service_type": "mon", "placement": 3}, "spec_invalid", "placement", "Expected a mapping"),
        ({"service_type": "mds", "service_id": 12}, "spec_invalid", "service_id", "in quotes"),
        ({"service_type": "mon", "networks": "10.0.0.7/24"}, "spec_invalid", "networks", "not a network"),
        ({"service_type": "rgw", "service_id": "a", "spec": {"rgw_realm": "r"}}, "spec_invalid", "rgw_zone", "given together"),
        ({"service_type": "rgw", "service_id": "a", "config": {"rgw_zone": "r"}}, "spec_invalid", "config", "itself"),
        ({"service_type": "iscsi", "service_id": "a"}, "spec_invalid", "pool", "needs `pool`"),
        ({"service_type": "mon", "spec": {"count": 3}, "count": 4}, "spec_invalid", "count", "given twice"),
        ({"service_type": "mon", "extra_container_args": ["-v"]}, "spec_impossible", "extra_container_args", "container"),
        ({"service_type": "container", "service_id": "a", "image": "b"}, "spec_impossible", "image", "container"),
        ({"service_type": "container", "service_id": "a"}, "spec_impossible", "service_type", "container"),
    ],
    ids=lambda value: value if isinstance(value, str) else "",
)  # fmt: skip
def test_a_wrong_one_is_refused_with_code_field_and_cure(
    data: dict[str, Any], code: str, field: str, words: str
) -> None:
    with pytest.raises(SpecInvalid, match=words) as refusal:
        ServiceSpec.from_json(data)
    problem = refusal.value.problem()
    assert (problem.code, problem.field, problem.status) == (code, field, 400)
    again = pickle.loads(pickle.dumps(refusal.value))
    assert (again.detail, again.field, again.code) == (refusal.value.detail, field, code)


@pytest.mark.parametrize(
    ("spec", "field", "words"),
    [
        ({}, "data_devices", "is missing"),
        ({"data_devices": {"limit": 1}}, "data_devices", "No disks are chosen"),
        ({"data_devices": {"all": True, "size": "1G"}}, "data_devices", "more than one way"),
        ({"data_devices": {"size": "4 GX"}}, "data_devices.size", "is not a size"),
        ({"data_devices": {"colour": "red"}}, "data_devices.colour", "not a field"),
        ({"data_devices": {"all": True}, "db_devices": {"all": True}}, "db_devices.all", "only for"),
        ({"data_devices": {"all": True}, "journal_size": 5}, "journal_size", "FileStore"),
        ({"data_devices": {"all": True}, "objectstore": "filestore"}, "objectstore", "bluestore"),
        ({"data_devices": {"all": True}, "method": "raw", "osds_per_device": 2}, "osds_per_device", "divides"),
        ({"data_devices": {"all": True}, "block_db_size": "big"}, "block_db_size", "is not a size"),
        ({"data_devices": {"all": True}, "osd_id_claims": {"n1": ["a"]}}, "osd_id_claims", "numbers"),
    ],
)  # fmt: skip
def test_a_drive_group_says_what_is_wrong_with_it(
    spec: dict[str, Any], field: str, words: str
) -> None:
    with pytest.raises(SpecInvalid, match=words) as refusal:
        ServiceSpec.from_json({"service_type": "osd", "placement": {"label": "osd"}, "spec": spec})
    assert refusal.value.field == field


def test_a_host_is_the_same_to_ceph() -> None:
    data = {
        "hostname": "n1",
        "addr": "10.0.0.1",
        "labels": ["a", "b", "a"],
        "location": {"rack": "r1"},
    }
    ours, theirs = HostSpec.from_json(dict(data)), hostspec.HostSpec.from_json(dict(data))
    assert ours.to_json() == theirs.to_json()
    assert str(ours) == str(theirs)
    assert HostSpec("n1").to_json() == hostspec.HostSpec("n1").to_json()


def test_secrets_do_not_get_into_logs() -> None:
    spec = ServiceSpec(service_type="iscsi", service_id="a", pool="rbd", api_password="psst")
    assert repr(spec) == "<IscsiServiceSpec for service_name=iscsi.a>"
