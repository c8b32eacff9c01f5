"""The list of 2,000 RBD images beside the Ceph Dashboard, and what 10,000 cost."""

from __future__ import annotations

import json
import os
import statistics
import time
import zlib
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import msgpack
import rados
import rbd

from calamari_demo.ceph_cluster import CephCluster
from calamari_demo.cluster_spec import ClusterSpec, PoolSpec
from calamari_demo.salt_cluster import minion_name

from . import image_maker, usage
from .dashboard import Dashboard
from .report import Report, Timing
from .stack import Stack

POOL = "rbd"
FEW = int(os.environ.get("BENCH_IMAGES", "2000"))
MANY = 5 * FEW
COLD_CALLS, WARM_CALLS, THEIR_PAGE_CALLS = 5, 40, 3
PAGES = ("sort=name", "sort=-used_bytes,name", "sort=last_opened&search=vm")
FULL_REFRESHES = 3
SETTLING = 12.0
"""Seconds after which the agent no longer reads a new image again."""
IDLE = 30.0
AFTERMATH = 2.0
"""Seconds for cthulhu to process a reply, and for the minion to reap the job's process, whose CPU
time counts only then. The next check begins later."""
MIN_RATIO, MAX_PAGE_MS, MAX_SECONDS = 100, 20, 2.0


def create_cluster(directory: Path, port: int) -> CephCluster:
    """With one host, so that the same agent answers every call."""
    spec = ClusterSpec(base_port=port, mons=1, osds=1, hosts=1, pools=(PoolSpec(POOL),))
    cluster = CephCluster.create(directory, spec)
    cluster.wait_for_health()
    return cluster


def run(stack: Stack, dashboard: Dashboard) -> Report:
    report = Report("rbd_images", f"the list of {FEW:,} images, and the cost of {MANY:,}")
    with rados.Rados(conffile=str(stack.ceph_conf)) as cluster, cluster.open_ioctx(POOL) as ioctx:
        image_maker.make_mixed(ioctx, FEW)
        time.sleep(SETTLING)
        _compare(stack, dashboard, report)
        _stop_listing(stack)
        image_maker.fill_up(ioctx, MANY)
        _costs(stack, ioctx, report)
    return report


def _compare(stack: Stack, dashboard: Dashboard, report: Report) -> None:
    """The Dashboard comes last: it opens each image for writing, which changes every row."""
    report.rows["peer"] = dashboard.name
    cold = []
    for _ in range(COLD_CALLS):
        _stop_listing(stack)
        took, size = _first_list(stack, FEW)
        cold.append(took)
    report.rows[f"{FEW:,}: Calamari, whole list, cold, {size} bytes"] = Timing.of(cold)
    pages = []
    for query in PAGES:
        path = f"{_list(stack)}?limit=100&{query}"
        pages.append(Timing.of([stack.api.time_of(path)[0] for _ in range(WARM_CALLS)]))
        report.rows[f"{FEW:,}: Calamari, page of 100, warm, {query}"] = pages[-1]
    _stop_listing(stack)

    def theirs(limit: int) -> tuple[float, int]:
        path = f"/api/block/image?offset=0&limit={limit}&search=&sort=%2Bname"
        took, data = _timed(lambda: dashboard.get(path, version="2.0", timeout=1800))
        found = sum(len(pool["value"]) for pool in json.loads(data))
        _require(found, FEW if limit < 0 else min(limit, FEW), "The Dashboard")
        return took, len(data)

    took, size = theirs(-1)
    report.rows[f"{FEW:,}: Ceph Dashboard, whole list, {size} bytes"] = Timing.of([took])
    report.rows[f"{FEW:,}: Ceph Dashboard, page of 100, sort=name"] = Timing.of(
        [theirs(100)[0] for _ in range(THEIR_PAGE_CALLS)]
    )
    ratio = took / statistics.median(cold)
    report.rows[f"{FEW:,}: whole list, times as fast"] = round(ratio, 1)
    report.aim(f"whole list, cold: >= {MIN_RATIO} x as fast", ratio >= MIN_RATIO)
    slowest = max(page.p50 for page in pages)
    report.aim(f"sorted page, warm: p50 <= {MAX_PAGE_MS} ms", slowest <= MAX_PAGE_MS)


def _costs(stack: Stack, ioctx: Any, report: Report) -> None:
    """One image is resized before each full refresh, so that cthulhu has to rebuild its rows.

    The first list is not measured, because the checkup has read the images during the idle period.
    """
    meter, replies = _Meter(stack), _Replies(stack)
    _first_list(stack, MANY)
    replies.wait()
    meter.take()
    checks, refreshes, changed, sizes = [], [], [], []
    for number in range(FULL_REFRESHES):
        with rbd.Image(ioctx, image_maker.ORIGINAL) as image:
            image.resize(image_maker.SIZE * (number + 2))
        stack.api.time_of(f"{_list(stack)}?limit=100")  # as an open page does
        while not (reply := replies.wait()).full:
            checks.append(meter.take())
            sizes.append(reply.size)
        refreshes.append(meter.take())
        changed.append(reply)
    locked = _refreshes_in_use(stack, ioctx, meter, replies)
    costs = {"full refresh": refreshes, "full refresh, all locked": locked}
    for what, samples in costs.items():
        seconds = _add_cpu(report, what, samples)
        report.aim(f"{what}: agent and cthulhu <= {MAX_SECONDS:g} s", seconds <= MAX_SECONDS)
    _add_cpu(report, "check", checks)
    report.rows[f"{MANY:,}: reply with one changed image, bytes"] = max(it.size for it in changed)
    report.rows[f"{MANY:,}: reply of a check, bytes"] = max(sizes)
    report.aim("only the changed row travels", all(it.rows == 1 for it in changed))


def _refreshes_in_use(
    stack: Stack, ioctx: Any, meter: _Meter, replies: _Replies
) -> list[dict[str, float]]:
    """With a lock on each image, as its client would hold: their object maps are read each time."""
    for image in rbd.RBD().list2(ioctx):
        ioctx.lock_exclusive(f"rbd_header.{image['id']}", "rbd_lock", "auto 1")
    refreshes: list[dict[str, float]] = []
    while len(refreshes) < FULL_REFRESHES:
        stack.api.time_of(f"{_list(stack)}?limit=100")
        meter.take()
        reply = replies.wait()
        if reply.full and not reply.rows:  # until then the new locks are reported
            refreshes.append(meter.take())
    return refreshes


def _add_cpu(report: Report, what: str, samples: Sequence[Mapping[str, float]]) -> float:
    """Means, because the periodic work that was subtracted is spread unevenly."""
    means = {who: statistics.mean(each[who] for each in samples) for who in samples[0]}
    means["together"] = sum(means.values())
    for who, seconds in means.items():
        report.rows[f"{MANY:,}: {what}, {who}, s"] = round(seconds, 3)
    return means["together"]


def _list(stack: Stack) -> str:
    return f"cluster/{stack.fsid}/rbd_image"


def _cache(stack: Stack) -> Path:
    """The minion's."""
    return stack.server.directory / "salt" / stack.cluster.hosts[0].name / "cache"


def _state_file(stack: Stack) -> Path:
    return _cache(stack) / "calamari" / f"rbd-{stack.fsid}.json"


def _stop_listing(stack: Stack) -> None:
    """Afterwards neither cthulhu nor the agent knows any image."""
    stack.restart_cthulhu()
    _state_file(stack).unlink(missing_ok=True)


def _first_list(stack: Stack, count: int) -> tuple[float, int]:
    took, data = _timed(lambda: stack.api.call("GET", _list(stack)).data)
    rows = json.loads(data)
    if not isinstance(rows, list):
        raise RuntimeError(f"Calamari has no list: {rows}")
    whole = [row for row in rows if not row["error"] and row["used_bytes"] is not None]
    _require(len(whole), count, "Calamari")
    if not _state_file(stack).exists():
        raise RuntimeError("The cache was not cold: cthulhu has listed images by itself")
    return took, len(data)


def _timed(call: Callable[[], bytes]) -> tuple[float, bytes]:
    start = time.perf_counter()
    data = call()
    return time.perf_counter() - start, data


def _require(found: int, expected: int, who: str) -> None:
    if found != expected:
        raise RuntimeError(f"{who} lists {found} images instead of {expected}")


class _Meter:
    """CPU seconds of the agent, with its jobs, and of cthulhu. Begins with an idle period."""

    def __init__(self, stack: Stack) -> None:
        directory = stack.server.directory
        self._names = {
            "agent": (directory / "salt", minion_name(stack.cluster.hosts[0])),
            "cthulhu": (directory, "cthulhu"),
        }
        self._when, self._used = 0.0, dict.fromkeys(self._names, 0.0)
        self._idle = dict.fromkeys(self._names, 0.0)
        time.sleep(IDLE)  # cthulhu does more in its first seconds
        self.take()
        time.sleep(IDLE)
        self._idle = {who: seconds / IDLE for who, seconds in self.take().items()}

    def take(self) -> dict[str, float]:
        """Since the last call, minus what they use when idle."""
        when, used = self._when, self._used
        self._when = time.monotonic()
        self._used = {who: usage.cpu_seconds(*where) for who, where in self._names.items()}
        return {
            who: self._used[who] - used[who] - self._idle[who] * (self._when - when) for who in used
        }


@dataclass(frozen=True)
class _Reply:
    full: bool
    rows: int
    size: int
    """Bytes of the job's whole return, before Salt encrypts it."""


class _Replies:
    """The agent's replies to `ceph.rbd_images` from now on, from the minion's job cache."""

    def __init__(self, stack: Stack) -> None:
        self._directory = _cache(stack) / "minion_jobs"
        self._seen = set(self._directory.glob("*/return.p"))

    def wait(self) -> _Reply:
        """For the next one, and until it has been processed."""
        deadline = time.monotonic() + 60
        while time.monotonic() < deadline:
            new = sorted(set(self._directory.glob("*/return.p")) - self._seen)
            time.sleep(0.1)  # the file is not written atomically
            for path in new:
                self._seen.add(path)
                raw = path.read_bytes()
                job = msgpack.unpackb(raw, raw=True)  # Salt stores bytes as strings
                if job[b"fun"] == b"ceph.rbd_images":
                    time.sleep(AFTERMATH)
                    rows = json.loads(zlib.decompress(job[b"return"][b"changed"]))
                    return _Reply(job[b"fun_args"][4], len(rows), len(raw))
        raise RuntimeError("cthulhu does not ask for images")
