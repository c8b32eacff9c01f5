"""The busiest images, now and over time, with `rbd bench` as their load."""

from __future__ import annotations

import subprocess
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from typing import Any
from urllib.parse import quote

import pytest

from calamari_agent.log_lines import LogReader
from calamari_demo import processes
from calamari_demo.diamond_hosts import DiamondHosts
from calamari_demo.server import METRICS_INTERVAL
from tests.fixtures.ceph import NewPath
from tests.fixtures.stack import Calamari

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph18", "ceph20")]

WRITTEN, READ = "rbd/load/disk 1.磁盘,50%", "rbd/load-read"
WRITTEN_ID = WRITTEN.replace("%", "%25")
IOPS, BLOCK = 40, 4096


def rbd(calamari: Calamari, *words: str) -> list[str]:
    return ["rbd", "-c", str(calamari.cluster.conf), *words]


@contextmanager
def in_use(calamari: Calamari) -> Iterator[None]:
    """One image is written, in a namespace and with a data pool; one is read half as often."""
    with ExitStack() as stack:
        processes.run(rbd(calamari, "namespace", "create", "rbd/load"))
        stack.callback(processes.run, rbd(calamari, "namespace", "remove", "rbd/load"))
        for image, kind, iops, options in (
            (WRITTEN, "write", IOPS, ["--data-pool=data"]),
            (READ, "read", IOPS // 2, ["--thick-provision"]),  # OSDs count no reads of holes
        ):
            create = ["create", "--size=4M", "--no-progress", *options, image]
            processes.run(rbd(calamari, *create))
            stack.callback(remove, calamari, image)
            bench = ["bench", f"--io-type={kind}", f"--io-size={BLOCK}", "--io-threads=1", image]
            limits = [f"--rbd-qos-iops-limit={iops}", "--rbd-cache=false"]
            child = subprocess.Popen(rbd(calamari, *bench, *limits), stdout=subprocess.DEVNULL)
            stack.callback(child.wait, 30)
            stack.callback(child.terminate)
        yield


def remove(calamari: Calamari, image: str) -> None:
    """The watch of a client that was killed stays for up to 30 s."""
    command = rbd(calamari, "rm", image)
    calamari.wait_for(lambda: processes.run(command, check=False).returncode == 0, 60, 1)


def load(calamari: Calamari) -> dict[str, Any]:
    reply = calamari.admin.get(calamari.cluster_path("rbd_load"))
    assert reply.status_code == 200, reply.text
    return dict(reply.json())


def test_the_images_that_have_io_are_listed_with_their_rates(calamari: Calamari) -> None:
    def steady() -> list[dict[str, Any]] | None:
        found = load(calamari)
        rows = [row for row in found["images"] if row["id"] in (WRITTEN_ID, READ)]
        # Without images it is `measuring`, or what an earlier test on this cluster has caused
        assert (found["state"] == "busy") == bool(found["images"])
        near = len(rows) == 2 and 0.5 < rows[0]["write_ops"] / IOPS < 1.5
        near = near and not rows[1]["write_ops"]
        return rows if near else None

    with in_use(calamari):
        written, read = calamari.wait_for(steady, timeout=60, interval=0.5)
        printed = calamari.server.ctl("rbd", "top").stdout
    where = [written[key] for key in ("id", "pool", "namespace", "name")]
    assert where == [WRITTEN_ID, "rbd", "load", "disk 1.磁盘,50%"]
    assert written["write_bytes"] == pytest.approx(written["write_ops"] * BLOCK, rel=0.1)
    assert 1e-5 < written["write_latency"] < 1
    assert (read["namespace"], read["write_ops"], read["write_latency"]) == ("", 0, None)
    assert read["read_ops"] > 0
    assert WRITTEN_ID in printed


def test_the_queries_neither_wake_the_watch_nor_are_forwarded(calamari: Calamari) -> None:
    load(calamari)

    def logged() -> list[str]:
        found = calamari.cluster.command("log last", num=500, level="debug", channel="audit")
        return [line for line in found if "rbd perf image" in line["message"]]

    for line in calamari.wait_for(logged):
        assert line["priority"] == "[DBG]"
        assert LogReader().read(line["message"]) is None


def test_a_lost_manager_is_reported_and_its_successor_measures_anew(calamari: Calamari) -> None:
    calamari.wait_for(lambda: load(calamari)["state"] == "idle", timeout=90, interval=1)
    name = calamari.cluster.command("mgr stat")["active_name"]
    calamari.cluster.kill_daemon(f"mgr.{name}")
    try:
        time.sleep(5)
        began = time.monotonic()
        reply = calamari.admin.get(calamari.cluster_path("rbd_load"))
        assert time.monotonic() - began < 13
        assert reply.headers["X-Calamari-Stale"] == "true" or reply.json()["state"] == "no_manager"
        calamari.wait_for(lambda: load(calamari)["state"] == "no_manager", timeout=90, interval=1)
        assert "No manager" in calamari.server.ctl("rbd", "top", check=False).stderr
    finally:
        calamari.cluster.start_daemon(f"mgr.{name}")
    calamari.wait_for(lambda: load(calamari)["state"] == "measuring", timeout=90, interval=1)
    assert calamari.server.ctl("rbd", "top").stdout == "No image has I/O\n"
    calamari.cluster.wait_for_health()


@pytest.mark.parametrize("interval", [METRICS_INTERVAL, 120])
def test_graphs_show_the_busiest_images(
    calamari: Calamari, new_path: NewPath, interval: int
) -> None:
    """Also with an interval after which the manager would have stopped counting."""
    port = calamari.server.carbon_port
    assert port is not None
    hosts = DiamondHosts(new_path("diamond-rbd"), calamari.cluster.hosts, port, interval)
    began = int(time.time()) + METRICS_INTERVAL

    def lines(graph: str, image: str = "") -> dict[str, float]:
        query = f"?from={began}&until={began + 600}" + (f"&object={quote(image)}" if image else "")
        reply = calamari.admin.get(calamari.cluster_path(f"metrics/{graph}{query}"))
        assert reply.status_code == 200, reply.text
        series = [line for line in reply.json()["series"] if line["newest"]]
        return {line["legend"]: max(filter(None, line["values"]), default=0) for line in series}

    with ExitStack() as stack:
        stack.enter_context(in_use(calamari))
        stack.callback(hosts.stop)
        hosts.start()
        time.sleep(2 * METRICS_INTERVAL)
        calamari.wait_for(
            lambda: lines("rbd_image_ops", WRITTEN_ID).get("write", 0) > IOPS / 2,
            timeout=60 + 2 * interval,
            interval=2,
        )
        assert list(lines("cluster_rbd_ops")) == [WRITTEN_ID, READ]
        assert lines("cluster_rbd_bytes")[WRITTEN_ID] > IOPS * BLOCK / 2
        assert lines("rbd_image_bytes", READ)["read"] >= 0
        target = f"ceph.rbd.{calamari.fsid}.rbd__load-read.read_ops"
        drawn = calamari.admin.get(f"/graphite/render?format=json&from=-5min&target={target}")
        assert any(value for value, _ in drawn.json()[0]["datapoints"])
