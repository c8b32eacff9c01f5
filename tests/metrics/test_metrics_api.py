"""What the API of metrics answers, out of whisper files with known values."""

from __future__ import annotations

import shutil
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from django.test import Client

from calamari_rest.metrics.computed import computed
from calamari_rest.metrics.objects import Objects
from calamari_web.graphite.pool import pool
from calamari_web.graphite.wire import EngineSettings
from cthulhu.metrics.readings import read_points
from tests.fixtures.web.fake_cthulhu import FSID, FakeCthulhu
from tests.fixtures.web.in_process import CLUSTER
from tests.fixtures.web.metrics_world import HOST, STEP, C, H, now, script, write

pytestmark = [pytest.mark.thorough, pytest.mark.usefixtures("web_in_process")]

METRICS = f"{CLUSTER}/metrics"


@pytest.fixture(scope="module")
def _store(tmp_path_factory: pytest.TempPathFactory) -> Iterator[EngineSettings]:
    root = tmp_path_factory.mktemp("metrics") / "whisper"
    root.mkdir()
    yield EngineSettings(whisper_path=str(root), processes=1)
    pool().close()


@pytest.fixture
def store(settings: Any, cthulhu: FakeCthulhu, _store: EngineSettings) -> Path:
    """Where the whisper files are; cthulhu knows the objects of `metrics_world`."""
    settings.CALAMARI_GRAPHITE = _store
    settings.CALAMARI_WHISPER_PATH = Path(_store.whisper_path)
    settings.CALAMARI_METRICS_INTERVAL = STEP
    computed.clear()
    Objects.forget()
    script(cthulhu)
    root = Path(_store.whisper_path)
    for left in root.iterdir():
        shutil.rmtree(left)
    return root


def get(client: Client, path: str, status: int = 200) -> Any:
    reply = client.get(path)
    assert reply.status_code == status, reply.content
    return reply.json()


def test_the_catalogue_names_the_graphs_and_the_objects_of_this_cluster(
    reader: Client, store: Path
) -> None:
    found = get(reader, METRICS)
    assert found["interval"] == STEP
    assert found["objects"] == {
        "pool": [{"id": 1, "name": "rbd"}, {"id": 2, "name": 'odd"\\name'}],
        "osd": [0, 1, 2],
        "host": [HOST],
        "mon": ["a"],
        "mds": ["x", "y"],
    }
    graphs = {graph["id"]: graph for graph in found["graphs"]}
    assert graphs["osd_ops"]["unit"] == "ops/s"
    targets = [target["target"] for target in graphs["osd_ops"]["targets"]]
    assert targets == [f"{C}.osd.{{osd}}.osd.op_r", f"{C}.osd.{{osd}}.osd.op_w"]
    assert {measure["scope"] for measure in found["measures"]} == {"cluster", "pool", "osd", "host"}


def test_a_graph_has_a_series_for_each_target_with_its_values(reader: Client, store: Path) -> None:
    at = now()
    write(store, f"{C}.pool.1.num_read", [1, 2, 3], until=at)
    write(store, f"{C}.pool.1.num_write", [10, 20, 30], until=at)
    data = get(reader, f"{METRICS}/pool_ops?object=1&from=-10min")
    assert (data["unit"], data["kind"], data["state"]) == ("ops/s", "line", "ok")
    assert [line["legend"] for line in data["series"]] == ["read", "write"]
    values = [[v for v in line["values"] if v is not None] for line in data["series"]]
    assert values == [[1, 2, 3], [10, 20, 30]]
    first = data["series"][0]
    assert (first["step"], first["newest"]) == (STEP, at)
    assert 0 <= data["age"] < 3 * STEP


def test_what_a_wildcard_matches_is_named_in_the_legends(reader: Client, store: Path) -> None:
    for disk in ("sda", "nvme0n1"):
        write(store, f"{H}.iostat.{disk}.read_byte_per_second", [5])
        write(store, f"{H}.iostat.{disk}.write_byte_per_second", [6])
    for path in (
        f"{METRICS}/host_disk_bytes?object={HOST}&",
        f"/api/v2/server/{HOST}/metrics/host_disk_bytes?",
    ):
        data = get(reader, f"{path}from=-10min")
        legends = [line["legend"] for line in data["series"]]
        assert legends == ["nvme0n1 read", "sda read", "nvme0n1 write", "sda write"]


def test_no_data_yet_is_said_and_is_no_error(reader: Client, store: Path) -> None:
    data = get(reader, f"{METRICS}/osd_space?object=2")
    assert (data["state"], data["age"], data["series"]) == ("no_data", None, [])
    assert data["message"] == "No data in this range."
    assert "BlueStore" in get(reader, f"{METRICS}/osd_commit?object=2")["message"]


def test_data_that_stopped_coming_are_late(reader: Client, store: Path) -> None:
    write(store, f"{C}.health.status", [0, 0, 1], until=now() - 3600)
    data = get(reader, f"{METRICS}/cluster_health")
    assert data["state"] == "late"
    assert data["age"] == pytest.approx(3600, abs=2 * STEP)
    # Looking at the past, nothing is missing.
    until = now() - 3600
    assert (
        get(reader, f"{METRICS}/cluster_health?from={until - 600}&until={until}")["state"] == "ok"
    )


def test_a_store_that_cannot_be_read_is_503_and_says_so(
    reader: Client, store: Path, settings: Any
) -> None:
    settings.CALAMARI_WHISPER_PATH = store / "nowhere"
    for path in ("cluster_health", "latest", "top/fullest_osds", "forecast"):
        problem = get(reader, f"{METRICS}/{path}", 503)
        assert problem["code"] == "metrics_unavailable"
        assert "nowhere" in problem["detail"]


@pytest.mark.parametrize(
    ("query", "field"),
    [
        ("from=yesterday", "from"),
        ("until=-1fortnight", "until"),
        ("from=-1h&until=-2h", "from"),
        ("from=now&until=now", "from"),
        ("from=-99y", "from"),
        ("from=99999999999", "from"),
        ("from=0", "from"),
        ("until=9999-12-31T23:59:59Z", "until"),
        ("from=%00", "from"),
        ("max_points=0", "max_points"),
        ("max_points=x", "max_points"),
        ("object=1", "object"),
    ],
)
def test_a_range_that_makes_no_sense_is_400_and_names_the_parameter(
    reader: Client, store: Path, query: str, field: str
) -> None:
    problem = get(reader, f"{METRICS}/cluster_health?{query}", 400)
    assert (problem["code"], problem["field"]) == ("invalid", field)


@pytest.mark.parametrize(
    "begin", ["-1h", "-3600s", "2026-11-21T10:00:00Z", "2026-11-21T10:00:00 02:00", "1790000000"]
)
def test_times_are_taken_in_every_form(reader: Client, store: Path, begin: str) -> None:
    until = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + 86400))
    data = get(reader, f"{METRICS}/cluster_health?from={begin}&until={until}")
    assert data["from"] < data["until"]


def test_a_graph_of_an_object_needs_to_know_which(reader: Client, store: Path) -> None:
    assert get(reader, f"{METRICS}/osd_ops", 400)["field"] == "object"
    assert get(reader, f"{METRICS}/osd_ops?object=", 400)["field"] == "object"


def test_what_there_is_not_is_404(reader: Client, store: Path) -> None:
    paths = ["nosuch", "top/nosuch", "mds_daemon?object=z"]
    paths += [f"{graph}?object=999" for graph in ("osd_ops", "pool_ops", "host_load", "mon_daemon")]
    for path in paths:
        assert get(reader, f"{METRICS}/{path}", 404)["code"] == "not_found"
    for path in ("nobody/metrics", "nobody/metrics/host_load", f"{HOST}/metrics/osd_ops"):
        assert get(reader, f"/api/v2/server/{path}", 404)["code"] == "not_found"


def test_the_latest_values_of_all_osds_come_in_one_list_a_measure(
    reader: Client, store: Path
) -> None:
    at = now()
    for osd, used in ((0, 10.0), (1, 55.0)):
        write(store, f"{C}.osd.{osd}.osd.stat_bytes_used", [used - 1, used], until=at)
        write(store, f"{C}.osd.{osd}.osd.stat_bytes", [100, 100], until=at)
    write(store, f"{C}.osd.1.osd.op_latency.last_interval_avg", [0.5, 0.0123456789])
    found = get(reader, f"{METRICS}/latest?scope=osd&measures=fill,latency")
    assert (found["ids"], found["window"]) == (["0", "1", "2"], 0)
    assert found["measures"]["fill"]["values"] == [0.1, 0.55, None]
    assert found["measures"]["latency"]["values"] == [None, 0.0123457, None]
    assert found["measures"]["fill"]["state"] == "ok"
    assert found["measures"]["fill"]["newest"] == at
    over = get(reader, f"{METRICS}/latest?scope=osd&measures=latency&window=100")
    assert over["window"] == 300
    assert over["measures"]["latency"]["values"][1] == pytest.approx(0.256173)


def test_the_busiest_interface_of_a_host_counts_since_a_bond_has_the_traffic_of_its_parts(
    reader: Client, store: Path
) -> None:
    for interface, received in (("eth0", 30), ("eth1", 40), ("bond0", 70)):
        write(store, f"{H}.network.{interface}.rx_byte", [received, received])
    found = get(reader, f"{METRICS}/latest?scope=host&measures=received,sent")
    assert found["ids"] == [HOST]
    assert found["measures"]["received"]["values"] == [70]
    assert found["measures"]["sent"]["values"] == [None]


def test_the_latest_values_of_the_cluster_come_without_being_asked_for_by_name(
    reader: Client, store: Path
) -> None:
    write(store, f"{C}.df.total_bytes", [200])
    write(store, f"{C}.df.total_used_raw_bytes", [50])
    found = get(reader, f"{METRICS}/latest")
    assert found["ids"] == [FSID]
    assert found["measures"]["fill"]["values"] == [0.25]
    assert found["measures"]["unfound"] == {
        "unit": "objects",
        "title": "Unfound objects",
        "state": "no_data",
        "newest": None,
        "age": None,
        "needs_agent": False,
        "needs_cap": None,
        "values": [None],
    }


@pytest.mark.parametrize(
    ("query", "field"),
    [
        ("latest?scope=planet", "scope"),
        ("latest?scope=osd&measures=fill,beauty", "measures"),
        ("latest?window=-1", "window"),
        ("latest?window=999999", "window"),
        ("top/fullest_osds?limit=0", "limit"),
        ("top/fullest_osds?limit=1001", "limit"),
    ],
)
def test_what_cannot_be_shown_is_400(reader: Client, store: Path, query: str, field: str) -> None:
    assert get(reader, f"{METRICS}/{query}", 400)["field"] == field


def test_a_top_list_has_the_highest_first_and_forgets_what_was_removed(
    reader: Client, store: Path, cthulhu: FakeCthulhu
) -> None:
    for osd, latency in ((0, 0.01), (1, 0.5), (2, 0.02), (7, 9.0)):
        write(store, f"{C}.osd.{osd}.osd.op_latency.last_interval_avg", [latency] * 3)
    found = get(reader, f"{METRICS}/top/slowest_osds?limit=2")
    assert (found["count"], found["total"], found["unit"]) == (3, 3, "seconds")
    assert found["results"] == [
        {"id": "1", "name": "osd.1", "server": HOST, "value": 0.5},
        {"id": "2", "name": "osd.2", "server": HOST, "value": 0.02},
    ]
    script(cthulhu, osds=1)
    rows = get(reader, f"{METRICS}/top/slowest_osds")["results"]
    assert [row["id"] for row in rows] == ["0"]


def test_every_top_list_can_be_asked_for(reader: Client, store: Path) -> None:
    write(store, f"{C}.pool.1.num_write", [4])
    write(store, f"{H}.cpu.total.idle", [80])
    lists = {row["id"]: row for row in get(reader, f"{METRICS}/top")}
    for name in lists:
        assert get(reader, f"{METRICS}/top/{name}")["list"] == name
    pools = get(reader, f"{METRICS}/top/busiest_pools")["results"]
    assert pools == [{"id": "1", "name": "rbd", "server": None, "value": 4}]
    hosts = get(reader, f"{METRICS}/top/busiest_hosts")["results"]
    assert hosts == [{"id": HOST, "name": HOST, "server": None, "value": 20}]


def test_a_forecast_is_the_day_on_which_the_straight_line_meets_nearfull(
    reader: Client, store: Path
) -> None:
    minutes = 180
    # 1000 bytes each minute, 500,000 now, of 1,000,000; nearfull at 800,000: 300 minutes.
    used = [500_000 - 1000 * (minutes - i) for i in range(minutes + 1)]
    write(store, f"{C}.df.total_used_raw_bytes", used)
    write(store, f"{C}.df.total_bytes", [1_000_000])
    write(store, f"{C}.osd.0.osd.stat_bytes_used", [75])
    write(store, f"{C}.osd.0.osd.stat_bytes", [100])
    computed.clear()
    found = get(reader, f"{METRICS}/forecast")
    assert found["state"] == "ok"
    assert found["bytes_per_day"] == pytest.approx(1000 * 1440, rel=0.01)
    assert found["days_to_nearfull"] == pytest.approx(300 / 1440, abs=0.06)
    assert found["days_to_full"] == pytest.approx(450 / 1440, abs=0.06)
    assert found["fit"] > 0.99
    # osd.0 is half as full again as the average: nearfull when that is at 533,333.
    assert found["fullest_osd"] == {"id": 0, "fill": 0.75}
    assert found["days_to_first_nearfull_osd"] == pytest.approx(33 / 1440, abs=0.06)


def test_a_quarter_of_an_hour_that_is_not_over_does_not_bend_the_line(
    reader: Client, store: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """The coarse archive has the mean of its beginning as if it were one of all of it."""
    moment = time.time() // 3600 * 3600 + 37 * 60 + 20
    monkeypatch.setattr(time, "time", lambda: moment)
    used = [320_000 + 1000 * minute for minute in range(181)]
    write(store, f"{C}.df.total_used_raw_bytes", used)
    write(store, f"{C}.df.total_bytes", [1_000_000])
    computed.clear()
    found = get(reader, f"{METRICS}/forecast")
    assert found["bytes_per_day"] == pytest.approx(1000 * 1440, rel=0.001)


def test_points_of_a_broken_file_are_none(tmp_path: Path) -> None:
    (tmp_path / "a.wsp").write_bytes(b"broken")
    assert read_points(tmp_path, "a", 600, int(time.time())) == []


def test_events_are_found_by_their_time(reader: Client, cthulhu: FakeCthulhu) -> None:
    since, until = "2026-11-21T10:00:00Z", "2026-11-21T12:00:00Z"
    cthulhu.script("GET", "/v1/event", {"count": 0, "results": []})
    get(reader, f"/api/v2/event?since={since}&until={until}")
    asked = dict(cthulhu.calls[-1].query)
    assert asked["since"].startswith("2026-11-21 10:00")
    assert asked["until"].startswith("2026-11-21 12:00")
    assert get(reader, "/api/v2/event?since=yesterday", 400)["field"] == "since"


def test_several_graphs_lists_and_the_forecast_come_in_one_answer(
    reader: Client, store: Path
) -> None:
    at = now()
    write(store, f"{C}.health.status", [0, 1], until=at)
    write(store, f"{C}.osd.2.osd.op_r", [7], until=at)
    write(store, f"{C}.osd.2.osd.stat_bytes_used", [30])
    write(store, f"{C}.osd.2.osd.stat_bytes", [100])
    found = get(
        reader,
        f"{METRICS}/batch?graphs=cluster_health,osd_ops:2,cluster_health&from=-10min"
        "&lists=fullest_osds&limit=1&forecast=true",
    )
    health, ops = found["graphs"]
    assert health["data"] == get(reader, f"{METRICS}/cluster_health?from=-10min") | {
        "from": health["data"]["from"],
        "until": health["data"]["until"],
        "age": health["data"]["age"],
        "series": health["data"]["series"],
    }
    assert (ops["graph"], ops["object"], ops["problem"]) == ("osd_ops", "2", None)
    assert 7 in ops["data"]["series"][0]["values"]
    assert [row["name"] for row in found["lists"][0]["data"]["results"]] == ["osd.2"]
    assert found["forecast"]["data"]["state"] == "no_data"
    assert get(reader, f"{METRICS}/batch")["forecast"] is None


def test_each_part_of_a_batch_fails_alone(reader: Client, store: Path, settings: Any) -> None:
    write(store, f"{C}.health.status", [0, 1])
    asked = f"{METRICS}/batch?lists=nosuch,fullest_osds&graphs="
    asked += "nosuch,osd_ops:999,osd_ops,cluster_health:1,cluster_health"
    found = get(reader, asked)
    problems = [part["problem"] for part in found["graphs"]]
    assert [problem and problem["status"] for problem in problems] == [404, 404, 400, 400, None]
    assert problems[2]["field"] == "object"
    assert found["graphs"][4]["data"]["state"] == "ok"
    assert [part["problem"] and part["problem"]["status"] for part in found["lists"]] == [404, None]
    settings.CALAMARI_WHISPER_PATH = store / "nowhere"
    gone = get(reader, f"{METRICS}/batch?graphs=cluster_health&lists=fullest_osds&forecast=true")
    parts = [*gone["graphs"], *gone["lists"], gone["forecast"]]
    assert {part["problem"]["code"] for part in parts} == {"metrics_unavailable"}


@pytest.mark.parametrize(
    ("query", "field"),
    [
        ("graphs=a,,b", "graphs"),
        ("lists=,", "lists"),
        ("forecast=perhaps", "forecast"),
        ("graphs=" + ",".join(f"osd_ops:{n}" for n in range(61)), "graphs"),
        ("graphs=cluster_health&from=yesterday", "from"),
        ("limit=0", "limit"),
    ],
)
def test_a_batch_that_makes_no_sense_is_400_and_names_the_parameter(
    reader: Client, store: Path, query: str, field: str
) -> None:
    problem = get(reader, f"{METRICS}/batch?{query}", 400)
    assert (problem["code"], problem["field"]) == ("invalid", field)
