"""Lists of a cluster with 10,000 OSDs and 32,768 placement groups, beside the Ceph Dashboard."""

from __future__ import annotations

import json
import statistics
import time
from typing import Any

import rados

from cthulhu.rpc.client import RpcClient
from cthulhu.wire import HubStatus

from .client import Api
from .dashboard import Dashboard
from .report import Report, Timing
from .stack import Stack

OUR_CALLS = 60
THEIR_CALLS = 5
PAGE_CALLS = 20
QUERIES = (
    "cluster/{fsid}/osd?page=50&page_size=100",
    "cluster/{fsid}/osd?limit=100&sort=-reweight,server",
    "cluster/{fsid}/osd?limit=100&up=true&server__contains=7&sort=server",
    "cluster/{fsid}/osd?fields=id,up,in&up=true",
)
PG_QUERIES = (
    "cluster/{fsid}/pool/{pool}/pg?limit=100",
    "cluster/{fsid}/pool/{pool}/pg?page=60&page_size=100",
    "cluster/{fsid}/pool/{pool}/pg?limit=100&state=clean",
    "cluster/{fsid}/pool/{pool}/pg?limit=100&sort=-acting_primary",
    "cluster/{fsid}/pg?page=300&page_size=100",
    "cluster/{fsid}/pg?limit=100&state=clean",
    "cluster/{fsid}/pg?limit=100&acting_primary={osd}",
    "cluster/{fsid}/pg?limit=100&sort=-acting_primary",
)
PAIRS = {"osd": "/api/osd", "pool": "/api/pool"}
MIN_PGS = 30_000
MAPS, BETWEEN_MAPS = 10, 4
MAP_TIMEOUT = 30
RECENT = 60
"""Window of cthulhu's event loop statistics, in seconds."""


def run(stack: Stack, dashboard: Dashboard) -> Report:
    """The same client process, keep-alive on both sides, bodies read whole."""
    report = Report("big_lists", "GET of whole lists on a 10,000-OSD map, one client")
    report.rows["peer"] = dashboard.name
    for name, path in PAIRS.items():
        theirs, their_size = _series(lambda path=path: dashboard.time_of(path), THEIR_CALLS)
        url = f"cluster/{stack.fsid}/{name}"
        ours, our_size = _series(lambda url=url: stack.api.time_of(url), OUR_CALLS)
        etag = stack.api.call("GET", url).headers["ETag"]
        unchanged, _ = _series(
            lambda url=url, etag=etag: stack.api.time_of(url, 304, **{"If-None-Match": etag}),
            OUR_CALLS,
        )
        ratio = statistics.median(theirs) / statistics.median(ours)
        report.rows[f"Calamari {name}, {our_size} bytes"] = Timing.of(ours)
        report.rows[f"Calamari {name}, 304"] = Timing.of(unchanged)
        report.rows[f"Ceph Dashboard {path}, {their_size} bytes"] = Timing.of(theirs)
        report.rows[f"{name}: times faster"] = round(ratio, 1)
        report.aim(f"{name}: >= 50 x faster", ratio >= 50)
        report.aim(f"{name}: 304 p50 <= 3 ms", Timing.of(unchanged).p50 <= 3)
    names = _cluster_facts(stack, report)
    cthulhu = RpcClient(stack.server.directory / "run" / "cthulhu.sock")
    _pages(stack, report, cthulhu, names)
    _maps(stack, report, cthulhu)
    _event_loop(report, cthulhu)
    cthulhu.close()
    return report


def _cluster_facts(stack: Stack, report: Report) -> dict[str, str]:
    """Record the cluster's size according to `ceph`; returns values for the queries."""
    summary = json.loads(stack.ceph("pg", "stat", "-f", "json"))["pg_summary"]
    states = {each["name"]: each["num"] for each in summary["num_pg_by_state"]}
    osds = json.loads(stack.ceph("osd", "stat", "-f", "json"))
    report.rows["the cluster: placement groups by state (`ceph pg stat`)"] = states
    report.rows["the cluster: OSDs in the map (`ceph osd stat`)"] = osds["num_osds"]
    report.aim(
        f"at least {MIN_PGS} placement groups, each reported by a real OSD",
        summary["num_pgs"] >= MIN_PGS and "unknown" not in states,
    )
    pool = stack.api.get(f"cluster/{stack.fsid}/pool")[0]["id"]
    row = stack.api.get(f"cluster/{stack.fsid}/pg?limit=1")["results"][0]
    return {"{pool}": str(pool), "{osd}": str(row["acting_primary"])}


def _pages(stack: Stack, report: Report, cthulhu: RpcClient, names: dict[str, str]) -> None:
    """A page of 100 of every list."""
    timings: dict[str, Timing] = {}
    for path in (*_lists(stack.api), *QUERIES, *PG_QUERIES):
        url = path.replace("{fsid}", stack.fsid)
        for name, value in names.items():
            url = url.replace(name, value)
        try:
            took, _ = _series(lambda url=url: stack.api.time_of(url), PAGE_CALLS)
        except RuntimeError as error:
            report.rows[f"{path}: failed"] = str(error)[:100]
            continue
        timings[path] = report.rows[path] = Timing.of(took)
    _recent_delays(report, "lists", _hub(cthulhu))
    slow = [path for path, timing in timings.items() if timing.p50 > 50]
    report.aim(f"{len(timings)} lists: p50 of a page of 100 <= 50 ms", not slow)


def _maps(stack: Stack, report: Report, cthulhu: RpcClient) -> None:
    """New maps arrive one after the other, and a client lists the OSDs of each."""
    time.sleep(RECENT)
    took, dumps = [], []
    with rados.Rados(conffile=str(stack.ceph_conf)) as client:
        for number in range(MAPS):
            osd, weight = number // 2, 0.5 if number % 2 == 0 else 1.0
            _command(client, "osd reweight", id=osd, weight=weight)
            began = time.perf_counter()
            while stack.api.get(f"cluster/{stack.fsid}/osd/{osd}")["reweight"] != weight:
                if time.perf_counter() - began > MAP_TIMEOUT:
                    raise RuntimeError("The map did not arrive")
                time.sleep(0.05)
            took.append(time.perf_counter() - began)
            stack.api.call("GET", f"cluster/{stack.fsid}/osd")
            time.sleep(BETWEEN_MAPS)
            dumps.append(_command(client, "osd dump") + _command(client, "osd tree"))
    report.rows[f"{MAPS} maps: from the monitor's commit until REST shows it"] = Timing.of(took)
    report.rows["the monitor's time for `osd dump` and `osd tree`"] = Timing.of(dumps)
    own = statistics.median(took) - statistics.median(dumps)
    report.aim("a new map: shown within 1 s beyond the monitor's time", own <= 1)
    _recent_delays(report, "maps", _hub(cthulhu))


def _command(client: Any, prefix: str, **arguments: object) -> float:
    """Returns its seconds. A monitor answers a change when it has committed it."""
    began = time.perf_counter()
    text = json.dumps({"prefix": prefix, "format": "json", **arguments})
    code, _, message = client.mon_command(text, b"")
    if code:
        raise RuntimeError(f"{prefix}: {message}")
    return time.perf_counter() - began


def _event_loop(report: Report, cthulhu: RpcClient) -> None:
    """Maxima since cthulhu started: the first map, the first lists, and everything above."""
    hub = _hub(cthulhu)
    report.rows["cthulhu, since its start: longest CPU time without yielding, ms"] = round(
        hub.longest_cpu * 1000, 1
    )
    report.rows["cthulhu, since its start: that was in"] = hub.where
    report.rows["cthulhu, since its start: longest event loop delay, ms"] = round(
        hub.longest * 1000, 1
    )
    report.aim("cthulhu: never runs longer than 50 ms without yielding", hub.longest_cpu <= 0.05)


def _recent_delays(report: Report, during: str, hub: HubStatus) -> None:
    for text, seconds in (
        ("longest event loop delay", hub.recent),
        ("longest CPU time without yielding", hub.recent_cpu),
    ):
        report.rows[f"cthulhu, {during}: {text}, ms"] = round(seconds * 1000, 1)


def _hub(cthulhu: RpcClient) -> HubStatus:
    hub = cthulhu.status().hub
    assert hub is not None, "cthulhu reports no event loop statistics"
    return hub


def _lists(api: Api) -> list[str]:
    """Every paginated list in the OpenAPI schema."""
    found = []
    for path, item in api.get("schema")["paths"].items():
        operation = item.get("get", {})
        names = {each["name"] for each in operation.get("parameters", ())}
        if {"limit", "cursor"} <= names and "{parent}" not in path and "{id}" not in path:
            found.append(path.removeprefix("/api/v2/") + "?limit=100")
    return sorted(found)


def _series(call, count: int) -> tuple[list[float], int]:  # type: ignore[no-untyped-def]
    call()
    results = [call() for _ in range(count)]
    return [took for took, _ in results], results[0][1]
