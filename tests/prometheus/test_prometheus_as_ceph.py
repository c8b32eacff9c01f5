"""Calamari's series beside those of Ceph's own `prometheus` module, on the same cluster."""

from __future__ import annotations

import re
from collections.abc import Iterator
from contextlib import suppress

import pytest

from calamari_demo import ports, processes
from calamari_demo.ceph_bootstrap import MGR_MODULES
from calamari_demo.ceph_cluster import CephCluster
from calamari_rest.metrics.prometheus import OF_CLUSTER, OF_POOL
from tests.fixtures.connected import Bare, connected
from tests.fixtures.prometheus_text import parse

from .prometheus import read

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]

OUR_OWN = {name for name, _ in (*OF_CLUSTER.values(), *OF_POOL.values())} - {"ceph_pool_objects"}
OUR_OWN |= {"ceph_cluster_info", "ceph_state_age_seconds", "ceph_state_stale", "ceph_pgs_stale"}
OUR_OWN |= {"ceph_health_unknown"}
OUR_OWN |= {"ceph_osds", "ceph_pgs", "ceph_metrics_age_seconds"}
MOVING = re.compile(
    r"ceph_(pool_(rd|wr|max_avail|avail_raw|percent)|cluster_.*used|osd_stat.*used)"
)
"""The gateway and the MDS never rest, and the two are read some seconds apart."""

Series = dict[tuple[str, frozenset[tuple[str, str]]], float]


@pytest.fixture
def module_port(ceph: CephCluster) -> Iterator[int]:
    """Of the module, which also exports the daemons' counters, as ceph-exporter would."""
    if ceph.command("mon dump")["min_mon_release"] < 20:
        pytest.skip("The labels are those of Ceph 20")
    band = ports.claim_band(1)
    options = {"server_addr": "127.0.0.1", "server_port": band.start, "scrape_interval": 2}
    for name, value in (options | {"exclude_perf_counters": "false"}).items():
        ceph.command(
            "config set", who="mgr", name=f"mgr/prometheus/{name}", value=str(value), force=True
        )
    link = ceph.directory / "mgr_modules/prometheus"
    if not link.is_symlink():
        link.symlink_to(MGR_MODULES / "prometheus")
    ceph.ceph("mgr", "module", "enable", "prometheus", "--force")
    assert processes.wait_until(lambda: not ports.is_free(band.start), 90)
    yield band.start
    ceph.ceph("mgr", "module", "disable", "prometheus")
    band.release()


def of_ceph(text: str) -> Series:
    """Its text is not as strict as `parse` demands."""
    samples = re.findall(r"^(ceph_\w+)(?:\{(.*)\})? (\S+)$", text, re.MULTILINE)
    return {
        (name, frozenset(re.findall(r'(\w+)="([^"]*)"', labels))): float(value)
        for name, labels, value in samples
    }


def of_calamari(text: str, fsid: str) -> Series:
    found: Series = {}
    for name, samples in parse(text).items():
        for labels, value in samples if name.startswith("ceph_") and name not in OUR_OWN else ():
            assert labels.pop("cluster") == fsid
            if name == "ceph_pool_objects":
                del labels["pool"]
            found[name, frozenset(labels.items())] = value
    return found


def differences(ours: Series, theirs: Series) -> list[object]:
    """Among the names that Calamari exports. Each remembers other checks that have passed."""
    names = {name for name, _ in ours}
    wrong: list[object] = []
    for key in {*ours, *(key for key in theirs if key[0] in names)}:
        absent = 0 if key[0] == "ceph_health_detail" else None
        our, their = ours.get(key, absent), theirs.get(key, absent)
        if None in (our, their) or our != pytest.approx(
            their, rel=0.05 if MOVING.match(key[0]) else 1e-6
        ):
            wrong.append((key[0], dict(key[1]), our, their))
    return wrong


@pytest.mark.usefixtures("module_port", "cephfs", "radosgw")
def test_each_series_has_the_labels_and_the_value_that_ceph_gives_it(
    bare: Bare, ceph: CephCluster, module_port: int, pool_name: str
) -> None:
    ceph.ceph("osd", "erasure-code-profile", "set", "two-one", "k=2", "m=1")
    ceph.ceph("osd", "pool", "create", pool_name, "2", "2", "erasure", "two-one")
    ceph.ceph("osd", "pool", "set", pool_name, "compression_mode", "passive")
    ceph.ceph("osd", "pool", "set-quota", pool_name, "max_objects", "77")
    processes.run(["rados", "-c", str(ceph.conf), "-p", pool_name, "put", "one", __file__])
    ceph.ceph("osd", "set", "nodeep-scrub")
    ours: Series = {}
    wrong: list[object] = ["The module has not answered"]
    try:
        with connected(bare, ceph, "read_only") as stack:

            def agree() -> bool:
                ours.clear()
                ours.update(of_calamari(stack.admin.get("/metrics/prometheus").text, ceph.fsid))
                with suppress(OSError):
                    wrong[:] = differences(ours, of_ceph(read(module_port, "/metrics")))
                return not wrong and any(name == "ceph_rgw_metadata" for name, _ in ours)

            assert processes.wait_until(agree, 90, 2), wrong
    finally:
        ceph.ceph("osd", "unset", "nodeep-scrub")
    names = {name for name, _ in ours}
    assert {f"ceph_{it}_metadata" for it in ("osd", "pool", "mon", "mgr", "mds", "fs")} <= names
    assert len(names) > 90
    print(f"{len(ours)} series of {len(names)} names agree")
