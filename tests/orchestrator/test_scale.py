"""500 hosts with 20 OSDs each: a new disk is seen at once."""

from __future__ import annotations

import time

import pytest

from cthulhu.orchestrator.drives import Device, OsdOnDisk
from cthulhu.orchestrator.reconciler import decide
from tests.fixtures.orchestrator.model import FSID, Model, empty_disk

from .test_deployment import with_specs

pytestmark = pytest.mark.thorough

HOSTS, OSDS = 500, 20


def test_one_new_disk_among_ten_thousand_is_found_quickly() -> None:
    model = with_specs(Model(hosts=HOSTS, disks=0).bootstrapped())
    model.services.pop("osd.all")
    for host in model.hosts.values():
        host.access, host.mon_host = True, model.mon_host()
    model.settle()
    for number, host in enumerate(model.hosts.values()):
        for slot in range(OSDS):
            osd_id = number * OSDS + slot
            on_disk = OsdOnDisk(FSID, osd_id, f"uuid-{osd_id}")
            host.disks.append(
                Device(f"/dev/sd{slot}", {"size": 1e12}, False, ["Has an OSD"], osd=on_disk)
            )
            host.daemons[f"osd.{osd_id}"] = model._daemon("osd", str(osd_id), "osd.all")
    with_specs(model)
    assert decide(model.snapshot())[0] == []
    model.hosts["n321"].disks.append(empty_disk("/dev/sdx"))
    snapshot = model.snapshot()
    began = time.process_time()
    (step,), _, _ = decide(snapshot)
    assert time.process_time() - began < 2
    assert step.plan.headline == "Creating an OSD on n321:/dev/sdx"
