"""Two clusters behind the real API, and callers that are limited to one of them."""

from __future__ import annotations

import sqlite3
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from typing import Any

import gevent
import gevent.socket
import pytest
from django.test import Client

from calamari_rest import remote
from calamari_rest.grants import all_permissions
from calamari_rest.metrics.objects import Objects
from calamari_rest.models import ApiToken, CustomRole
from calamari_rest.roles import Role
from calamari_web.graphite.pool import pool
from calamari_web.graphite.wire import EngineSettings
from cthulhu.metrics.names import component
from cthulhu.persistence import yielding_sqlite
from tests.api.conftest import (  # noqa: F401 - the first two are fixtures of every test
    _no_stream,
    _private_and_fast,
    client_of,
    make_role,
    make_user,
)
from tests.api.graphite_world import times, write_series

from .two_clusters import IDLE_HOST, MARK, OUR_HOST, OURS, THEIR_HOST, THEIRS, TwoClusters, fqdn

OUR_VALUE, THEIR_VALUE = 1.0, 987654.0


@pytest.fixture(scope="package")
def two_stores(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Path]:
    root = tmp_path_factory.mktemp("limits") / "whisper"
    values = {
        f"ceph.cluster.{OURS}.df.total_bytes": OUR_VALUE,
        f"ceph.cluster.{THEIRS}.df.total_bytes": THEIR_VALUE,
        f"ceph.cluster.{THEIRS}.df.{MARK}": THEIR_VALUE,
        f"calamari.cthulhu.cluster.{THEIRS}.age_seconds": THEIR_VALUE,
        "calamari.cthulhu.events.count": THEIR_VALUE,
        f"servers.{component(fqdn(OUR_HOST))}.cpu.total.user": OUR_VALUE,
        f"servers.{component(fqdn(OUR_HOST))}_{MARK}.cpu.total.user": THEIR_VALUE,
        f"servers.{component(fqdn(THEIR_HOST))}.cpu.total.user": THEIR_VALUE,
        f"servers.{component(fqdn(IDLE_HOST))}.cpu.total.user": THEIR_VALUE,
    }
    for name, value in values.items():
        write_series(root, name, [(at, value) for at in times(600)])
    yield root
    pool().close()


@pytest.fixture
def two(
    request: pytest.FixtureRequest,
    tmp_path: Path,
    transactional_db: None,
    settings: Any,
    monkeypatch: pytest.MonkeyPatch,
    two_stores: Path,
) -> Iterator[TwoClusters]:
    """Its parameter, if any, says whether they share a host."""
    # The test's thread and cthulhu's share one database in memory, which has a lock code of its own
    retryable = {*yielding_sqlite.RETRYABLE, sqlite3.SQLITE_LOCKED_SHAREDCACHE}
    monkeypatch.setattr(yielding_sqlite, "RETRYABLE", retryable)
    monkeypatch.setattr("cthulhu.rpc.client.socket", gevent.socket)
    monkeypatch.setattr("time.sleep", gevent.sleep)
    # The hosts report only when a test says so, however slow the machine is
    monkeypatch.setattr("cthulhu.cluster.contacts.Contacts.is_stale", lambda _, age: age is None)
    settings.CALAMARI_WHISPER_PATH = two_stores
    settings.CALAMARI_GRAPHITE = EngineSettings(whisper_path=str(two_stores), processes=1)
    clusters = TwoClusters(tmp_path, shared=getattr(request, "param", False))
    settings.CALAMARI_RPC_SOCKET = clusters.manager.config.rpc_socket
    remote.rpc.cache_clear()
    Objects.forget()
    yield clusters
    clusters.stop()
    remote.rpc.cache_clear()
    Objects.forget()


def member_of(*fsids: str, name: str = "team") -> Client:
    """A session whose role has every permission, in these clusters."""
    role = make_role(name, all_permissions())
    CustomRole.objects.filter(group__name=name).update(clusters=fsids)
    return client_of(replace(role, clusters=frozenset(fsids)))


def token_of(user: Any, *fsids: str) -> Client:
    token = ApiToken.issue(user, clusters=list(fsids))[1]
    return Client(raise_request_exception=False, headers={"Authorization": f"Token {token}"})


@pytest.fixture
def member(two: TwoClusters) -> Client:
    return member_of(OURS)


@pytest.fixture
def root_token(two: TwoClusters) -> Client:
    """A superuser's token for our cluster."""
    return token_of(make_user("root", Role.SUPERUSER), OURS)
