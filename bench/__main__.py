"""`python -m bench [name ...]`: run the benchmarks, print their tables, write bench/results/."""

from __future__ import annotations

import sys

from calamari_demo.big_cluster import create_big_cluster
from calamari_demo.ceph_cluster import CephCluster
from calamari_demo.cluster_spec import ClusterSpec

from . import (
    big_lists,
    carbon_load,
    event_latency,
    graphite_render,
    host_cost,
    idle_host,
    many_hosts,
    metrics_api,
    mgr_module,
    osd_change,
    pool_create,
    ui_maps,
    ui_pages,
)
from .dashboard import Dashboard
from .report import Report
from .stack import calamari, scratch

SMALL = {
    "event_latency": event_latency.run,
    "pool_create": pool_create.run,
    "mgr_module": mgr_module.run,
}
DASHBOARD_OFFSET = 520


def on_small_cluster(names: set[str]) -> list[Report]:
    wanted = [run for name, run in SMALL.items() if name in names]
    if not wanted and "ui_pages" not in names:
        return []
    with scratch() as (directory, port):
        cluster = CephCluster.create(directory / "ceph", ClusterSpec(base_port=port))
        cluster.wait_for_health()
        with calamari(cluster, directory, port) as stack:
            reports = [_done(run(stack)) for run in wanted]
            if "ui_pages" in names:
                dashboard = Dashboard(cluster, port + DASHBOARD_OFFSET)
                reports.append(_done(ui_pages.run(stack, dashboard)))
            return reports


def on_big_cluster(names: set[str]) -> list[Report]:
    if not names & {"big_lists", "metrics_api", "osd_change"}:
        return []
    with scratch() as (directory, port):
        cluster = create_big_cluster(directory / "ceph", port, say=print)
        with calamari(cluster, directory, port) as stack:
            reports = []
            if "osd_change" in names:
                reports.append(_done(osd_change.run(stack)))
            if "big_lists" in names:
                dashboard = Dashboard(cluster, port + DASHBOARD_OFFSET)
                reports.append(_done(big_lists.run(stack, dashboard)))
            if "metrics_api" in names:
                reports.append(_done(metrics_api.run(stack)))
            return reports


def on_simulated_hosts(names: set[str]) -> list[Report]:
    return [_done(many_hosts.run())] if "many_hosts" in names else []


def in_browser(names: set[str]) -> list[Report]:
    return [_done(ui_maps.run())] if "ui_maps" in names else []


def _done(report: Report) -> Report:
    report.show()
    report.save()
    return report


def main() -> int:
    known = {
        *SMALL,
        "big_lists",
        "metrics_api",
        "many_hosts",
        "carbon_load",
        "host_cost",
        "idle_host",
        "osd_change",
        "graphite_render",
        "ui_maps",
        "ui_pages",
    }
    names = set(sys.argv[1:]) or known
    if names - known:
        print(f"Unknown: {', '.join(sorted(names - known))}. There are: {', '.join(sorted(known))}")
        return 2
    reports = on_small_cluster(names) + on_big_cluster(names) + on_simulated_hosts(names)
    reports += in_browser(names)
    if "carbon_load" in names:
        reports.append(_done(carbon_load.run()))
    if "host_cost" in names:
        reports.append(_done(host_cost.run()))
    if "idle_host" in names:
        reports.append(_done(idle_host.run()))
    if "graphite_render" in names:
        reports.append(_done(graphite_render.run()))
    return 0 if all(all(report.verdicts.values()) for report in reports) else 1


raise SystemExit(main())
