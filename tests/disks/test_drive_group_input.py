"""Which drive groups are applied, and which are refused although a stored one may say the same."""

from __future__ import annotations

import json

import pytest

from cthulhu.declared.document import Document
from cthulhu.errors import Invalid
from cthulhu.orchestrator.actions.services import checked
from cthulhu.orchestrator.interface import OrchestratorError
from cthulhu.orchestrator.specs import ServiceSpec, read_specs
from tests.fixtures.orchestrator.model import FSID

ALL = {"service_name": "osd.a", "placement": {"host_pattern": "*"}, "data_devices": {"all": True}}
SSD = {"rotational": False}
LAB = {"fsid": FSID, "hosts": ["n1", "n2", "n3"], "mon": {"count": 1}, "mgr": {"count": 1}}
ONCE_TAKEN = [
    ({"db_devices": SSD, "block_db_size": 60}, "block_db_size", "such as 60G"),
    ({"wal_devices": SSD, "block_wal_size": "2K"}, "block_wal_size", "64M or more"),
    ({"data_devices": {"size": "500:"}}, "data_devices.size", "such as 500G"),
    ({"data_devices": {"paths": [""]}}, "data_devices.paths", "is empty"),
    ({"method": "raw", "encrypted": True}, "encrypted", "needs logical volumes"),
    ({"method": "raw", "db_devices": SSD}, "db_devices", "needs logical volumes"),
    ({"crush_device_class": "very fast"}, "crush_device_class", "not a valid device class"),
    ({"placement": {"label": "all", "count_per_host": 2}}, "placement.count_per_host", "`limit`"),
]
CLASSED = {"paths": [{"path": "/dev/sdc", "crush_device_class": "ssd"}]}
NEVER_TAKEN = [
    ({"encrypted": True, "tpm2": True}, "tpm2", "not supported"),
    ({"data_devices": {"actuators": 2}}, "data_devices.actuators", "by `model`"),
    ({"data_allocate_fraction": 0.8}, "data_allocate_fraction", "unused"),
    ({"db_devices": CLASSED}, "db_devices.paths", "only for the paths of `data_devices`"),
    ({"data_devices": {"paths": [{"pth": "/dev/sdb"}]}}, "data_devices.paths.pth", "`path`"),
]
EXPORT = """\
service_type: osd
service_name: osd
unmanaged: true
spec: {filter_logic: AND, objectstore: bluestore}
---
service_type: osd
service_id: gone
service_name: osd.gone
placement: {}
unmanaged: true
spec: {filter_logic: AND, objectstore: bluestore}
---
service_type: osd
service_id: dual
service_name: osd.dual
placement: {host_pattern: '*'}
spec:
  block_db_size: 64424509440
  data_devices: {model: DUAL, size: '10TB:'}
  db_devices: {rotational: 0}
  filter_logic: AND
  method: lvm
  objectstore: bluestore
  osds_per_device: 2
"""


def test_a_mistake_is_refused_by_its_field_in_every_way_in(there):
    for fields, field, words in ONCE_TAKEN + NEVER_TAKEN:
        spec = ALL | fields
        with pytest.raises(Invalid, match=words) as refusal:
            there.service.write("POST", "service", FSID, spec=spec)
        assert refusal.value.field == field
        with pytest.raises(Invalid, match=words):
            there.service.write("POST", "cluster", host="n2", services=[spec])
        document = json.dumps({**LAB, "osds": [{**spec, "service_id": "a"}]})
        with pytest.raises(Invalid, match=words):
            there.service.write("PUT", "cluster_spec/lab", document=document)
    with pytest.raises(OrchestratorError, match="such as 60G"):
        there.result_of(
            there.orchestrator.create_osds(ServiceSpec.from_json(ALL | ONCE_TAKEN[0][0]))
        )
    assert not there.manager.orchestrator.snapshot(FSID).services


@pytest.mark.parametrize("fields", [fields for fields, _, _ in ONCE_TAKEN])
def test_what_an_earlier_release_stored_still_loads(fields):
    assert ServiceSpec.from_json(ALL | fields).service_name() == "osd.a"
    document = Document({"name": "lab", **LAB, "osds": [ALL | fields]}, stored=True)
    assert document.services[-1].data_devices


def test_values_that_ceph_reads_as_not_given_change_nothing():
    unset = {"osds_per_device": "", "db_slots": 0, "wal_devices": {}, "tpm2": False}
    unset |= {"data_allocate_fraction": 1.0, "data_devices": {"all": True, "limit": 0}}
    assert checked(ALL | unset) == checked(ALL)


def test_an_export_with_osds_of_no_drive_group_is_applied_and_formats_nothing(there):
    api = there.orchestrator
    there.result_of(api.apply(read_specs(EXPORT)))
    listed = there.result_of(api.describe_service("osd"))
    assert [each.spec.service_name() for each in listed] == ["osd.dual"]
    assert [plan["data"] for plan in there.result_of(api.preview_osdspecs())] == [{}]
