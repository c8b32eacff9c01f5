"""Nothing of a forgotten cluster stays in cthulhu's memory."""

from __future__ import annotations

import gc
import time
import weakref

import pytest

from cthulhu.cluster import clusters
from cthulhu.monitoring.prometheus.exporter import Exporter
from cthulhu.rados.configuration.library import LIBRARY
from cthulhu.rpc_server.cluster_calls import ClusterCalls
from cthulhu.work.stalls import Stalls
from tests.fixtures.service.rpc_calls import Service
from tests.fixtures.service.world import FSID, OTHER_FSID, osd_map, service


def test_its_encoded_rows_are_freed(calls: Service) -> None:
    manager, reader = calls.manager, ClusterCalls(calls.manager)
    calls.cluster_says("a", osd_map=osd_map({"node1": [0]}))
    rows = weakref.ref(reader._rows(manager.cluster(FSID), manager.resources["osd"]))
    assert rows() is not None
    manager.forget_cluster(FSID)
    gc.collect()
    assert rows() is None


def test_its_options_are_not_kept(calls: Service, monkeypatch: pytest.MonkeyPatch) -> None:
    for option in ("before", "after"):
        calls.cluster_says("a")
        view = calls.manager.cluster(FSID).view
        monkeypatch.setattr(view, "ask", lambda _, reply=[option]: [reply])
        assert LIBRARY.names(view) == [option]
        calls.manager.forget_cluster(FSID)


def test_its_statistics_are_no_longer_queried_for_prometheus(calls: Service) -> None:
    calls.cluster_says("a")
    cluster, exporter = calls.manager.cluster(FSID), Exporter()
    calls.manager.forget_cluster(FSID)
    exporter.families(cluster, interval=60)
    exporter._refresher.join(timeout=1)
    assert exporter._refresher.dead


def test_no_feature_keeps_an_entry_for_it(calls: Service) -> None:
    manager = calls.manager
    calls.cluster_says("a")
    stalls = Stalls(manager.work)
    stalls.of(FSID)
    manager.requests._slots[FSID] = None
    manager.incidents.ended_count[FSID] += 1
    manager.forget_cluster(FSID)
    assert not stalls._seen_at
    assert not manager.requests._slots
    assert not manager.incidents.ended_count
    assert not manager.reports._activities._saved


def test_its_hosts_clocks_are_kept_only_while_a_report_can_be_queued(calls: Service) -> None:
    table = calls.manager.cluster_table
    table._forgotten[OTHER_FSID, "node1"] = 0.0, time.monotonic() - clusters.LONGEST_DELAY - 1
    calls.cluster_says("node1")
    calls.server_says("node1", service("mon", "a"))
    calls.manager.forget_cluster(FSID)
    assert list(table._forgotten) == [(FSID, "node1")]
