"""Our answers are graphite-web's own: same store, same queries."""

from __future__ import annotations

import json
import pickle
from pathlib import Path
from typing import Any
from urllib.parse import urlencode

import pytest
from django.test import Client

from calamari_web.graphite.wire import EngineSettings
from tests.fixtures.web.graphite_world import (
    COARSE,
    GAPS,
    HOST,
    NOW,
    OSDS,
    SYSTEM,
    USER,
    _engines,
    graphite,
    whisper_store,
)

from .graphite_peer import peer_answers

pytestmark = [pytest.mark.thorough, pytest.mark.usefixtures("web_in_process")]

__all__ = ["_engines", "graphite", "whisper_store"]

TARGETS = (
    *(USER, GAPS, COARSE, "servers.*.cpu.total.*", "servers.node1_demo.*.{user,01}", "no.such.one"),
    *(f"{OSDS}.*.osd.op_r", f"{OSDS}.[0-4].osd.op_?", f"sumSeries({OSDS}.*.osd.op_r)"),
    *(f"scale({USER},1024)", f"derivative({USER})", f"perSecond({USER})", f"integral({GAPS})"),
    *(f"movingAverage({USER},10)", f"movingAverage({GAPS},'5min')", f"summarize({GAPS},'10min')"),
    *(f"averageSeries({USER},{GAPS})", f"alias({USER},'µ')", f"timeShift({USER},'1h')"),
    *(f"consolidateBy({USER},'max')", f"consolidateBy({GAPS},'min')", f"keepLastValue({GAPS})"),
    *(f"consolidateBy({USER},'sum')", f"consolidateBy({GAPS},'first')", f"absolute({GAPS})"),
    *(f"divideSeries({USER},scale({SYSTEM},0))", f"logarithm(offset({USER},-1))"),
    *(f"groupByNode({OSDS}.*.osd.op_r,4,'sum')", f"highestAverage({OSDS}.*.osd.op_r,3)"),
    *(f"{USER}|scale(2)|alias('piped')", f"template(scale({OSDS}.$n.osd.op_r,2),n='3')"),
    *(
        f"aliasByNode({OSDS}.*.osd.op_r,4)",
        f"removeBelowValue({USER},12)",
        f"nPercentile({USER},9)",
    ),
    *(f"stacked({USER})", f"secondYAxis({GAPS})", f"scale({USER},1e308)", "threshold(7,'x')"),
    *(f"asPercent({USER},{SYSTEM})", f"sortByMaxima({OSDS}.*.osd.op_r)", "randomWalkNot(x)"),
)
WINDOWS = ((NOW - 86400, NOW), (NOW - 3600, NOW), (NOW - 5 * 86400, NOW), (NOW - 7000, NOW - 3000))
DATA = ("json", "csv", "raw", "pickle", "dygraph", "rickshaw")


def query(target: str | tuple[str, ...], window: tuple[int, int] = WINDOWS[0], **more: Any) -> str:
    times = {"from": window[0], "until": window[1], "now": NOW}
    return urlencode({"target": target, **times, **more}, doseq=True)


def same(ours: Any, theirs: tuple[int, str, bytes]) -> bool:
    status, kind, body = theirs
    if status != 200:
        return bool(ours.status_code == 400)
    if kind == "application/json":
        # Only spaces differ.
        return bool(json.loads(ours.content) == json.loads(body.replace(b"1e9999", b"Infinity")))
    if kind == "application/pickle":
        # The same objects; which of them are written once is a matter of chance.
        return bool(pickle.loads(ours.content) == pickle.loads(body))
    return (ours["Content-Type"], ours.content) == (kind, body)


_FUNCTIONS = ("average", "sum", "max", "min", "first", "last", "avg_zero")
_MANY = (*(f"consolidateBy({GAPS},'{name}')" for name in _FUNCTIONS), USER, COARSE)
_THREE = (USER, GAPS, COARSE)
_OPTIONS: tuple[dict[str, Any], ...] = (
    {},
    {"width": 900, "height": 400, "title": "CPU", "areaMode": "stacked"},
    {"lineMode": "staircase", "yMin": 0, "bgcolor": "white", "hideLegend": "true"},
    {"areaMode": "all", "areaAlpha": "0.3", "logBase": 10, "drawNullAsZero": "true"},
)
QUERIES: dict[str, list[str]] = {
    "every expression has the same values": [
        *(query(target, format="json") for target in TARGETS),
        query(_THREE, format="json"),
    ],
    "every window has the same values": [
        *(query(f"{HOST}.loadavg.*", window, format="json") for window in WINDOWS),
        *(query((USER, COARSE), window, format="raw") for window in WINDOWS),
    ],
    "points are drawn together in the same way": [
        query(_MANY, window, format="json", maxDataPoints=most, **more)
        for window in WINDOWS
        for most in (1, 7, 100, 1000)
        for more in ({}, {"xFilesFactor": "0.9"})
    ],
    "nulls are left out in the same way": [
        query(target, format="json", noNullPoints=1)
        for target in (*_THREE, f"{HOST}.*.*", f"removeAboveValue({USER},-1)")
    ],
    "every format is the same": [query((USER, SYSTEM), WINDOWS[1], format=f) for f in DATA],
    "pictures are the same": [
        *(query(_THREE, window, **more) for window in WINDOWS for more in _OPTIONS),
        query(_THREE, format="svg"),
        query(f"stacked({HOST}.*.*)", format="png"),
        query((USER, f"secondYAxis({GAPS})"), width=600),
        query((USER, SYSTEM), graphType="pie"),
        query(("a:1", "b:2"), graphType="pie"),
        query("no.such.one"),
    ],
}


@pytest.fixture(scope="session")
def theirs(
    whisper_store: Path, tmp_path_factory: pytest.TempPathFactory
) -> dict[str, tuple[int, str, bytes]]:
    queries = [each for group in QUERIES.values() for each in group]
    answers = peer_answers(whisper_store, queries, tmp_path_factory.mktemp("peer"))
    return dict(zip(queries, answers, strict=True))


@pytest.mark.parametrize("what", QUERIES)
@pytest.mark.slow
@pytest.mark.rotating
def test_our_answers_are_graphite_web_s(
    reader: Client, graphite: EngineSettings, theirs: dict[str, tuple[int, str, bytes]], what: str
) -> None:
    other = [
        (each, theirs[each][:2])
        for each in QUERIES[what]
        if not same(reader.get(f"/graphite/render?{each}"), theirs[each])
    ]
    assert not other
