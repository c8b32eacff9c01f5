"""Events on Salt's bus: those that the original sent there, with its tags."""

from __future__ import annotations

from typing import Any, cast

import gevent
import pytest

from cthulhu.cluster.map_events import emit_contact
from cthulhu.cluster.sync_objects import SyncType
from cthulhu.errors import GatewayUnavailable
from cthulhu.events.event import Severity
from cthulhu.events.salt_bus import SaltBus
from cthulhu.remote.gateway import Gateway
from tests.fixtures.service.world import FSID, ClusterState, World, osd_map


class Bus:
    """The one operation of a gateway that is used here."""

    def __init__(self) -> None:
        self.heard: list[tuple[str, dict[str, Any]]] = []
        self.up = True

    def call(self, operation: str, tag: str, data: dict[str, Any]) -> None:
        assert operation == "fire"
        if not self.up:
            raise GatewayUnavailable("gone")
        self.heard.append((tag, data))


@pytest.fixture
def bus(world: World) -> Bus:
    bus = Bus()
    world.eventer._salt_bus = SaltBus(cast(Gateway, bus), "calamari/")
    return bus


def test_an_event_has_the_original_s_tag_and_data(bus: Bus, cluster: ClusterState) -> None:
    cluster.receive(SyncType.OSD_MAP, osd_map({"a": [3]}, epoch=1))
    cluster.receive(SyncType.OSD_MAP, osd_map({"a": [3]}, epoch=2, down=(3,)))
    emit_contact(cluster.world.eventer, "ceph", FSID, late=True)
    gevent.idle()
    assert bus.heard == [
        (
            "calamari/ceph/osd/propertyChanged",
            {
                "message": "OSD ceph.3 went down (on a)",
                "severity": "WARNING",
                "tags": {"fsid": FSID, "fqdn": "a", "service_type": "osd", "service_id": "3"},
            },
        ),
        (
            "calamari/ceph/cluster/lateReporting",
            {
                "message": "Cluster 'ceph' is late reporting in",
                "severity": "WARNING",
                "tags": {"fsid": FSID},
            },
        ),
    ]


def test_servers_have_tags_too(bus: Bus, world: World) -> None:
    world.heartbeat("node1", boot_time=1_700_000_000)
    world.heartbeat("node1", boot_time=1_700_001_000, ceph_version="17.2.0")
    gevent.idle()
    assert [tag for tag, _ in bus.heard] == [
        "calamari/ceph/server/added",
        "calamari/ceph/server/reboot",
        "calamari/ceph/server/package/changed",
    ]


def test_what_the_original_did_not_know_stays_off_the_bus_and_a_lost_gateway_holds_nothing_up(
    bus: Bus, world: World
) -> None:
    world.eventer.emit(Severity.INFO, "Started: something")
    bus.up = False
    world.eventer.on_start()
    gevent.idle()
    bus.up = True
    emit_contact(world.eventer, "ceph", FSID, late=False)
    gevent.idle()
    assert [tag for tag, _ in bus.heard] == ["calamari/ceph/cluster/regainedContact"]
    assert len(world.events()) == 3
