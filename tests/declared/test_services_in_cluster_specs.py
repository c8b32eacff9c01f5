"""A cluster spec reads a service as `service apply` does."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

import pytest

from cthulhu.declared.desired_state import APPLIED, desired_snapshot, differing
from cthulhu.declared.document import Document
from cthulhu.errors import Invalid
from cthulhu.orchestrator.actions.services import checked
from cthulhu.orchestrator.specs.files import read_document
from cthulhu.persistence.orchestrator import Declaration
from tests.fixtures.orchestrator.declared import declared_model
from tests.fixtures.orchestrator.model import FSID

LAB = {"hosts": ["n1", "n2", "n3"]}
DISKS = {"data_devices": {"all": True}}


@pytest.mark.parametrize(
    "given",
    [
        {"service_id": "bulk", "host_pattern": "n[12]", **DISKS},
        {"service_id": "bulk", "spec": {"host_pattern": "n[12]", **DISKS}},
        {"service_id": "bulk", "spec": {"placement": {"label": "osd"}, **DISKS}},
        {"service_name": "osd.fast", "placement": "regex:n[12]", **DISKS},
        {"Service-Id": "bulk", "Host-Pattern": "regex:n1", **DISKS},
    ],
)
def test_no_default_replaces_what_a_drive_group_says(given: dict[str, Any]) -> None:
    alone = checked({"service_type": "osd", **given})
    assert Document({**LAB, "osds": [given]}).services[2:] == [alone]
    assert Document({**LAB, "services": [alone.to_json()]}).services[2:] == [alone]


def test_off_stays_a_word_where_ceph_wants_one() -> None:
    text = "hosts: [n1]\nconfig: {global: {osd pool default pg autoscale mode: off, other: off}}"
    assert list(Document(read_document(text)).config["global"].values()) == ["off", "false"]


def test_all_types_that_cannot_be_run_are_named() -> None:
    services = [{"service_type": "grafana"}, {"service_type": "loki", "port": 1}]
    with pytest.raises(Invalid, match="'grafana', 'loki'") as refusal:
        Document({**LAB, "services": services})
    assert refusal.value.field == "services.service_type"


def test_an_entry_for_osds_without_a_drive_group_is_passed_over() -> None:
    exported = {"service_name": "osd", "unmanaged": True, "spec": {"filter_logic": "AND"}}
    assert Document({**LAB, "osds": [exported], "services": [exported]}).services[2:] == []


@pytest.mark.parametrize(
    "part",
    [
        {"services": [{"service_type": "prometheus", "retention_time": "30"}]},
        {"services": [{"service_name": "nfs.a", "placement": "n1 count-per-host:2"}]},
        {"osds": [{"host_pattern": "a*", "placement": {"label": "osd"}, **DISKS}]},
        {"osds": [{"placement": {"host_pattern": "regex:["}, **DISKS}]},
    ],
)
def test_what_an_earlier_release_accepted_still_loads(part: dict[str, Any]) -> None:
    with pytest.raises(Invalid):
        Document(LAB | part)
    assert len(Document(LAB | part, stored=True).services) == 3


@pytest.mark.parametrize("now", [{"service_name": "osd.fast"}, {"host_pattern": "regex:n1"}])
def test_an_applied_version_keeps_its_services_when_it_is_read_differently(now: Any) -> None:
    model = declared_model({**LAB, "osds": [DISKS]})
    model.cluster.annotate(APPLIED, "1")
    row = Declaration("lab", 1, FSID, "", [], model.services["osd.all"].changed_at, "me")
    snapshot, document = model.snapshot(), Document({**LAB, "osds": [DISKS | now]}, stored=True)
    assert not list(differing(snapshot, desired_snapshot(snapshot, row, document, {}, {})))
    again = desired_snapshot(snapshot, replace(row, version=2), document, {}, {})
    assert list(differing(snapshot, again))
