"""What the server collects from a connected cluster, by what its key allows."""

from __future__ import annotations

import errno
import json
import os
import time
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import msgspec
import pytest

from calamari_agent.mon_client import MonClient, Reply, Target
from calamari_agent.protocol.connected_metrics import (
    MOST_OSDS_TOLD,
    MOST_PGS_READ,
    OF_MANAGER,
    OF_PGS,
)
from calamari_diamond import osds, tell
from calamari_diamond.connected import Collector

from .test_cluster_metrics import STATUS, pools

FSID = "f"
SPACE = dict.fromkeys(("bytes", "used_bytes", "avail_bytes", "used_raw_bytes", "used_raw_ratio"), 1)


def group(pgid: str, primary: int, writes: int) -> dict[str, Any]:
    totals = {"num_read": 0, "num_read_kb": 0, "num_write": writes, "num_write_kb": 4 * writes}
    return {"pgid": pgid, "acting_primary": primary, "stat_sum": totals}


class World(MonClient):
    """A cluster with two OSDs that are up and one that is down, its clock, and carbon."""

    def __init__(self, whisper: Path) -> None:
        self.now = 1000.0
        self.status = STATUS | {"fsid": FSID, "quorum_names": ["a"]}
        self.status["osdmap"] = {"epoch": 1, "num_osds": 3, "num_up_osds": 2, "num_in_osds": 3}
        self.errors = dict.fromkeys(("osd.0", "osd.1", "mon.a"), errno.EACCES)
        self.asked: list[str] = []
        self.sent: dict[str, float] = {}
        self.whisper = whisper
        self.collector = Collector(FSID, lambda _: self, lambda: [self], 60, whisper)

    def interval(self) -> dict[str, float]:
        self.now += 60
        self.asked, self.sent = [], {}
        self.collector.collect(0)
        return self.sent

    def hear_from_diamond(self, name: str, seconds_ago: float = 0) -> None:
        path = self.whisper / "ceph/cluster" / FSID / f"{name}.wsp"
        path.parent.mkdir(parents=True, exist_ok=True)
        path.touch()
        os.utime(path, (time.time() - seconds_ago,) * 2)

    def raw(
        self, request: Mapping[str, Any], inbuf: bytes = b"", target: Target | None = None
    ) -> Reply:
        command = " ".join([request["prefix"], *request.get("dumpcontents", ())])
        who = ".".join(target) if target and target[1:] else command
        self.asked.append(who)
        if who in self.errors:
            return -self.errors[who], b"", ""
        fill = {"kb": 8, "kb_used": 3, "kb_avail": 5, "pgs": 7}
        latency = {"perf_stats": {"commit_latency_ns": 2_000_000}}
        replies = {
            "status": self.status,
            "df": {"stats": {f"total_{name}": it for name, it in SPACE.items()}, "pools": []},
            "pg dump pools": {"pool_stats": pools(int(self.now))},
            "pg dump pgs": {"pg_stats": [group("1.0", 0, int(self.now)), group("1.1", 1, 5)]},
            "osd df": {
                "nodes": [{"id": n, "status": "up" if n < 2 else "down"} | fill for n in range(3)]
            },
            "osd perf": {"osdstats": {"osd_perf_infos": [{"id": n} | latency for n in range(3)]}},
            "osd pool application get": {},
            "perf schema": {"osd": {"numpg": {"type": 2}}},
            "perf dump": {"osd": {"numpg": 9}},
        }
        return 0, json.dumps(replies[command]).encode(), ""

    def _process(self, metric: Any) -> None:
        self.sent[metric.path.removeprefix(f"ceph.cluster.{FSID}.")] = metric.value

    def _flush(self) -> None:
        """The points are there already."""


@pytest.fixture
def world(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> World:
    monkeypatch.setattr(time, "monotonic", lambda: made.now if made else 0.0)
    made = None
    made = World(tmp_path)
    return made


def of_osd(sent: dict[str, float], number: int) -> dict[str, float]:
    prefix = f"osd.{number}."
    return {name.removeprefix(prefix): it for name, it in sent.items() if name.startswith(prefix)}


def test_without_tell_an_osd_has_the_series_that_the_api_expects(world: World) -> None:
    assert of_osd(world.interval(), 0).keys() == OF_MANAGER
    sent = world.interval()
    assert of_osd(sent, 0).keys() == OF_MANAGER | OF_PGS
    assert (sent["osd.0.osd.op_w"], sent["osd.0.osd.op_in_bytes"]) == (1, 4096)
    assert (sent["osd.1.osd.op"], sent["osd.1.osd.stat_bytes_used"]) == (0, 3072)
    assert sent["osd.0.bluestore.commit_lat.last_interval_avg"] == 0.002
    assert sent["client_io.read_op_per_sec"] == sent["publisher.connection"] == 1
    assert not of_osd(sent, 2), "the manager's figures of an OSD that is down are old"


@pytest.mark.parametrize("error", [errno.EACCES, errno.EPERM, errno.ETIMEDOUT])
def test_a_refusal_is_tried_again_only_after_ten_minutes(world: World, error: int) -> None:
    world.errors = dict.fromkeys(world.errors, error)
    world.interval()
    assert sorted(set(world.asked) & world.errors.keys()) == ["mon.a", "osd.0"]
    world.errors = {}
    assert "osd.0.daemon.up" not in world.interval()
    assert not {"mon.a", "osd.0", "osd.1"} & set(world.asked)
    world.now += tell.RETRY_AFTER
    sent = world.interval()
    assert sent["osd.0.daemon.up"] == sent["mon.a.daemon.up"] == 1


def test_with_tell_the_osds_own_counters_replace_the_managers_figures(world: World) -> None:
    world.errors = {}
    world.interval()
    sent = world.interval()
    assert of_osd(sent, 0) == {"osd.numpg": 9, "daemon.up": 1}
    assert of_osd(sent, 2) == {"daemon.up": 0}
    assert not {"pg dump pgs", "osd perf"} & set(world.asked)


def test_an_osd_that_hangs_is_asked_last(world: World) -> None:
    world.errors = {}
    world.interval()
    world.errors = {"osd.0": errno.ETIMEDOUT}
    assert world.interval()["osd.0.daemon.up"] == 0
    assert world.interval()["osd.0.osd.numpg"] == 7
    assert world.asked.index("osd.1") < world.asked.index("osd.0")


def test_a_big_cluster_is_asked_only_for_what_is_cheap(world: World) -> None:
    world.status["osdmap"]["num_osds"] = MOST_OSDS_TOLD + 1
    world.status["pgmap"] = {"num_pgs": MOST_PGS_READ + 1}
    world.interval()
    assert not {"pg dump pgs", "osd.0"} & set(world.asked)
    assert of_osd(world.interval(), 0).keys() == OF_MANAGER


def test_what_diamond_sends_is_left_to_it_until_it_stops(world: World) -> None:
    for name in ("publisher/node1", "osd/0/daemon/uptime"):
        world.hear_from_diamond(name)
    assert {name.rpartition(".osd.")[0] for name in world.interval() if "commit" not in name} == {
        "osd.1"
    }
    world.hear_from_diamond("osd/1/daemon/uptime")
    assert "osd.1.osd.op" in world.interval(), "Diamond's first interval has no rates"
    assert (world.interval(), world.asked) == ({}, ["status"])
    for name in ("publisher/node1", "osd/0/daemon/uptime"):
        world.hear_from_diamond(name, seconds_ago=121)
    world.hear_from_diamond("publisher/connection")
    assert {"health.status", "osd.0.osd.numpg"} <= world.interval().keys()


def test_without_a_manager_only_the_monitors_figures_are_sent(world: World) -> None:
    world.status["mgrmap"] = {"available": False}
    assert {name.partition(".")[0] for name in world.interval()} == {
        *("health", "mons", "osds", "mds", "rgws", "publisher")
    }


def test_a_command_that_fails_ends_only_its_own_part(world: World) -> None:
    world.errors["df"] = errno.ETIMEDOUT
    assert {"health.status", "osd.0.osd.numpg"} <= world.interval().keys()
    world.errors["status"] = errno.ETIMEDOUT
    assert world.interval() == {}


def writes_after(*dumps: list[dict[str, Any]]) -> dict[str, float]:
    rates = osds.Rates(1, 100)
    for at, dump in enumerate(dumps):
        found = dict(rates.points_of(msgspec.convert(dump, list[osds.Group]), (0, 1), at * 10))
    return {name[:5]: value for name, value in found.items() if name.endswith("op_w")}


def test_a_placement_group_that_moves_takes_only_its_growth_along() -> None:
    assert writes_after([group("1.0", 0, 900)], [group("1.0", 1, 950)]) == {"osd.0": 0, "osd.1": 5}


def test_merging_placement_groups_cause_no_spike() -> None:
    before = [group("1.0", 0, 500), group("1.1", 0, 500), group("2.0", 1, 0)]
    assert writes_after(before, [group("1.0", 0, 1000), group("2.0", 1, 10)]) == {"osd.1": 1}


def test_a_manager_that_starts_again_causes_no_spike() -> None:
    full, unknown = [group("1.0", 0, 500)], [group("1.0", -1, 0)]
    assert writes_after(full, unknown) == {}
    assert "osd.0" not in writes_after(full, unknown, full)
    assert "osd.0" not in writes_after(full, [group("1.0", 0, 3)])
