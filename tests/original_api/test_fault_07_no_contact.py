"""Fault 7: a change of a cluster with which there was no contact was a 500."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from pathlib import Path

import msgspec
import pytest

from cthulhu.cluster import contacts
from cthulhu.cluster.sync_objects import SyncType
from cthulhu.errors import ClusterUnavailable
from cthulhu.persistence.clusters import StoredCluster, StoredMap
from cthulhu.persistence.models import UserRequestRecord
from cthulhu.resource import Caller, ClusterResource
from cthulhu.rpc_server.cluster_calls import ClusterCalls
from tests.fixtures.service.rpc_calls import Service
from tests.fixtures.service.world import FSID, osd_map


@pytest.fixture
def service(
    tmp_path: Path, transactional_db: None, monkeypatch: pytest.MonkeyPatch
) -> Iterator[Service]:
    # As if it had been started a while ago
    monkeypatch.setattr(contacts, "FIRST_HEARTBEAT_WAIT", 0.0)
    service = Service(tmp_path)
    yield service
    service.manager.eventer.flush(5)
    service.manager.store.close()


@pytest.mark.parametrize(
    ("method", "path", "body"),
    [
        ("PATCH", "osd/0", {"in": False}),
        ("POST", "osd/0/command/scrub", {}),
        ("PATCH", "osd_config", {"noout": True}),
        ("POST", "pool", {"name": "p", "pg_num": 4}),
        ("DELETE", "pool/1", {}),
    ],
)
def test_a_change_without_contact_is_refused_as_unavailable(
    service: Service, method: str, path: str, body: dict[str, object]
) -> None:
    when = datetime.now(UTC) - timedelta(hours=1)
    raw = msgspec.json.encode(osd_map({"node1": [0]}, pools={1: "rbd"}))
    stored = StoredCluster(FSID, "ceph", when, [StoredMap(SyncType.OSD_MAP, "10", when, raw)])
    service.manager.cluster_table.add(FSID, "ceph").restore(stored)
    name, *rest = path.split("/")
    resource = service.manager.resources[name]
    assert isinstance(resource, ClusterResource)
    with pytest.raises(ClusterUnavailable) as refused:
        ClusterCalls(service.manager).write(resource, FSID, method, rest, body, Caller("admin"))
    assert refused.value.status == 503
    assert service.manager.store.run(UserRequestRecord.objects.count) == 0
