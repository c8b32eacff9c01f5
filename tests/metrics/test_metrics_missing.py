"""An empty graph of a connected cluster says whether it needs an agent or a cap."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from django.test import Client

from calamari_agent.protocol.connected_metrics import MOST_OSDS_TOLD, MOST_PGS_READ
from calamari_rest.metrics.computed import computed
from calamari_rest.metrics.objects import Objects
from tests.fixtures.web.fake_cthulhu import FSID, FakeCthulhu
from tests.fixtures.web.metrics_world import HOST, RPC, STEP, C, script, write

pytestmark = pytest.mark.usefixtures("web_in_process")

TELL_OSD = "osd 'allow *'"


def connect(cthulhu: FakeCthulhu, osds: int = 3) -> None:
    script(cthulhu, osds)
    cthulhu.script("GET", RPC, {"id": FSID, "connected": True})


@pytest.fixture(autouse=True)
def store(settings: Any, cthulhu: FakeCthulhu, tmp_path: Path) -> Path:
    settings.CALAMARI_METRICS_INTERVAL = STEP
    computed.clear()
    Objects.forget()
    connect(cthulhu)
    return tmp_path


def needs(reader: Client, path: str) -> tuple[bool, str | None]:
    found = reader.get(f"/api/v2/cluster/{FSID}/metrics/{path}").json()
    assert found["state"] == "no_data"
    return found["needs_agent"], found["needs_cap"]


def test_each_graph_names_what_would_collect_it(reader: Client) -> None:
    for path in ("cluster_space", "osd_fill?object=0", "osd_ops?object=0", "top/slowest_commits"):
        assert needs(reader, path) == (False, None), path
    for path in ("osd_latency?object=0", "top/slowest_osds"):
        assert needs(reader, path) == (True, TELL_OSD), path
    for path in (f"host_cpu?object={HOST}", "mds_requests?object=x", "top/busiest_hosts"):
        assert needs(reader, path) == (True, None), path
    found = reader.get(f"/api/v2/cluster/{FSID}/metrics/mon_sessions?object=a").json()
    assert """the cap mon 'allow command "perf dump",""" in found["message"]
    latest = reader.get(f"/api/v2/cluster/{FSID}/metrics/latest?scope=osd").json()["measures"]
    assert {name for name, it in latest.items() if it["needs_cap"]} == {
        *("latency", "read_latency", "write_latency")
    }


def test_an_idle_osd_whose_counters_are_read_needs_nothing(reader: Client, store: Path) -> None:
    write(store, f"{C}.osd.0.daemon.up", [1])
    assert needs(reader, "osd_latency?object=0") == (False, None)
    assert needs(reader, "osd_latency?object=2") == (True, TELL_OSD)


def test_a_big_cluster_needs_more(reader: Client, cthulhu: FakeCthulhu) -> None:
    cthulhu.script("GET", f"{RPC}/sync_object/pg_summary", {"all": {"active": MOST_PGS_READ + 1}})
    assert needs(reader, "osd_ops?object=0") == (True, TELL_OSD)
    connect(cthulhu, MOST_OSDS_TOLD + 1)
    assert needs(reader, "osd_latency?object=0") == (True, None)


def test_a_cluster_with_agents_is_not_told_to_get_them(
    reader: Client, cthulhu: FakeCthulhu
) -> None:
    script(cthulhu)
    assert needs(reader, "osd_latency?object=0") == (False, None)
