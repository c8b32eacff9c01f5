from __future__ import annotations

import sqlite3
import tempfile
from collections.abc import Iterator
from pathlib import Path

import pytest

from cthulhu.orchestrator.specs import HostSpec
from cthulhu.persistence import yielding_sqlite
from cthulhu.persistence.store import Store
from cthulhu.storage.used_by import finders

from .fake_hosts import FakeHosts
from .rpc_calls import Service
from .scripted_gateway import CthulhuProcess, cthulhu_process, migrated
from .three_osds import show
from .world import ClusterState, World

finders.register()  # as Manager does: many of these tests use a RequestFactory without one


@pytest.fixture
def store(transactional_db: None) -> Iterator[Store]:
    """The real database thread, on the test database."""
    store = Store()
    yield store
    store.close()


@pytest.fixture
def world(tmp_path: Path, store: Store) -> Iterator[World]:
    world = World(tmp_path, store)
    yield world
    world.eventer.flush(5)


@pytest.fixture
def cluster(world: World) -> ClusterState:
    return ClusterState(world)


@pytest.fixture
def calls(tmp_path: Path, transactional_db: None) -> Iterator[Service]:
    calls = Service(tmp_path)
    yield calls
    calls.manager.eventer.flush(5)
    calls.manager.store.close()


@pytest.fixture(scope="module")
def database() -> Iterator[Path]:
    """A migrated SQLite file, to be copied."""
    with tempfile.TemporaryDirectory(prefix="rpc-", dir="/tmp") as name:
        yield migrated(Path(name))


@pytest.fixture(scope="module")
def _running(database: Path) -> Iterator[CthulhuProcess]:
    with cthulhu_process(database.parent / "a", database) as process:
        yield process


@pytest.fixture
def cthulhu(_running: CthulhuProcess) -> CthulhuProcess:
    """A running cthulhu that has just discovered a cluster of three OSDs."""
    show(_running)
    return _running


@pytest.fixture
def there(tmp_path: Path, transactional_db: None, monkeypatch) -> Iterator[FakeHosts]:
    """Three hosts, of which the first has a monitor and a manager; they have been added."""
    # The test's thread and cthulhu's share one database in memory, which has a lock code of its own
    retryable = {*yielding_sqlite.RETRYABLE, sqlite3.SQLITE_LOCKED_SHAREDCACHE}
    monkeypatch.setattr(yielding_sqlite, "RETRYABLE", retryable)
    hosts = FakeHosts(tmp_path)
    for name in hosts.model.hosts:
        hosts.result_of(hosts.orchestrator.add_host(HostSpec(name, labels=["all"])), effective=True)
    yield hosts
    hosts.manager.orchestrator.forget_cluster(hosts.orchestrator.fsid)
    hosts.manager.eventer.flush(5)
    hosts.manager.store.close()
