"""Counters become rates by elapsed time, averages those of the interval; a restart gives a gap."""

from __future__ import annotations

import json
import re
from pathlib import Path
from typing import Any

import pytest

from calamari_diamond import perf
from calamari_diamond.perf import Sample

RECORDED = Path(__file__).parents[1] / "fixtures/recorded"
COMPONENT = re.compile(r"[A-Za-z0-9_-]+")

SCHEMA = {
    "osd": {
        "op_w": {"type": 10, "priority": 5},
        "op_w_latency": {"type": 5, "priority": 5},
        "numpg": {"type": 2, "priority": 5},
        "op_w_latency_histogram": {"type": 0x10 | 10, "priority": 10},
        "rare": {"type": 10, "priority": 0},
    }
}


def dump(op_w: int, count: int, total: float, numpg: int = 7) -> dict[str, dict[str, Any]]:
    latency = {"avgcount": count, "sum": total, "avgtime": 99}
    return {"osd": {"op_w": op_w, "op_w_latency": latency, "numpg": numpg, "rare": 1}}


def points(first: Any, then: Any, seconds: float) -> dict[str, float]:
    plan = perf.plan(SCHEMA)
    before = perf.sample(first, plan, 100.0)
    return dict(perf.points(before, perf.sample(then, plan, 100.0 + seconds), 1.0))


def test_a_counter_is_divided_by_the_time_that_has_passed() -> None:
    assert points(dump(1000, 10, 1.0), dump(1300, 10, 1.0), 61.5)["osd.op_w"] == 300 / 61.5


def test_an_average_is_that_of_the_interval_not_of_the_daemons_life() -> None:
    got = points(dump(0, 1000, 10.0), dump(0, 1010, 10.5), 10)
    assert got["osd.op_w_latency.last_interval_avg"] == pytest.approx(0.05)
    assert got["osd.op_w_latency.ops"] == 1.0


def test_an_interval_in_which_nothing_happened_has_no_average() -> None:
    got = points(dump(0, 1000, 10.0), dump(0, 1000, 10.0), 10)
    assert "osd.op_w_latency.last_interval_avg" not in got
    assert got["osd.op_w_latency.ops"] == 0


def test_a_gauge_stays_as_it_is() -> None:
    assert points(dump(0, 0, 0, 7), dump(0, 0, 0, 9), 10)["osd.numpg"] == 9


def test_what_went_backwards_gives_no_point() -> None:
    got = points(dump(1000, 1000, 10.0), dump(20, 20, 0.2), 10)
    assert got == {"osd.numpg": 7}


def test_the_first_look_gives_gauges_only() -> None:
    now = perf.sample(dump(5, 5, 5), perf.plan(SCHEMA), 100.0)
    assert dict(perf.points(None, now, 1.0)) == {"osd.numpg": 7}


def test_a_moment_is_too_short_for_a_rate() -> None:
    assert points(dump(0, 0, 0), dump(9, 9, 9), 0.5) == {"osd.numpg": 7}


def test_histograms_are_left_out_in_every_detail() -> None:
    for detail in perf.DETAIL:
        plan = perf.plan(SCHEMA, detail)
        chosen = [*plan.gauges, *plan.counters, *plan.averages]
        assert "op_w_latency_histogram" not in [counter for _, counter, _ in chosen]


def test_detail_follows_cephs_own_priorities() -> None:
    assert "rare" not in [counter for _, counter, _ in perf.plan(SCHEMA, "useful").counters]
    assert "rare" in [counter for _, counter, _ in perf.plan(SCHEMA, "all").counters]
    assert "op_w" in [counter for _, counter, _ in perf.plan(SCHEMA, "essential").counters]


def test_names_that_become_the_same_without_their_pointers_are_added_up() -> None:
    schema = {f"objecter-0x5{n}": {"op_r": {"type": 10, "priority": 5}} for n in range(3)}
    plan = perf.plan(schema)
    got = perf.sample({section: {"op_r": 10} for section in schema}, plan, 0.0)
    assert got == Sample(0.0, counters={"objecter.op_r": 30})


@pytest.mark.parametrize("recording", sorted(RECORDED.glob("*.json")), ids=lambda path: path.stem)
def test_every_name_of_a_real_daemon_is_bounded(recording: Path) -> None:
    recorded = json.loads(recording.read_text())
    plan = perf.plan(recorded["perf schema"], "all")
    now = perf.sample(recorded["perf dump"], plan, 10.0)
    names = [name for name, _ in perf.points(perf.sample({}, plan, 0.0), now, 1.0)]
    names += [*now.counters, *now.averages]
    assert names
    for name in names:
        assert all(COMPONENT.fullmatch(part) for part in name.split(".")), name
        assert "0x" not in name


def test_a_real_osd_has_what_the_graphs_want_even_in_the_least_detail() -> None:
    """Recorded from ceph-osd 16.2.15 on BlueStore."""
    recorded = json.loads((RECORDED / "osd_16.2.15.json").read_text())
    plan = perf.plan(recorded["perf schema"], "essential")
    now = perf.sample(recorded["perf dump"], plan, 0.0)
    assert {"osd.op_r", "osd.op_w", "osd.op_rw", "osd.op_in_bytes"} <= now.counters.keys()
    assert {"osd.op_r_latency", "osd.op_w_latency", "bluestore.commit_lat"} <= now.averages.keys()
    assert {"osd.stat_bytes", "osd.stat_bytes_used", "osd.stat_bytes_avail"} <= now.gauges.keys()


def test_a_counter_that_was_renamed_goes_on_in_its_series() -> None:
    schema = {"bluestore": {"txc_commit_lat": {"type": 5, "priority": 0}}}
    plan = perf.plan(schema, "essential")
    dump = {"bluestore": {"txc_commit_lat": {"avgcount": 2, "sum": 0.5}}}
    assert perf.sample(dump, plan, 0.0).averages == {"bluestore.commit_lat": (2, 0.5)}


def test_a_real_gateway_has_its_requests_even_in_the_least_detail() -> None:
    """Recorded from radosgw 16.2.15."""
    recorded = json.loads((RECORDED / "rgw_16.2.15.json").read_text())
    plan = perf.plan(recorded["perf schema"], "essential")
    now = perf.sample(recorded["perf dump"], plan, 0.0)
    assert {"rgw.req", "rgw.get_b", "rgw.put_b"} <= now.counters.keys()


def test_a_gateway_of_ceph_20_has_its_bytes_under_both_names() -> None:
    plan = perf.plan({"rgw_op": {"put_obj_bytes": {"type": 10, "priority": 5}}})
    now = perf.sample({"rgw_op": {"put_obj_bytes": 7}}, plan, 0.0)
    assert now.counters == {"rgw.put_b": 7, "rgw_op.put_obj_bytes": 7}
