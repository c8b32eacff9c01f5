"""Of a big map only what has changed travels; whoever misses a change fetches the whole."""

from __future__ import annotations

import random
from collections.abc import Callable
from typing import Any, cast

import gevent
import msgspec
import pytest

from calamari_agent import splices
from calamari_agent.protocol import maps
from cthulhu.cluster.decoding import spliced
from cthulhu.cluster.monitor import ClusterMonitor
from cthulhu.cluster.sync_objects import SyncType
from cthulhu.remote.jobs import Jobs
from tests.fixtures.service.world import FSID, World, config, osd_map

pytestmark = pytest.mark.thorough

HOSTS = {f"node{host}": list(range(host * 12, host * 12 + 12)) for host in range(100)}
LIMIT = 1 << 16


def made(epoch: int, down: tuple[int, ...] = ()) -> Any:
    raw = osd_map(HOSTS, epoch=epoch, down=down)
    return maps.SyncObject("osd_map", epoch, msgspec.json.encode(raw))


class Agent(Jobs):
    """Has the newest map, and counts who fetches it."""

    def __init__(self) -> None:
        self.newest = made(1)
        self.fetched = 0

    def timeout_for(self, _: str, least: float) -> float:
        return least

    def publish(self, *_: Any, **__: Any) -> str:
        self.fetched += 1
        return "1"

    def wait(self, *_: Any, **__: Any) -> Any:
        return {"fsid": FSID, "objects": {"osd_map": self.newest.packed()}}


@pytest.fixture
def agents() -> Agent:
    return Agent()


@pytest.fixture
def monitor(world: World, tmp_path: Any, agents: Agent) -> ClusterMonitor:
    return ClusterMonitor(
        FSID, "ceph", config(tmp_path), world.store, world.stream, world.eventer, world.servers,
        cast(Jobs, agents), lambda _: ["osd"],
    )  # fmt: skip


@pytest.fixture
def tell(monitor: ClusterMonitor, agents: Agent) -> tuple[Agent, Callable[..., list[int]]]:
    """An agent, and what cthulhu holds to be down after its event."""

    def hear(*changes: dict[str, Any]) -> list[int]:
        for change in changes:
            payload = {"versions": {"osd_map": change["version"]}, "changes": {"osd_map": change}}
            monitor.on_heartbeat("node0", {"period": 5, "leader": True, **payload})
            # The next heartbeat names the same version before the delta is applied: no fetch.
            monitor.on_heartbeat("node0", {"leader": True, "versions": payload["versions"]})
        with gevent.Timeout(10):
            while monitor.sync_objects.version(SyncType.OSD_MAP) != agents.newest.version:
                gevent.sleep(0.01)
        assert monitor.sync_objects.get(SyncType.OSD_MAP).raw == agents.newest.raw
        return [osd.id for osd in monitor.view.osd_map.osds if not osd.up]

    return agents, hear


def test_changes_build_on_each_other_and_a_gap_costs_one_fetch(
    tell: tuple[Agent, Callable[..., list[int]]],
) -> None:
    agents, hear = tell
    follower = splices.DeltaEncoder()
    assert follower.encode(agents.newest, LIMIT) is None

    def change(epoch: int, *down: int) -> dict[str, Any]:
        agents.newest = made(epoch, down)
        found: dict[str, Any] = follower.encode(agents.newest, LIMIT)
        assert len(found["data"]) < len(agents.newest.raw) / 50
        return found

    assert hear(change(2, 7)) == [7]
    assert agents.fetched == 1, "it had none yet"
    assert hear(change(3, 7, 900), change(4, 7, 8, 900)) == [7, 8, 900]
    assert agents.fetched == 1
    change(5)
    assert hear(change(6, 1)) == [1]
    assert agents.fetched == 2


def test_a_change_of_another_text_of_the_same_version_is_noticed(
    tell: tuple[Agent, Callable[..., list[int]]],
) -> None:
    agents, hear = tell
    follower = splices.DeltaEncoder()
    follower.encode(made(0), LIMIT)
    hear(follower.encode(agents.newest, LIMIT))
    other = splices.DeltaEncoder()
    other.encode(made(1, down=(3,)), LIMIT)
    agents.newest = made(2, down=(3, 900))
    assert hear(other.encode(agents.newest, LIMIT)) == [3, 900]
    assert agents.fetched == 2


def test_the_health_that_comes_with_a_delta_is_announced_after_it(world, monitor, agents):
    follower = splices.DeltaEncoder()
    follower.encode(agents.newest, LIMIT)
    monitor.on_heartbeat("node0", {"leader": True, "objects": {"osd_map": agents.newest.packed()}})
    health = maps.health_of({"status": "HEALTH_WARN", "checks": {}})
    payload = {
        "versions": {"osd_map": 2, "health": health.version},
        "objects": {"health": health.packed()},
        "changes": {"osd_map": follower.encode(made(2, (7,)), LIMIT)},
    }
    monitor.on_heartbeat("node0", {"leader": True, **payload})
    with gevent.Timeout(10):
        while not monitor.sync_objects.peek(SyncType.HEALTH):
            gevent.sleep(0.01)
    assert [each["map"] for each in world.messages("map")] == ["osd_map", "osd_map", "health"]
    assert agents.fetched == 0


def test_a_map_that_only_backfills_have_changed_makes_no_page_read_again(world, monitor):
    for epoch, down, blocklist in ((1, (), {}), (2, (), {}), (3, (7,), {}), (4, (7,), {"a": "b"})):
        pg_temp = [{"pgid": f"1.{epoch}", "osds": [0]}]
        data = osd_map(HOSTS, epoch=epoch, down=down) | {"pg_temp": pg_temp, "blocklist": blocklist}
        packed = maps.SyncObject("osd_map", epoch, msgspec.json.encode(data)).packed()
        monitor.on_heartbeat("node0", {"leader": True, "objects": {"osd_map": packed}})
        assert monitor.view.osd_map.epoch == epoch
    assert [each["resources"] for each in world.messages("map")] == [["osd"], [], ["osd"], ["osd"]]


def test_a_delta_turns_any_text_into_any_other() -> None:
    chance = random.Random(5)

    def text(letters: bytes, most: int) -> bytes:
        return bytes(chance.choices(letters, k=chance.randrange(most)))

    for _ in range(300):
        old = text(b"ab", 9000)
        new = bytearray(old)
        for _ in range(chance.randrange(4)):
            place = chance.randrange(len(new) + 1)
            new[place : place + chance.randrange(30)] = text(b"abc", 30)
        follower = splices.DeltaEncoder()
        follower.encode(maps.SyncObject("x", 1, old), 1 << 20)
        change = follower.encode(maps.SyncObject("x", 2, bytes(new)), 1 << 20)
        assert spliced(old, change, lambda: None) == new


def test_too_many_changes_are_none() -> None:
    assert splices.splices(b"a" * 5000, b"b" * 5000, limit=4000) is None


def test_the_loss_of_a_rack_is_a_delta_because_the_limit_counts_compressed_bytes() -> None:
    old, new = made(1), made(2, down=tuple(range(480)))
    limit = LIMIT // 2
    follower = splices.DeltaEncoder()
    follower.encode(old, limit)
    change = follower.encode(new, limit)
    assert sum(size for _, _, size in change["splices"]) > limit >= len(change["data"])
    assert spliced(old.raw, change, lambda: None) == new.raw


def test_a_change_that_does_not_compress_to_the_limit_is_no_delta() -> None:
    follower = splices.DeltaEncoder()
    follower.encode(maps.SyncObject("x", 1, b"a"), LIMIT)
    noise = random.Random(1).randbytes(2 * LIMIT)
    assert follower.encode(maps.SyncObject("x", 2, noise), LIMIT) is None
