"""Fault 20: the list of monitors was a 500 until a quorum status had been received."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest

from cthulhu.errors import NotFound
from tests.fixtures.service.rpc_calls import Service
from tests.fixtures.service.world import FSID, mon_map, mon_status


@pytest.fixture
def service(tmp_path: Path, transactional_db: None) -> Iterator[Service]:
    service = Service(tmp_path)
    yield service
    service.manager.eventer.flush(5)
    service.manager.store.close()


def test_monitors_are_listed_by_their_map_alone(service: Service) -> None:
    service.cluster_says("node1", mon_map=mon_map(["a", "b", "c"], quorum=[0, 2]))
    rows = service.get("mon", FSID)
    assert [(row["name"], row["in_quorum"], row["leader"]) for row in rows] == [
        ("a", True, True),
        ("b", False, False),
        ("c", True, False),
    ]
    assert service.get("mon/a", FSID)["name"] == "a"
    assert service.get("mon/a/status", FSID) is None


def test_without_a_map_there_is_no_monitor_to_be_found(service: Service) -> None:
    service.cluster_says("node1", mon_status=mon_status("a", 0, 4, [0], ["a"]))
    for path in ("mon", "mon/a", "mon/a/status"):
        with pytest.raises(NotFound):
            service.get(path, FSID)
