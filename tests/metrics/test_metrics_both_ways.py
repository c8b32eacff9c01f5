"""Our own graphs are read straight from the store; they are the ones that graphite-web would draw."""

from __future__ import annotations

import random
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import msgspec
import pytest
import whisper

from calamari_rest.metrics import direct, source
from calamari_rest.metrics.catalogue import GRAPHS
from calamari_rest.metrics.graph_data import filled, graph_data
from calamari_rest.metrics.graphs.graph import Graph
from calamari_rest.metrics.times import TimeRange
from calamari_web.graphite.pool import pool
from calamari_web.graphite.wire import EngineSettings
from cthulhu.metrics.carbon_cache import merged
from cthulhu.metrics.whisper_fetch import Fetched

pytestmark = [pytest.mark.thorough, pytest.mark.usefixtures("web_in_process")]

STEP = 60
UNTIL = int(time.time()) - 600
"""Some minutes ago: both ways look at the same points, though one after the other."""
OBJECT = {
    "fsid": "1a2b-f00d",
    "pool": "7",
    "osd": "3",
    "host": "node1_demo",
    "mon": "a",
    "mds": "b",
    "rbd_image": "rbd__vm",
}
RANGES = {
    "an hour": (3600, 1000),
    "a day, thinned": (86400 - 1200, 300),
    "a week, of a coarser archive": (6 * 86400, 1000),
    "one value": (3600, 1),
    "less than a step": (7, 1000),
}


def write(path: Path, chance: random.Random) -> None:
    """Two days of points, with gaps, and zeros to divide by."""
    path.parent.mkdir(parents=True, exist_ok=True)
    whisper.create(str(path), [(STEP, 1440), (900, 672)])
    stamps = range(UNTIL - 2 * 86400, UNTIL + 600, STEP)
    points = [(at, chance.choice([0.0, 1.5, chance.random()])) for at in stamps]
    whisper.update_many(str(path), chance.sample(points, len(points) * 9 // 10))


@pytest.fixture(scope="module")
def engines(tmp_path_factory: pytest.TempPathFactory) -> Iterator[EngineSettings]:
    root = tmp_path_factory.mktemp("both") / "whisper"
    chance = random.Random(7)
    names: set[str] = set()
    for graph in GRAPHS:
        for target in graph.targets:
            names |= set(direct._SERIES.findall(filled(target.expression, OBJECT)))
    # One that nobody has written, and one that something is divided by.
    names -= {name for name in names if name.endswith((".pg.total", ".osd.stat_bytes"))}
    for name in sorted(names):
        for each in {name.replace("*", "1"), name.replace("*", "b")}:
            write(root.joinpath(*each.split(".")).with_suffix(".wsp"), chance)
    yield EngineSettings(whisper_path=str(root), processes=1)
    pool().close()


@pytest.fixture
def store(settings: Any, engines: EngineSettings) -> None:
    settings.CALAMARI_GRAPHITE = engines
    settings.CALAMARI_WHISPER_PATH = Path(engines.whisper_path)
    settings.CALAMARI_METRICS_INTERVAL = STEP


def answer(graph: Graph, span: int, most: int) -> bytes:
    data = graph_data(graph, OBJECT, None, TimeRange(UNTIL - span, UNTIL, most, UNTIL))
    return msgspec.json.encode(data)


@pytest.mark.parametrize("name", RANGES)
def test_each_graph_is_the_same_byte_for_byte(
    store: None, monkeypatch: pytest.MonkeyPatch, name: str
) -> None:
    span, most = RANGES[name]
    ours = {graph.id: answer(graph, span, most) for graph in GRAPHS}
    assert sum(b'"state":"ok"' in each for each in ours.values()) > len(GRAPHS) / 2
    monkeypatch.setattr(direct, "lines", lambda *_: None)
    other = [graph.id for graph in GRAPHS if answer(graph, span, most) != ours[graph.id]]
    assert not other


def test_no_graph_needs_graphite_web(store: None, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delattr(source, "through_graphite")
    for graph in GRAPHS:
        answer(graph, 86400, 1000)


def test_very_many_points_are_left_to_graphite_web(
    store: None, monkeypatch: pytest.MonkeyPatch
) -> None:
    graph = GRAPHS[0]
    ours = answer(graph, 3600, 1000)
    monkeypatch.setattr(direct, "MAX_POINTS", 100)
    asked: list[Any] = []
    real = source.through_graphite
    monkeypatch.setattr(source, "through_graphite", lambda *a: asked.append(a) or real(*a))
    assert answer(graph, 3600, 1000) == ours
    assert asked


def test_a_day_is_of_the_finest_archive_also_when_it_is_read_a_moment_later(store: None) -> None:
    now = int(time.time())
    data = graph_data(GRAPHS[0], OBJECT, None, TimeRange(now - 5 - 86400, now - 4, 10_000, now))
    assert {line["step"] for line in data["series"]} == {STEP}


def test_what_carbon_holds_in_memory_is_added() -> None:
    """The newest of an interval counts; of several intervals what the series is made coarser by."""
    fresh = [(970, 1.0), (975, 2.0), (990, 4.0), (1100, 9.0), (2000, 5.0), (10, 5.0)]
    fine = Fetched(960, 1000, 10, [7.0, None, None, 3.0], "average", 10)
    assert merged(fine, fresh) == [7.0, 2.0, None, 4.0]
    coarse = Fetched(960, 1140, 60, [None, 7.0, 8.0], "average", 10)
    assert merged(coarse, fresh) == [3.0, 7.0, 9.0]


def test_carbons_own_points_are_added_although_their_times_are_fractions() -> None:
    fetched = Fetched(100, 120, 10, [None, None], "average", 10)
    assert merged(fetched, [(112.75, 4.0)]) == [None, 4.0]
