"""`ceph orch ls` of Ceph 16 reads services that have options of later releases.

Ceph's own classes read them. Mocks stand for what exists only inside ceph-mgr.
"""

from __future__ import annotations

import json
import subprocess
from pathlib import Path

import pytest

from calamari_demo.salt_conf import REPOSITORY
from cthulhu.orchestrator.interface import ServiceDescription
from cthulhu.orchestrator.specs import ServiceSpec

MODULES = Path("/usr/share/ceph/mgr")
READ = f"""
import json, sys, types
from unittest.mock import MagicMock
names = "BaseMgrModule BaseMgrStandbyModule BasePyOSDMap BasePyOSDMapIncremental BasePyCRUSH"
bases = dict((name, type(name, (), dict())) for name in names.split())
sys.modules["ceph_module"] = MagicMock(**bases)
sys.modules["calamari"] = types.ModuleType("calamari")
sys.modules["calamari"].__path__ = ["{REPOSITORY}/minion/mgr/calamari"]
sys.path.append("{MODULES}")
from calamari.backend import ROWS
print(json.dumps([ROWS["describe_service"](row).spec.to_json()["spec"] for row in json.load(sys.stdin)]))
"""
SEND = """
from calamari.backend import ServiceSpec, _plain
given = dict(service_type="osd", host_pattern="*", data_devices=dict(paths=["/dev/sdb", "/dev/sdc"]))
group = ServiceSpec.from_json(given)
group.data_devices.actuators, group.data_devices.paths[1].crush_device_class = 2, "archive"
print(json.dumps(_plain(group)["spec"]["data_devices"]))
"""


@pytest.mark.thorough
@pytest.mark.skipif(not (MODULES / "orchestrator").is_dir(), reason="ceph-mgr is not installed")
def test_a_zone_group_or_a_regex_does_not_fail_the_list_and_other_options_stay() -> None:
    gateway = {"service_name": "rgw.a", "rgw_realm": "r", "rgw_zonegroup": "g", "rgw_zone": "z"}
    osds = {"service_name": "osd.a", "host_pattern": "*", "data_devices": {"all": True}}
    gateway["placement"] = "regex:n[12]"
    rows = [ServiceDescription(spec=ServiceSpec.from_json(it)).to_json() for it in (gateway, osds)]
    done = subprocess.run(
        ["/usr/bin/python3", "-B", "-c", READ],
        input=json.dumps(rows),
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0, done.stderr
    first, second = json.loads(done.stdout)
    assert (first["rgw_zone"], second["data_devices"]) == ("z", {"all": True})


@pytest.mark.thorough
@pytest.mark.skipif(not (MODULES / "orchestrator").is_dir(), reason="ceph-mgr is not installed")
def test_the_class_of_a_path_is_listed_and_sent_although_ceph_s_json_omits_it() -> None:
    disks = {"paths": ["/dev/sdb", {"path": "/dev/sdc", "crush_device_class": "archive"}]}
    spec = ServiceSpec.from_json(
        {"service_name": "osd", "host_pattern": "*", "data_devices": disks}
    )
    rows = json.dumps([ServiceDescription(spec=spec).to_json()])
    script = ["/usr/bin/python3", "-B", "-c", READ + SEND]
    printed = subprocess.check_output(script, input=rows, text=True)
    (listed,), sent = map(json.loads, printed.splitlines())
    assert (listed["data_devices"], sent) == (disks, {**disks, "actuators": 2})
