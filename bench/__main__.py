"""`python -m bench [name ...]`: run the benchmarks, print their tables, write bench/results/."""

from __future__ import annotations

import sys
import time
from collections.abc import Callable
from contextlib import nullcontext
from functools import partial
from pathlib import Path

from calamari_demo.big_cluster import create_big_cluster
from calamari_demo.ceph_cluster import CephCluster
from calamari_demo.cluster_spec import ClusterSpec

from . import (
    balancing,
    big_lists,
    buckets,
    carbon_load,
    checkup_and_history,
    connections,
    during_recovery,
    event_latency,
    fresh_reads,
    gate,
    graphite_render,
    host_cost,
    idle_host,
    many_hosts,
    mgr_module,
    old_server,
    orphans,
    osd_change,
    paced_drain,
    prometheus,
    rbd_images,
    recovery,
    saved_report,
    small_server,
    space,
    spared_drain,
    subvolumes,
    thousand_hosts,
    ui_maps,
    ui_pages,
    unclean_pgs,
)
from .dashboard import Dashboard, newest_ceph
from .report import Report
from .stack import DASHBOARD_OFFSET, Stack, calamari, scratch

SMALL: dict[str, Callable[[Stack], Report]] = {
    "event_latency": event_latency.run,
    "gate": gate.run,
    "mgr_module": mgr_module.run,
}
UNTOUCHED: dict[str, Callable[[Stack], Report]] = {
    "ui_pages": lambda stack: ui_pages.run(stack, _dashboard(stack)),
}
"""On a small cluster of their own: they measure an idle one, and the others change theirs."""
BIG: dict[str, Callable[[Stack], Report]] = {
    "osd_change": osd_change.run,
    "big_lists": lambda stack: big_lists.run(stack, _dashboard(stack)),
    "prometheus": prometheus.run,
}
STORAGE: dict[str, Callable[[Stack], Report]] = {
    "rbd_images": lambda stack: rbd_images.run(stack, _dashboard(stack)),
    "subvolumes": subvolumes.run,
    "buckets": buckets.run,
}
STANDALONE: dict[str, Callable[[], Report]] = {
    "fresh_reads": lambda: _on_newest_ceph(lambda it: fresh_reads.run(it, _dashboard(it))),
    "many_hosts": many_hosts.run,
    "thousand_hosts": thousand_hosts.run,
    "balancing": balancing.run,
    "paced_drain": paced_drain.run,
    "spared_drain": spared_drain.run,
    "checkup_and_history": checkup_and_history.run,
    "connections": connections.run,
    "during_recovery": during_recovery.run,
    "saved_report": saved_report.run,
    "unclean_pgs": unclean_pgs.run,
    "space": space.run,
    "recovery": recovery.run,
    "orphans": lambda: _on_newest_ceph(orphans.run),
    "ui_maps": ui_maps.run,
    "carbon_load": carbon_load.run,
    "host_cost": host_cost.run,
    "idle_host": idle_host.run,
    "graphite_render": graphite_render.run,
    "small_server": small_server.run,
    "old_server": old_server.run,
}


def _dashboard(stack: Stack) -> Dashboard:
    return Dashboard(stack.cluster, stack.cluster.spec.base_port + DASHBOARD_OFFSET)


def _small_cluster(directory: Path, port: int) -> CephCluster:
    cluster = CephCluster.create(directory, ClusterSpec(base_port=port))
    cluster.wait_for_health()
    return cluster


def _on_newest_ceph(run: Callable[[Stack], Report]) -> Report:
    with (
        newest_ceph(),
        scratch() as (directory, port),
        calamari(rbd_images.create_cluster(directory / "ceph", port), directory, port) as stack,
    ):
        return run(stack)


def _run(benchmark: Callable[[], Report]) -> bool:
    """Whether it met all its aims."""
    began = time.monotonic()
    report = benchmark()
    report.show()
    report.save()
    print(f"  took {time.monotonic() - began:.0f} s", flush=True)
    return all(report.verdicts.values())


def main() -> int:
    known = {*SMALL, *UNTOUCHED, *BIG, *STORAGE, *STANDALONE}
    names = set(sys.argv[1:]) or known
    if unknown := names - known:
        print(f"Unknown benchmark: {', '.join(sorted(unknown))}", file=sys.stderr)
        print(f"The benchmarks are: {', '.join(sorted(known))}", file=sys.stderr)
        return 2
    met = []
    big = partial(create_big_cluster, timeout=400, with_metadata=True, say=print)
    for group, create in (
        (SMALL, _small_cluster),
        (UNTOUCHED, _small_cluster),
        (BIG, big),
        (STORAGE, rbd_images.create_cluster),
    ):
        if selected := [run for name, run in group.items() if name in names]:
            with (
                nullcontext() if group is SMALL else newest_ceph(),
                scratch() as (directory, port),
                calamari(create(directory / "ceph", port), directory, port) as stack,
            ):
                met += [_run(partial(run, stack)) for run in selected]
    met += [_run(run) for name, run in STANDALONE.items() if name in names]
    return 0 if all(met) else 1


raise SystemExit(main())
