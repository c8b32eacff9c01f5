"""The list of 10,000 buckets beside the Ceph Dashboard, and what keeping it fresh costs."""

from __future__ import annotations

import json
import os
import statistics
import time
from concurrent.futures import ThreadPoolExecutor

from calamari_agent.s3 import signed
from calamari_agent.s3.endpoints import in_service_map
from calamari_demo import storage

from . import usage
from .dashboard import Dashboard
from .report import Report, Timing
from .stack import Stack

COUNT = int(os.environ.get("BENCH_BUCKETS", "10000"))
USERS = max(COUNT // 10, 1)
PAGES = ("sort=name", "sort=-used_bytes,name", "sort=owner")
WHOLE_CALLS, PAGE_CALLS = 5, 40
SETTLING, IDLE = 15.0, 40.0
WARM_UP, REFRESHING = 35.0, 130.0
"""Seconds to use up the budget that was saved, and to see each kind of refresh."""
MIN_RATIO, MAX_PAGE_MS, MAX_PERCENT = 50, 20, 2.0


def run(stack: Stack, dashboard: Dashboard) -> Report:
    """On the cluster of `rbd_images.create_cluster`."""
    report = Report("buckets", f"the list of {COUNT:,} buckets of {USERS:,} users")
    with storage.gateway(stack.cluster) as gateway:
        key = _fill(stack, gateway)
        theirs = _dashboards_list(stack, dashboard, key, report)
        time.sleep(SETTLING)
        idle = _percent_during(stack, IDLE, reading=False)
        _first_reading(stack, report)
        _compare(stack, theirs, report)
        _percent_during(stack, WARM_UP, reading=True)
        cost = _percent_during(stack, REFRESHING, reading=True) - idle
    report.rows["gateway and OSDs, idle, % of a core"] = round(idle, 2)
    report.rows["more while both lists are read every 5 s, % of a core"] = round(cost, 2)
    report.aim(f"refreshing costs the cluster < {MAX_PERCENT:g} % of a core", cost < MAX_PERCENT)
    return report


def _fill(stack: Stack, gateway: storage.Gateway) -> signed.Key:
    """Every tenth bucket gets an object. Returns the key of a system user."""
    made = gateway.admin("user", "create", "--uid=bench", "--display-name=bench", "--system")
    first = json.loads(made)["keys"][0]
    key = signed.Key(first["access_key"], first["secret_key"])
    endpoint = in_service_map(stack.cluster.command("service dump"))[0]

    def put(path: str, query: dict[str, str], body: bytes = b"") -> None:
        signed.call(endpoint, key, "PUT", path, query, 120, body)

    def fill(user: int) -> None:
        uid = f"user-{user}"
        put("/admin/user", {"uid": uid, "display-name": uid})
        for number in range(user, COUNT, USERS):
            put(f"/bucket-{number}", {"rgwx-uid": uid})
        put(f"/bucket-{user}/object", {"rgwx-uid": uid}, bytes(user + 1))

    with ThreadPoolExecutor(4) as pool:
        list(pool.map(fill, range(USERS)))
    return key


def _dashboards_list(stack: Stack, dashboard: Dashboard, key: signed.Key, report: Report) -> float:
    """It has no pages and no cache. Unless told otherwise, it gives up after 45 s."""
    file = stack.cluster.directory / "dashboard-key"
    for name, value in key._asdict().items():
        file.write_text(value)
        stack.ceph("dashboard", f"set-rgw-api-{name}-key", "-i", str(file))
    stack.ceph("dashboard", "set-rest-requests-timeout", "600")
    dashboard.get("/api/rgw/user")  # it connects
    began = time.perf_counter()
    data = dashboard.get("/api/rgw/bucket?stats=true", version="1.1", timeout=600)
    took = time.perf_counter() - began
    _require(len(json.loads(data)), "The Dashboard")
    report.rows[f"Ceph Dashboard, whole list, {len(data)} bytes"] = Timing.of([took])
    return took


def _first_reading(stack: Stack, report: Report) -> None:
    stack.api.time_of(_list(stack, "s3_user", "limit=1"))  # the agent creates its user
    began, used = time.monotonic(), _cpu_seconds(stack)
    took, _ = stack.api.time_of(_list(stack, "bucket", "limit=100"))
    report.rows["Calamari, first page of 100 with usage, cold"] = Timing.of([took])
    for resource in ("bucket", "s3_user"):
        while stack.api.get(_list(stack, resource, "measured_at=null&limit=1"))["count"]:
            if time.monotonic() - began > 600:
                raise RuntimeError(f"Calamari does not read all of {resource}")
            time.sleep(0.5)
    report.rows["until every row has been read once, s"] = round(time.monotonic() - began, 1)
    report.rows["gateway and OSDs for that, CPU s"] = round(_cpu_seconds(stack) - used, 2)


def _compare(stack: Stack, theirs: float, report: Report) -> None:
    rows = stack.api.get(_list(stack, "bucket"))
    _require(sum(row["used_bytes"] is not None for row in rows), "Calamari")
    calls = [stack.api.time_of(_list(stack, "bucket")) for _ in range(WHOLE_CALLS)]
    seconds = [took for took, _ in calls]
    report.rows[f"Calamari, whole list, warm, {calls[0][1]} bytes"] = Timing.of(seconds)
    ratio = theirs / statistics.median(seconds)
    report.rows["whole list, times as fast"] = round(ratio, 1)
    report.aim(f"whole list, warm: >= {MIN_RATIO} x as fast", ratio >= MIN_RATIO)
    pages = []
    for query in PAGES:
        path = _list(stack, "bucket", f"limit=100&{query}")
        pages.append(Timing.of([stack.api.time_of(path)[0] for _ in range(PAGE_CALLS)]))
        report.rows[f"Calamari, page of 100, warm, {query}"] = pages[-1]
    slowest = max(page.p50 for page in pages)
    report.aim(f"sorted page, warm: p50 <= {MAX_PAGE_MS} ms", slowest <= MAX_PAGE_MS)


def _percent_during(stack: Stack, seconds: float, reading: bool) -> float:
    began, used = time.monotonic(), _cpu_seconds(stack)
    while time.monotonic() - began < seconds:
        for resource in ("bucket", "s3_user") if reading else ():
            stack.api.time_of(_list(stack, resource, "limit=100&sort=-used_bytes"))
        time.sleep(5)
    return 100 * (_cpu_seconds(stack) - used) / (time.monotonic() - began)


def _cpu_seconds(stack: Stack) -> float:
    osds = [name for name in stack.cluster.daemons() if name.startswith("osd.")]
    return sum(usage.cpu_seconds(stack.cluster.directory, name) for name in (storage.RGW, *osds))


def _list(stack: Stack, resource: str, query: str = "") -> str:
    return f"cluster/{stack.fsid}/{resource}?{query}".rstrip("?")


def _require(found: int, who: str) -> None:
    if found != COUNT:
        raise RuntimeError(f"{who} lists {found} buckets instead of {COUNT}")
