"""What `preview` tells of a change is what then happens, on clusters of three hosts and of eight."""

from __future__ import annotations

import time
from collections.abc import Iterator
from dataclasses import dataclass
from types import ModuleType

import msgspec
import pytest
import rados

from calamari_api.resources.preview import Preview
from calamari_demo import ports
from calamari_demo.ceph_cluster import CephCluster
from calamari_demo.cluster_spec import ClusterSpec, PoolSpec
from calamari_demo.processes import wait_until
from cthulhu.rados.osds.preview import Changes, Sums, build_preview, changes_of
from cthulhu.requests.plan import Command
from tests.fixtures.agent import LoadAgent
from tests.fixtures.ceph import NewPath
from tests.fixtures.sandbox import BAND
from tests.fixtures.service.world import as_osd_map

pytestmark = [pytest.mark.slow, pytest.mark.rotating, pytest.mark.timeout(1800)]

OBJECTS, OBJECT = 16_000, 1024
"""Enough of them that placement groups are of one size."""
CALM = 7.0
"""Seconds without recovery after which it is over."""
MOVING = {"backfill", "backfilling", "backfill_wait", "recovering", "recovery_wait"}
MOVING |= {"peering", "activating", "creating", "unknown", "stale", "wait"}


@dataclass
class Bench:
    """A cluster with data in it, and an agent on one of its hosts."""

    cluster: CephCluster
    agent: ModuleType

    def foretold(self, *commands: Command) -> Preview:
        told = self.agent.get_cluster_object("ceph", "osd_map")
        osd_map = as_osd_map(told["data"])
        changes: Changes = changes_of(osd_map, commands)
        answer = self.agent.preview(self.cluster.fsid, "ceph", msgspec.to_builtins(changes))
        return build_preview(osd_map, changes, msgspec.convert(answer, Sums))

    def carry_out(self, *commands: Command) -> int:
        """Bytes that were copied by it."""
        before = self.copied()
        with self.cluster.commands() as command:
            for prefix, arguments in commands:
                given = {name: value for name, value in arguments.items() if name != "__target__"}
                (command.mgr if "__target__" in arguments else command)(prefix, **given)
        self.wait_until_calm()
        after = self.copied()
        return sum(after[osd] - before.get(osd, 0) for osd in after)

    def copied(self) -> dict[int, int]:
        """OSD to the bytes that it has recovered to others since its start."""
        found = {}
        for osd in self.cluster.osd_ids():
            if self.cluster.pids()[f"osd.{osd}"]:
                told = msgspec.json.decode(self.cluster.ceph("tell", f"osd.{osd}", "perf", "dump"))
                found[osd] = told["osd"]["recovery_bytes"]
        return found

    def wait_until_calm(self) -> None:
        calm_since = time.monotonic()
        while time.monotonic() < calm_since + CALM:
            time.sleep(0.5)
            if any(MOVING & set(state.split("+")) for state in self.states()):
                calm_since = time.monotonic()

    def states(self) -> list[str]:
        with self.cluster.commands() as command:
            groups = command.mgr("pg dump", dumpcontents=["pgs_brief"])
        return [group["state"] for group in groups["pg_stats"]]


@pytest.fixture(scope="module", params=[3, 8], ids=["three-hosts", "eight-hosts"])
def ceph(request: pytest.FixtureRequest, new_path: NewPath) -> Iterator[CephCluster]:
    band = ports.claim_band(BAND)
    quick = {"osd_recovery_sleep": "0", "osd_recovery_sleep_hdd": "0", "osd_max_backfills": "8"}
    # A copy that has moved away, and is not deleted yet, would spare the next step its work
    quick |= {"osd_delete_sleep_hdd": "0", "osd_delete_sleep_ssd": "0"}
    spec = ClusterSpec(
        base_port=band.start,
        mons=1,
        osds=request.param,
        hosts=request.param,
        pools=(PoolSpec("data", pg_num=64),),
        extra_conf={"osd": quick},
    )
    made = CephCluster.create(new_path("forecasts"), spec)
    try:
        made.wait_for_health()
        made.ceph("balancer", "off")  # it moves more, some time later
        made.ceph("osd", "crush", "rm-device-class", "all")
        made.ceph("osd", "crush", "set-device-class", "hdd", "all")
        made.ceph("osd", "crush", "rule", "create-replicated", "hdd", "default", "host", "hdd")
        made.ceph("osd", "pool", "set", "data", "crush_rule", "hdd")
        fill(made)
        yield made
    finally:
        made.destroy()
        band.release()


def fill(cluster: CephCluster) -> None:
    with rados.Rados(conffile=str(cluster.conf)) as client, client.open_ioctx("data") as pool:
        waiting = [pool.aio_write_full(f"o{n}", bytes(OBJECT)) for n in range(OBJECTS)]
        for one in waiting:
            one.wait_for_complete()
        assert wait_until(lambda: pool.get_stats()["num_objects"] == OBJECTS, 60, 1)


@pytest.fixture
def bench(ceph: CephCluster, load_agent: LoadAgent) -> Bench:
    return Bench(ceph, load_agent())


def test_forecasts_come_true(bench: Bench) -> None:
    """One after the other: each begins where the one before it has ended."""
    home = {"args": ["host=node2"]}
    steps: dict[str, Command] = {
        "mark out": ("osd out", {"ids": ["0"]}),
        "mark in": ("osd in", {"ids": ["0"]}),
        "reweight": ("osd reweight", {"id": 0, "weight": 0.5}),
        "reweight back": ("osd reweight", {"id": 0, "weight": 1.0}),
        "CRUSH reweight": ("osd crush reweight", {"name": "osd.1", "weight": 0.01}),
        "move": ("osd crush move", {"name": "osd.2", **home}),
        "move back": ("osd crush move", {"name": "osd.2", "args": ["host=node3"]}),
        "drain": ("osd crush reweight-subtree", {"name": "node2", "weight": 0.0}),
        "no class": ("osd crush rm-device-class", {"ids": ["0"]}),
        "class back": ("osd crush set-device-class", {"class": "hdd", "ids": ["0"]}),
        "purge": ("osd purge", {"id": 0, "force": True, "__target__": ["mgr"]}),
    }
    wrong = []
    for name, command in steps.items():
        if name == "purge":
            bench.cluster.stop_daemon("osd.0")
            bench.wait_until_calm()
        told = bench.foretold(command)
        copied = bench.carry_out(command)
        print(name, told.bytes_to_move, copied)
        right = copied <= told.bytes_to_move * 1.1 if told.at_most else close(told, copied)
        if not right:
            wrong.append(f"{name}: {told.bytes_to_move} foretold, {copied} copied")
    assert not wrong


def close(told: Preview, copied: int) -> bool:
    return abs(copied - told.bytes_to_move) <= 0.1 * told.bytes_to_move
