"""A managed host gives its agent's key the OSD caps that images need, and no sooner."""

from __future__ import annotations

import pytest

from calamari_agent.rbd import caps
from tests.fixtures.deployed import Deployed

pytestmark = [pytest.mark.slow, pytest.mark.rotating]

WITHOUT_OSD = "auth caps client.calamari mon 'allow rw' mgr 'allow rw'"


def test_listing_adds_no_access_to_data_and_the_first_change_does(orch: Deployed) -> None:
    def osd_caps():
        return orch.ceph("auth", "get", "client.calamari")[0]["caps"].get("osd")

    orch.says(WITHOUT_OSD)
    try:
        pool = {"name": "disks", "pg_num": 4, "applications": ["rbd"]}
        orch.wait_for_request(orch.admin.post(orch.path("pool"), pool))
        assert orch.get("rbd_namespace/disks")["problem"] is None
        assert osd_caps() == caps.TO_LIST
        image = {"pool": "disks", "name": "first", "size": 1 << 20}
        assert not orch.wait_for_request(orch.admin.post(orch.path("rbd_image"), image))["error"]
        assert osd_caps() == f"{caps.TO_LIST}, {caps.TO_CHANGE}"
    finally:
        orch.says(f"{WITHOUT_OSD} osd 'allow rwx'")
        orch.says("config set mon mon_allow_pool_delete true")
        orch.says("osd pool rm disks disks --yes-i-really-really-mean-it")
        orch.says("config rm mon mon_allow_pool_delete")
