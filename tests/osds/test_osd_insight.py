"""What an OSD counts, and the disks behind it."""

from __future__ import annotations

import pytest

from tests.fixtures.changes import ceph_json
from tests.fixtures.stack import Calamari

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]


def test_an_osd_tells_its_counters_though_our_key_may_not_ask_it(calamari: Calamari) -> None:
    reply = calamari.admin.get(calamari.cluster_path("osd/1/counters"))
    assert reply.status_code == 200, reply
    found = {one["id"]: one for one in reply.json()["counters"]}
    told = ceph_json(calamari, "tell", "osd.1", "perf", "dump")
    assert found["osd.numpg"]["value"] == told["osd"]["numpg"]
    assert {name.split(".")[0] for name in found} >= {"osd", "bluestore"} & set(told)
    assert calamari.admin.get(calamari.cluster_path("osd/99/counters")).status_code == 404


def test_disks_are_those_that_ceph_knows(calamari: Calamari) -> None:
    reply = calamari.admin.get(calamari.cluster_path("device"))
    assert reply.status_code == 200, reply
    # None, on this machine: what a filled list looks like is tested in test_devices.py.
    told = {one["devid"] for one in ceph_json(calamari, "device", "ls") or []}
    assert {row["id"] for row in reply.json()} == told
    assert calamari.admin.get(calamari.cluster_path("device/none/health")).status_code == 404
