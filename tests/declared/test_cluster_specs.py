"""Parsing and validating cluster specs."""

from __future__ import annotations

import json

import pytest
import yaml

from cthulhu.declared.document import Cluster, Monitors
from cthulhu.errors import Invalid
from tests.fixtures.deployed import tutorial
from tests.fixtures.orchestrator.declared import declared_model

TEXT = tutorial()[0]
ZONES = [{"hostname": f"n{n}", "location": {"zone": zone}} for n, zone in enumerate("abbc", 1)]


@pytest.mark.parametrize(
    "saved",
    [
        TEXT.encode("utf-8-sig"),
        TEXT.encode("utf-16"),
        f"---\n{TEXT}---\n".replace("\n", "\r\n"),
        TEXT.replace("hosts:", "Hosts:").replace("data_devices", "data-devices"),
        json.dumps(yaml.safe_load(TEXT), indent="\t"),
    ],
    ids=["marked", "utf-16", "windows", "spelling", "json"],
)
def test_it_means_the_same_however_it_was_saved(saved: str | bytes) -> None:
    first, second = (declared_model(text).services.values() for text in (saved, TEXT))
    assert [each.spec for each in first] == [each.spec for each in second]


@pytest.mark.parametrize(
    ("change", "field", "words"),
    [
        ({"monn": {}}, "monn", "Did you mean `mon`"),
        ({"mon": {"count": 2}}, "mon.count", "odd"),
        ({"mon": {"count": 5}}, "mon.count", "4 match"),
        ({"mon": 3}, "mon", "mapping"),
        ({"mon": {"spread": "rack"}}, "mon.spread", "n1 is in no rack"),
        ({"hosts": ZONES, "mon": {"spread": "zone", "arbiter": "c"}}, "osds", "holds no data"),
        ({"hosts": ["n1", "n1"]}, "hosts", "twice"),
        ({"hosts": []}, "hosts", "needs hosts"),
        ({"ceph_version": "reef"}, "ceph_version", "like 18.2.7"),
        ({"networks": {"public": "192.0.2.0/24"}}, "networks.public", "It has 10.88.0.1"),
        ({"osds": [{}]}, "osds[0].data_devices", "Select the disks"),
        ({"services": [{"service_type": "mon"}]}, "services[0].service_type", "Use `mon`"),
        ({"config": {"osds": {}}}, "config.osds", "no such section"),
        ({"mirroring": [{"pool": "a", "peer": "b"}]}, "mirroring", "adopt it first"),
        ({"external": True}, "fsid", "needs its fsid"),
    ],
)
def test_what_is_wrong_is_named_with_a_remedy(change: dict, field: str, words: str) -> None:
    with pytest.raises(Invalid) as refused:
        declared_model(yaml.safe_load(TEXT) | change)
    assert refused.value.field == field
    assert words in refused.value.detail


@pytest.mark.thorough
@pytest.mark.parametrize(
    "value",
    [None, -1, 0, 1.5, True, "", "x y", [], [[]], [None], [3], {}, {1: 2}, {"a": {"b": []}}],
)
def test_any_value_in_any_place_is_accepted_or_refused_by_its_field(value: object) -> None:
    changes = [{name: value} for name in Cluster.__struct_fields__]
    changes += [{"mon": {name: value}} for name in Monitors.__struct_fields__]
    changes += [
        {"hosts": [{"hostname": "n1", name: value}]} for name in ("labels", "location", "addr")
    ]
    changes += [{"osds": [{name: value}]} for name in ("placement", "data_devices", "spec")]
    changes += [{"networks": {"public": value}}, {"mgr": {"placement": {"hosts": value}}}]
    fields = []
    for change in changes:
        try:
            declared_model(yaml.safe_load(TEXT) | change)
        except Invalid as refused:
            fields.append(refused.field)
    assert fields
    assert all(fields)
