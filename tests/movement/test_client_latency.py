"""Which latency `max_latency_ms` follows. The series are real files; the cluster is a mock."""

from __future__ import annotations

import time
from types import SimpleNamespace

import pytest
import whisper

from cthulhu.movement.client_latency import ClientLatency

FSID = "f"
COMMIT_MS = 30
OPERATIONS, LATENCY = "op", "op_latency/last_interval_avg"


def ask_osd_perf(_commands):
    rows = [{"id": 0, "perf_stats": {"commit_latency_ns": COMMIT_MS * 1e6}}]
    return [{"osdstats": {"osd_perf_infos": rows}}]


@pytest.mark.parametrize(
    ("series", "expected_ms"),
    [
        pytest.param({OPERATIONS: 50, LATENCY: 0.012}, 12, id="agents"),
        pytest.param({OPERATIONS: 50}, COMMIT_MS, id="connection"),
        pytest.param({OPERATIONS: 0}, 0, id="idle"),
        pytest.param({}, COMMIT_MS, id="no series"),
    ],
)
def test_the_commit_latency_stands_in_for_a_missing_series(tmp_path, series, expected_ms):
    for name, value in series.items():
        path = tmp_path / f"ceph/cluster/{FSID}/osd/0/osd/{name}.wsp"
        path.parent.mkdir(parents=True, exist_ok=True)
        whisper.create(str(path), [(60, 20)])
        whisper.update(str(path), value, int(time.time()))
    osd_map = SimpleNamespace(osds=[SimpleNamespace(id=0, up=True)])
    view = SimpleNamespace(fsid=FSID, osd_map=osd_map, ask=ask_osd_perf)
    latency = ClientLatency(SimpleNamespace(metrics_interval=60, whisper_path=tmp_path))
    latency.update(view, limit_ms=20, moving=16, is_held=False)
    assert latency.latency_ms == expected_ms
    assert latency.most == (8 if expected_ms > 20 else None)
