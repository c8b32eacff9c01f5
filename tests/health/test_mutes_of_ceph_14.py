"""Ceph 14 has no `health mute`."""

import pytest

from cthulhu.cluster.sync_objects import SyncType
from cthulhu.errors import Conflict
from cthulhu.resources.health_check import HealthCheckRequestFactory
from tests.fixtures.service.checked_factory import Checked
from tests.fixtures.service.maps_only import Maps
from tests.pools.test_pool_factory import a_map


def test_a_mute_is_neither_offered_nor_sent() -> None:
    cluster = Maps()
    cluster.receive(SyncType.OSD_MAP, a_map() | {"require_osd_release": "nautilus"})
    factory = Checked("health_check", HealthCheckRequestFactory(cluster.view))
    assert factory.valid_commands(["OSD_DOWN"]) == {"OSD_DOWN": []}
    with pytest.raises(Conflict, match="Ceph 15"):
        factory.apply("OSD_DOWN", "mute", {})
