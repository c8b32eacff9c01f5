"""What the agent reads for an incident. The operations have the events that Ceph 20 records."""

from __future__ import annotations

import json
import os
import socket
import time

import pytest

from calamari_agent.evidence import kernel, osd_log, osds, probes, processes
from calamari_agent.latency import LatencySampler

BEGUN = (("initiated", 0), ("queued_for_pg", 0.001))
SENT = (*BEGUN, ("reached_pg", 0.002), ("started", 0.002), ("waiting for subops from 3,8", 0.003))


def op(description, seconds, *events):
    stamps = [{"event": it, "time": f"2026-01-31T08:00:{at:09.6f}+0000"} for it, at in events]
    facts = {"description": description, "age": seconds, "duration": seconds}
    return facts | {"type_data": {"events": stamps}}


def read(in_flight=(), ended=()):
    replies = {"dump_ops_in_flight": {"ops": in_flight}, "dump_historic_ops": {"ops": ended}}
    return osds.read(lambda prefix, **_: replies.get(prefix, {}))


@pytest.mark.parametrize(
    ("description", "events", "expected"),
    [
        ("osd_op(", (*SENT, ("op_commit", 0.01), ("sub_op_commit_rec", 0.02)), "replicas"),
        ("osd_op(", (*SENT, ("sub_op_commit_rec", 0.01), ("sub_op_commit_rec", 0.02)), "disk"),
        ("osd_op(", (*SENT[:-1], ("sub_op_committed", 0.006)), "replicas"),
        ("osd_op(", BEGUN, "queue"),
        ("osd_op(", SENT[:-1], "other"),
        ("osd_repop(", SENT[:-1], "disk"),
    ],
)
def test_an_operation_in_flight_tells_what_it_waits_for(description, events, expected):
    assert read([op(description, 5, *events)])["ops"][0]["waits_for"] == expected


def test_an_operation_that_has_ended_tells_its_longest_wait_and_its_replicas():
    events = (*SENT, ("op_commit", 0.01), ("sub_op_commit_rec", 8.9), ("commit_sent", 8.9))
    (found,) = read(ended=[op("osd_op(", 8.9, *events)])["ops"]
    assert (found["waits_for"], found["replicas"]) == ("replicas", [3, 8])


@pytest.mark.parametrize(
    ("description", "events", "expected"),
    [
        ("osd_op(", [("sub_op_committed", 0.006), ("commit_sent", 3)], "replicas"),
        ("osd_op(", [("sub_op_committed", 3), ("commit_sent", 3)], "disk"),
        ("osd_repop(", [("commit_sent", 3)], "disk"),
    ],
)
def test_the_wait_for_other_shards_is_not_the_primarys_disk(description, events, expected):
    (found,) = read(ended=[op(description, 3, *SENT[:-1], *events)])["ops"]
    assert found["waits_for"] == expected


def test_the_controllers_of_nvme_disks_are_read_with_and_without_multipath(tmp_path):
    """A directory stands for /sys/class/nvme."""
    for entry in ("nvme2/nvme0c2n1", "nvme3/nvme0c3n1", "nvme1/nvme1n1", "nvme1/ng1n1"):
        (tmp_path / entry).mkdir(parents=True)
    assert kernel.nvme_controllers(tmp_path) == {
        "nvme0n1": ["nvme2", "nvme3"],
        "nvme1n1": ["nvme1"],
    }


def test_only_the_slowest_of_many_operations_are_sent():
    found = read([op("osd_op(", it, *BEGUN) for it in range(1000)])
    assert found["in_flight"] == 1000
    assert [it["seconds"] for it in found["ops"]] == [*range(999, 979, -1)]


def test_only_recent_messages_about_disks_and_links_are_read(tmp_path):
    now = int(time.monotonic() * 1e6)
    lines = ["I/O error, dev sdb, sector 8", "usb 1-1: new device", "eth0: NIC Link is Down"]
    (log := tmp_path / "kmsg").write_text("".join(f"3,7,{now},-;{it}\n DEVICE=b\n" for it in lines))
    found = kernel.messages(log)
    assert [text for _, text in found] == [lines[0], lines[2]]
    assert abs(found[0][0] - time.time()) < 60


@pytest.mark.skipif(os.geteuid() != 0, reason="A raw socket needs root")
def test_small_and_large_pings_to_this_host_are_answered():
    found = probes.probe("127.0.0.1")
    assert (found["lost"], found["large_lost"]) == (0, 0)


def test_a_process_is_known_by_its_socket_even_if_it_does_not_answer(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    assert processes.of_osd(tmp_path, 3) is None
    with socket.socket(socket.AF_UNIX) as listener:
        listener.bind("ceph-osd.3.asok")
        listener.listen(0)
        assert [processes.of_osd(tmp_path, 3)["state"] for _ in range(2)] == ["running", "hung"]
    assert processes.of_osd(tmp_path, 3) == {"state": "gone"}


def test_only_overrides_that_cannot_be_secrets_are_read():
    diff = {"osd_max_backfills": 9, "rgw_sts_key": "1234", "osd_data": "/secret"}
    replies = {"config diff": {"diff": {name: {"override": it} for name, it in diff.items()}}}
    assert osds.read(lambda it, **_: replies.get(it, {}))["overrides"] == {"osd_max_backfills": "9"}


class Manager:
    def __init__(self):
        self.code, self.asked, self.now = 0, 0, 100.0

    def raw(self, request, *_):
        self.asked += 1
        if request["prefix"] == "osd pool stats":
            rates = {"read_op_per_sec": 2, "write_op_per_sec": 3, "write_bytes_sec": 99}
            pool = {"pool_id": 1, "client_io_rate": rates, "recovery_rate": {}}
            return 0, json.dumps([pool]).encode(), ""
        ages = {
            "osd_stats_sum": {"op_queue_age_hist": {"histogram": [0] * 9 + [1] + [0] * 22 + [1]}}
        }
        infos = {
            "osdstats": {"osd_perf_infos": [{"id": 2, "perf_stats": {"commit_latency_ms": 7}}]}
        }
        return self.code, json.dumps(ages | infos).encode(), ""


def test_latency_is_sampled_only_while_clients_are_active_and_the_manager_answers():
    manager, busy = Manager(), {"pgmap": {"write_op_per_sec": 5}}
    sampler = LatencySampler(manager, lambda: manager.now)
    assert sampler.sample({"pgmap": {}}) is None
    assert not manager.asked
    assert sampler.sample(busy) == {
        "oldest_ms": 256,
        "commit_ms": [0, 0, 7],
        "pools": [[1, 5, 99, 0]],
    }
    manager.code, manager.asked = -110, 0
    for manager.now in (105, 110, 160):
        assert sampler.sample(busy) is None
    assert manager.asked == 1


IO_ERROR = "bdev(0x55c6 /var/lib/ceph/osd/ceph-3/{}) _aio_thread got r=-5 ((5) Input/output error)"


@pytest.mark.parametrize(
    ("lines", "age", "reason"),
    [
        ([IO_ERROR.format("block"), "*** Caught signal (Aborted) **"], 5, "device"),
        ([IO_ERROR.format("block.db")], 5, "db_device"),
        ([IO_ERROR.format("block")], 3600, None),
        ([IO_ERROR.format("block"), "osd.3 36 log_to_monitors true"], 5, None),
        (["*** Caught signal (Aborted) **"], 5, "other"),
        (["Falling back to public interface"], 5, None),
    ],
)
def test_only_recent_errors_since_its_last_start_say_why_an_osd_has_ended(
    tmp_path, lines, age, reason
):
    stamp = time.strftime("%Y-%m-%dT%H:%M:%S", time.gmtime(time.time() - age))
    (tmp_path / "ceph").mkdir()
    text = "".join(f"{stamp}.00{n}+0000 7f919e -1 {line}\n" for n, line in enumerate(lines))
    (tmp_path / "ceph/ceph-osd.3.log").write_text(text)
    assert (osd_log.failure_of(tmp_path, "f", 3) or {}).get("reason") == reason
