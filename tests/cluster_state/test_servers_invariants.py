"""ServerMonitor: what holds after any sequence of heartbeats, maps and deletions."""

from __future__ import annotations

import tempfile
from collections.abc import Callable
from pathlib import Path
from typing import TypeVar

import msgspec
import pytest
from hypothesis import settings
from hypothesis import strategies as st
from hypothesis.stateful import RuleBasedStateMachine, invariant, rule

from cthulhu.cluster.server_state import ServerState
from cthulhu.errors import NotFound
from cthulhu.persistence import events as event_table
from cthulhu.persistence import servers as server_table
from cthulhu.persistence.servers import StoredServer
from cthulhu.persistence.store import Store
from tests.fixtures.service.world import (
    FSID,
    OTHER_FSID,
    World,
    as_mon_map,
    as_osd_map,
    mon_map,
    osd_map,
    service,
)

pytestmark = pytest.mark.thorough

T = TypeVar("T")
HOSTS = ["node1", "node2", "node3.example.com"]
hosts = st.sampled_from(HOSTS)
daemons = st.sets(
    st.tuples(
        st.sampled_from(["osd", "mon", "mgr", "client"]),
        st.integers(0, 3),
        st.sampled_from([FSID, OTHER_FSID]),
    ),
    max_size=5,
)


class RememberingStore(Store):
    """In the place of a database, which thousands of steps would wait for: the last state of
    each server, in this process."""

    def __init__(self) -> None:
        self.rows: dict[str, StoredServer] = {}

    def run(self, function: Callable[..., T], *args: object) -> T:
        if function is event_table.insert:
            return list(range(len(args[0])))  # type: ignore[arg-type, return-value]
        raise AssertionError(function)

    def later(self, function: Callable[..., object], *args: object) -> None:
        if function is server_table.save:
            changed, removed = args
            for fqdn in removed:  # type: ignore[attr-defined]
                self.rows.pop(fqdn, None)
            self.rows.update((server.fqdn, server) for server in changed)  # type: ignore[attr-defined]


class Servers(RuleBasedStateMachine):
    def __init__(self) -> None:
        super().__init__()
        self.store = RememberingStore()
        with tempfile.TemporaryDirectory() as directory:
            self.world = World(Path(directory), self.store)
        self.generation = 0
        self.rows: object = []

    @rule(host=hosts, minion=st.sampled_from(["m1", "m2", *HOSTS]), running=daemons)
    def heartbeat(self, host: str, minion: str, running: set[tuple[str, int, str]]) -> None:
        services = [service(kind, number, fsid) for kind, number, fsid in sorted(running)]
        payload_services = {f"{s['fsid']}-{s['type']}.{s['id']}": s for s in services}
        self.world.heartbeat(host, minion_id=minion, services=payload_services)

    @rule(
        placed=st.dictionaries(st.integers(0, 3), st.sampled_from(["node1", "node2", "n3"])),
        told=st.dictionaries(st.integers(0, 3), st.sampled_from(["node1", "node3", "other"])),
        down=st.sets(st.integers(0, 3)),
    )
    def osd_map(self, placed: dict[int, str], told: dict[int, str], down: set[int]) -> None:
        buckets: dict[str, list[int]] = {}
        for osd_id, host in placed.items():
            buckets.setdefault(host, []).append(osd_id)
        raw = osd_map(buckets, down=tuple(down), metadata=told)
        self.world.servers.on_osd_map(FSID, as_osd_map(raw))
        for osd_id in placed:
            assert self.world.servers.fqdn_of_service(FSID, "osd", str(osd_id)) is not None

    @rule(names=st.lists(st.sampled_from("0123"), unique=True))
    def mon_map(self, names: list[str]) -> None:
        self.world.servers.on_mon_map(FSID, as_mon_map(mon_map(names)))

    @rule(host=st.sampled_from([*HOSTS, "m1", "other"]))
    def delete(self, host: str) -> None:
        try:
            self.world.servers.delete(host)
        except NotFound:
            return
        assert host not in {server.fqdn for server in self.world.servers.servers()}

    @rule(fsid=st.sampled_from([FSID, OTHER_FSID]))
    def forget_cluster(self, fsid: str) -> None:
        self.world.servers.forget_cluster(fsid)
        assert self.world.servers.servers(fsid) == []

    @rule(seconds=st.sampled_from([5.0, 31.0]))
    def time_passes(self, seconds: float) -> None:
        self.world.clock.advance(seconds)
        self.world.servers.tick()

    @invariant()
    def each_service_is_on_one_server_and_found_there(self) -> None:
        seen = set()
        for server in self.world.servers.servers():
            for key in server.services:
                assert key not in seen
                seen.add(key)
                assert self.world.servers.fqdn_of_service(*key) == server.fqdn
        assert seen == set(self.world.servers._inventory.home)

    @invariant()
    def a_minion_reports_for_one_server(self) -> None:
        minions = [s.minion_id for s in self.world.servers.servers() if s.minion_id]
        assert len(minions) == len(set(minions))

    @invariant()
    def an_unmanaged_server_has_a_service(self) -> None:
        for server in self.world.servers.servers():
            assert server.managed or server.services

    @invariant()
    def the_generation_grows_with_the_rows(self) -> None:
        rows = _rows(self.world.servers.servers())
        grown = self.world.servers.generation > self.generation
        assert self.world.servers.generation >= self.generation
        if rows != self.rows:
            assert grown
        self.rows, self.generation = rows, self.world.servers.generation

    @invariant()
    def the_database_could_restore_these_rows(self) -> None:
        stored = [ServerState.of_stored(row) for _, row in sorted(self.store.rows.items())]
        assert _rows(stored) == _rows(self.world.servers.servers())


def _rows(servers: list[ServerState]) -> object:
    rows = msgspec.to_builtins([server.row() for server in servers])
    return [row | {"last_contact": None} for row in rows]


TestServers = Servers.TestCase
TestServers.settings = settings(max_examples=50, stateful_step_count=20, deadline=None)
