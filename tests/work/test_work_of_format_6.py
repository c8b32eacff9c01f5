"""The migration turns each of the five ways in which format 6 kept a changed setting into a hold.

`tests/releases/` opens what the releases really stored, but has only some of these.
"""

from __future__ import annotations

import json
import os
import subprocess
import sys

import msgspec
import pytest

from cthulhu.rados.holds.hold import Hold
from cthulhu.work.pauses import Pause
from tests.fixtures.service.world import config

pytestmark = pytest.mark.thorough
PROGRAM = """
import json, django
django.setup()
from django.db import connection
from django.db.migrations.executor import MigrationExecutor
from django.utils.timezone import now

def migrate(name):
    apps = MigrationExecutor(connection).migrate([("cthulhu", name)]).apps
    return lambda model: apps.get_model("cthulhu", model + "Record").objects

old = migrate("0025_maintenance")
for host, reason in {"n1": "The host is reserved", "n2": "Maintenance of the host", "n3": "disk"}.items():
    old("FlagHold").create(fsid="f", flag="noout", scope="host", target=host, reason=reason, since=now())
flags = [["noout", "host", "n1"], ["noout", "host", "n3"]]
old("Maintenance").create(id="r", kind="host_reservation", data={"fsid": "f", "flags": flags})
for host, osd in {"n2": "osd.2", "n4": "osd.4"}.items():
    old("WantedHost").create(name=host, labels=[], location={}, clusters=["f"], maintenance=True,
                             stopped=[["f", osd]], leaving=False, kept_empty=[], added_at=now())
noted = {"maintenance n4 noout.host.n4": "kept", "maintenance n4 osd.4": "own-flag",
         "before upgrade 1 max_mds": "2", "before upgrade mon_mds_skip_sanity": "false"}
old("WantedCluster").create(fsid="f", paused=True, mons_made=1, noted=noted,
                            upgrade={"paused": "ada has paused it"})
holds = [{"kind": "balancer"}, {"kind": "flag"}, {"kind": "noin", "osd": 7},
         {"kind": "initial_weight", "before": "0.5"},
         {"kind": "autoscaler", "pool": 1, "label": "The autoscaler only warns for pool rbd"}]
old("Movement").create(id="m", fsid="f", started_at=now(), data={"holds": holds, "user": "", "headline": ""})
new = migrate("0026_work")
print(json.dumps([[*new("Work").values_list("kind", "data")], new("WantedCluster").get().upgrade]))
"""


def test_each_setting_keeps_its_holder_and_its_former_value(tmp_path):
    settings = {
        "CALAMARI_CONFIG": str(config(tmp_path).path),
        "DJANGO_SETTINGS_MODULE": "calamari_web.settings",
    }
    rows, upgrade = json.loads(
        subprocess.check_output([sys.executable, "-c", PROGRAM], env=os.environ | settings)
    )
    holds = [msgspec.convert(data, Hold) for kind, data in rows if kind == "hold"]
    assert {str(hold.claim): (hold.owner.work, hold.before) for hold in holds} == {
        "flag noout on host n1": ("host_reservation.r", "false"),
        "flag noout on host n2": ("host_maintenance.n2", "false"),
        "flag noout on host n3": ("", "false"),
        "flag noout on osd 4": ("host_maintenance.n4", "false"),
        "max_mds of file system 1": ("upgrade.ceph", "2"),
        "mon_mds_skip_sanity of section mon": ("upgrade.ceph", ""),
        "Ceph's balancer": ("movement.m", "on"),
        "flag norebalance": ("movement.m", "false"),
        "flag noin on osd 7": ("movement.m", "false"),
        "osd_crush_initial_weight of section osd": ("movement.m", "0.5"),
        "pg_autoscale_mode of pool rbd": ("movement.m", "on"),
    }
    assert [msgspec.convert(data, Pause).id for kind, data in rows if kind == "pause"] == ["f"]
    assert upgrade["paused_by"] == "ada"
