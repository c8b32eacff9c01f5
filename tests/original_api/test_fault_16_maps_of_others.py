"""Fault 16: a map that did not come from the favourite was remarked on, and taken all the same,
whether it was newer or not."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest

from cthulhu.cluster.sync_objects import SyncType
from tests.fixtures.service.rpc_calls import Service
from tests.fixtures.service.world import FSID, osd_map


@pytest.fixture
def service(tmp_path: Path, transactional_db: None) -> Iterator[Service]:
    service = Service(tmp_path)
    yield service
    service.manager.eventer.flush(5)
    service.manager.store.close()


def test_whoever_sends_it_only_a_newer_map_replaces_the_one_that_is_held(
    service: Service,
) -> None:
    def held() -> tuple[object, bool]:
        held = service.manager.cluster(FSID).sync_objects.get(SyncType.OSD_MAP)
        return held.version, bool(held.data.osd_by_id[0].up)

    service.cluster_says("node1", osd_map=osd_map({"node1": [0]}, epoch=10))
    service.cluster_says("node2", osd_map=osd_map({"node1": [0]}, epoch=9, down=(0,)))
    assert held() == (10, True)
    service.cluster_says("node2", osd_map=osd_map({"node1": [0]}, epoch=10, down=(0,)))
    assert held() == (10, True)
    service.cluster_says("node2", osd_map=osd_map({"node1": [0]}, epoch=11, down=(0,)))
    assert held() == (11, False)
    events = [row["message"] for row in _events(service)]
    assert events.count("OSD ceph.0 went down (on node1)") == 1


def _events(service: Service) -> list[dict[str, str]]:
    service.manager.eventer.flush(5)
    rows: list[dict[str, str]] = service.get("event")
    return rows
