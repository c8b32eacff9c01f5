"""Fault 5: `cli` made a 500 of "nobody answers", and fell over radosgw-admin."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import UTC, datetime
from pathlib import Path

import pytest

from cthulhu.cluster import contacts
from cthulhu.errors import ClusterUnavailable
from cthulhu.persistence.clusters import StoredCluster
from cthulhu.resource import Caller, ServiceResource
from cthulhu.rpc_server.service_calls import ServiceCalls
from tests.fixtures.service.rpc_calls import Service
from tests.fixtures.service.world import FSID
from tests.fixtures.stack import Calamari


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


@pytest.mark.parametrize("command", ["status", "rbd ls", "radosgw-admin user list"])
def test_a_command_without_contact_is_refused_as_unavailable(
    service: Service, command: str
) -> None:
    stored = StoredCluster(FSID, "ceph", datetime.now(UTC), [])
    service.manager.cluster_table.add(FSID, "ceph").restore(stored)
    resource = service.manager.resources["cli"]
    assert isinstance(resource, ServiceResource)
    with pytest.raises(ClusterUnavailable) as refused:
        ServiceCalls(service.manager).write(
            resource, FSID, "POST", [], {"command": command}, Caller("admin")
        )
    assert refused.value.status == 503


@pytest.mark.slow
@pytest.mark.blocking("ceph20")
def test_radosgw_admin_is_run_or_said_to_be_missing(calamari: Calamari) -> None:
    reply = calamari.admin.post(
        calamari.cluster_path("cli"), {"command": ["radosgw-admin", "--version"]}
    )
    assert reply.status_code == 200, reply
    answer = reply.json()
    assert answer["status"] == 0 or "not installed" in answer["err"], answer
