"""On managed hosts the set-up needs no person: the agents peer the pools and get rbd-mirror."""

from __future__ import annotations

import pytest

from cthulhu.base import timers
from tests.fixtures.deployed import declare
from tests.fixtures.rack import own_rack
from tests.fixtures.secret_search import SecretSearch

from .tokens import add_token

pytestmark = [pytest.mark.slow, pytest.mark.rotating, pytest.mark.timeout(1800)]

SMALL = {
    "mon": {"count": 1},
    "config": {"global": {"osd_pool_default_size": 1, "mon_warn_on_pool_no_redundancy": False}},
    "osds": [{"data_devices": {"all": True}}],
    "storage": {"pools": [{"name": "vms", "application": "rbd", "pg_num": 8}]},
}


def test_an_image_is_copied_without_a_command_by_hand(new_path, monkeypatch):
    monkeypatch.setenv(timers.VARIABLE, "0.25")
    with own_rack(new_path("own"), hosts=2) as managed:
        admin, (east, west) = managed.admin, managed.rack.hosts.values()
        clusters = [
            declare(managed, name, hosts=[host], **SMALL)
            for name, host in (("east", "n1"), ("west", "n2"))
        ]
        for cluster in clusters:
            cluster.wait_until_ready()
        east.run("rbd", "import", "-", "vms/disk", stdin="content")
        plan = {"name": "vms", "primary": "east", "secondary": "west", "namespaces": ["vms"]}
        assert admin.post("recovery_plan", plan).status_code == 201
        assert admin.post("recovery_plan/vms/set_up", {}).status_code == 201

        def ended():
            operation = admin.get("recovery_plan/vms").json()["operation"]
            assert operation["state"] != "halted", operation["status"]
            return operation["ended_at"] and operation

        status = managed.wait_for(ended, 400, 2)["status"]
        assert status.startswith("Mirroring was enabled for 1 image"), status

        def copy():
            return west.run("rbd", "export", "vms/disk", "-", check=False).stdout

        managed.wait_for(lambda: copy().startswith("content"), 400, 3)

        def troubled():
            checks = admin.post("recovery_plan/vms/check").json()["checks"]
            return [check["name"] for check in checks if check["verdict"]["state"] != "ok"]

        managed.wait_for(lambda: troubled() == ["drill"], 200, 5)
        search = SecretSearch(managed.server.directory, managed.rack.salt.directory)
        for host in (east, west):
            add_token(search, host.run("ceph", "auth", "get-key", "client.rbd-mirror-peer").stdout)
            assert "calamari-peering" not in host.run("ceph", "auth", "ls").stdout
        assert search.found() == set()
