from __future__ import annotations

import json
from types import SimpleNamespace

import pytest

from calamari_agent import maps
from calamari_agent.protocol.maps import digest


def test_states_are_counted_in_all_per_pool_and_per_acting_osd() -> None:
    rows = [
        {"pgid": "1.0", "state": "active+clean", "acting": [0, 1]},
        {"pgid": "1.1", "state": "active+clean", "acting": [1, 2]},
        {"pgid": "12.a", "state": "peering", "acting": [1, 2147483647]},
    ]
    summary = maps.summarize_pgs(rows)
    assert summary == {
        "all": {"active+clean": 2, "peering": 1},
        "by_pool": {"1": {"active+clean": 2}, "12": {"peering": 1}},
        "by_osd": {
            "0": {"active+clean": 1},
            "1": {"active+clean": 2, "peering": 1},
            "2": {"active+clean": 1},
        },
    }
    assert digest(json.loads(json.dumps(summary))) == digest(summary)


def test_versions_come_out_of_a_status_of_any_release() -> None:
    new = {
        "osdmap": {"epoch": 29},
        "monmap": {"epoch": 2},
        "fsmap": {"epoch": 3},
        "election_epoch": 8,
    }
    assert maps.versions_of(new) == {
        "osd_map": 29,
        "mon_map": 2,
        "mds_map": 3,
        "mon_status": 8,
        "quorum_status": 8,
    }
    nautilus = {"osdmap": {"osdmap": {"epoch": 29}}, "mdsmap": {"epoch": 3}}
    assert maps.versions_of(nautilus) == {"osd_map": 29, "mds_map": 3}


@pytest.mark.parametrize("separators", [(",", ":"), (", ", ": ")])
def test_the_summary_is_the_same_however_the_rows_are_written(separators) -> None:
    rows = [
        {"pgid": "1.a", "state": "active", "up": [5], "acting": [0, 2**31 - 1, 1]},
        {"pgid": "2.0", "state": "active", "up": [], "acting": [1]},
        {"pgid": "2.1", "state": "unknown", "up": [], "acting": []},
    ]
    dump = json.dumps({"pg_stats": rows}, separators=separators).encode()
    assert json.loads(maps.pg_summary(SimpleNamespace(bytes=lambda *_, **__: dump)).raw) == {
        "all": {"active": 2, "unknown": 1},
        "by_pool": {"1": {"active": 1}, "2": {"active": 1, "unknown": 1}},
        "by_osd": {"0": {"active": 1}, "1": {"active": 2}},
    }
