"""The catalogue's graphs: Graphite understands each target, and each series is one that we publish."""

from __future__ import annotations

import json
import re
from pathlib import Path
from typing import Any

import pyparsing
import pytest

from calamari_agent.protocol import rbd_load
from calamari_agent.protocol.rbd_spec import Spec
from calamari_diamond import cluster, images, perf
from calamari_diamond.totals import Totals
from calamari_rest.metrics.catalogue import GRAPH, GRAPHS
from calamari_rest.metrics.graphs.graph import Graph
from calamari_rest.metrics.prometheus import OF_CALLS, OF_CLUSTER, OF_POOL, OF_SERVICE, SERVICE
from cthulhu.metrics.measures import MEASURES, TOP_LISTS, Scope

pytestmark = pytest.mark.filterwarnings("ignore::DeprecationWarning")

RECORDED = Path(__file__).resolve().parents[1] / "fixtures" / "recorded"
OBJECT = {"fsid": "FSID", "pool": "7", "osd": "3", "host": "node1_demo", "mon": "a", "mds": "b"}
OBJECT["rbd_image"] = "rbd__vm"
HOST = r"servers\.node1_demo\."
OF_HOST = (
    r"cpu\.(total|cpu(\d|\*))\.(user|system|idle|iowait)",
    r"loadavg\.(01|05|15)",
    r"memory\.(Active|Buffers|Cached|MemFree|MemAvailable|MemTotal)",
    r"iostat\.\*\.(iops|(read|write)_byte_per_second|(read|write)_await|util_percentage)",
    r"diskspace\.\*\.(byte|inodes)_(used|free)",
    r"network\.\*\.(rx|tx)_(byte|packets|errors|drop)",
    r"diamond\.(spool_points|points_dropped)",
)
OF_SERVER = (
    r"calamari\.cthulhu\.(rss_bytes|rpc\.(requests|seconds)|streams|journal\.queue|events\.count)",
    r"calamari\.cthulhu\.rpc\.osd\.(count|mean_ms|max_ms)",
    r"calamari\.cthulhu\.(hub\.longest_(stall|computing)_ms|gateway\.(connected|queue))",
    r"calamari\.cthulhu\.requests\.(new|submitted|running|complete|failed)",
    r"calamari\.cthulhu\.carbon\.dropped",
    r"calamari\.cthulhu\.cluster\.FSID\.age_seconds",
    r"carbon\.agents\.\*\.(metricsReceived|committedPoints)",
)
OF_DAEMONS = (
    r"ceph\.cluster\.FSID\.(osd\.3|mon\.a|mds\.b)\.daemon\.(up|uptime)",
    # Of monitors and metadata servers nothing is recorded; test_metrics_api_on_ceph.py has them.
    r"ceph\.cluster\.FSID\.mon\.a\.(mon\.num_sessions|paxos\.\w+_latency\.last_interval_avg)",
    r"ceph\.cluster\.FSID\.mds\.b\.mds\.(request|inodes|caps|reply_latency\.last_interval_avg)",
)


def published() -> set[str]:
    """What the collector of the cluster makes of replies like those of Ceph 16.2."""
    stats = dict.fromkeys(
        ("total_bytes", "total_used_bytes", "total_avail_bytes", "total_used_raw_bytes"), 1
    )
    pool = dict.fromkeys(("bytes_used", "stored", "max_avail", "objects", "percent_used"), 1)
    df = {
        "stats": {**stats, "total_used_raw_ratio": 0.5},
        "pools": [{"id": 7, "stats": pool}],
    }
    status: dict[str, Any] = {
        "health": {"status": "HEALTH_OK"},
        "monmap": {"num_mons": 1},
        "quorum": [0],
        "osdmap": {"num_osds": 1, "num_up_osds": 1, "num_in_osds": 1},
        "pgmap": {"num_pgs": 1, "pgs_by_state": []},
    }
    words = ("degraded", "misplaced", "unfound")
    sums = dict.fromkeys((*cluster.RATES, *(f"num_objects_{word}" for word in words)), 1)
    groups = cluster.PlacementGroups(Totals(0.1))
    points = [*cluster.status_points(status), *cluster.df_points(df), *groups.state_points(status)]
    for at in (1.0, 2.0):
        points += groups.pool_points([{"poolid": 7, "stat_sum": sums}], at)
    return {f"ceph.cluster.FSID.{name}" for name, _ in points}


def of_osd() -> set[str]:
    """Of an OSD with BlueStore, as `perf schema` was recorded."""
    recorded = json.loads((RECORDED / "osd_16.2.15.json").read_text())
    schema = recorded["perf schema"]
    found = {
        f"ceph.cluster.FSID.osd.3.{section}.{counter}"
        for section, counters in schema.items()
        for counter in counters
    }
    return found | {f"{name}.last_interval_avg" for name in found}


def of_images() -> set[str]:
    load = {Spec("rbd", "", "vm"): dict.fromkeys(rbd_load.RATES, 1.0)}
    found = {f"ceph.rbd.FSID.{name}" for name, _ in images.top_points(load)}
    return found | {name.replace("rbd__vm", "*") for name in found}


PUBLISHED = published() | of_images()
OSD = of_osd()
PATTERNS = [re.compile(f"{HOST}{each}") for each in OF_HOST]
PATTERNS += [re.compile(each) for each in (*OF_SERVER, *OF_DAEMONS)]


def is_published(series: str) -> bool:
    return (
        series in PUBLISHED
        or series in OSD
        or any(pattern.fullmatch(series) for pattern in PATTERNS)
    )


@pytest.fixture(scope="session")
def grammar() -> Any:
    """graphite-web's own, which asks Django's settings for a thing or two."""
    from django.conf import settings

    settings.UTF8_METRICS = False
    from graphite.render import grammar_unsafe

    return grammar_unsafe.grammar


def names_in(parsed: Any) -> list[str]:
    """Every series that an expression reads."""
    if parsed.expression:
        return names_in(parsed.expression)
    if parsed.call:
        return [name for each in parsed.call.args for name in names_in(each)]
    return [parsed.pathExpression] if parsed.pathExpression else []


@pytest.mark.parametrize("graph", GRAPHS, ids=lambda graph: graph.id)
def test_graphite_understands_every_target_and_we_publish_what_it_reads(
    graph: Graph, grammar: Any
) -> None:
    for target in graph.targets:
        expression = target.expression.format(**OBJECT)
        parsed = grammar.parse_string(expression, parse_all=True)
        series = names_in(parsed)
        assert series
        for name in series:
            assert is_published(name), name
        assert ("{}" in target.legend) == any("*" in name for name in series)


def test_a_target_that_is_no_expression_would_be_noticed(grammar: Any) -> None:
    with pytest.raises(pyparsing.ParseException):
        grammar.parse_string("scale(a.b,1024", parse_all=True)
    assert not is_published("ceph.cluster.FSID.df.total_avial_bytes")


def test_a_graph_takes_the_names_of_its_scope_and_no_others() -> None:
    for graph in GRAPHS:
        named = {
            name for target in graph.targets for name in re.findall(r"\{(\w+)\}", target.expression)
        }
        allowed = {"fsid"} | ({str(graph.scope)} if graph.scope.has_objects else set())
        assert named <= allowed, graph.id
        if graph.scope.has_objects:
            assert str(graph.scope) in named, graph.id


def test_ids_are_unique_and_none_is_a_word_of_the_url() -> None:
    assert len(GRAPH) == len(GRAPHS)
    assert not GRAPH.keys() & {"latest", "top", "forecast", "board"}
    assert {graph.scope for graph in GRAPHS} == set(Scope)


def test_measures_read_series_that_we_publish() -> None:
    objects = {Scope.CLUSTER: "FSID", Scope.POOL: "7", Scope.OSD: "3", Scope.HOST: "node1_demo"}
    for measure in MEASURES:
        for template in measure.series:
            name = template.format(fsid="FSID", object=objects[measure.scope])
            assert is_published(name), name
    assert {each.measure for each in TOP_LISTS} <= set(MEASURES)


def test_prometheus_shows_series_that_we_publish() -> None:
    names = [f"ceph.cluster.FSID.{name}" for name in OF_CLUSTER]
    names += [f"ceph.cluster.FSID.pool.7.{name}" for name in OF_POOL]
    names += [f"{SERVICE}.{name}" for name in OF_SERVICE]
    names += [f"{SERVICE}.rpc.osd.{name}" for name in OF_CALLS]
    assert [name for name in names if not is_published(name)] == []


def test_the_collector_leaves_none_of_the_daemons_counters_out() -> None:
    """Whatever level of detail is set on a host."""
    prefixes = {"osd.3": "osd", "mds.b": "mds"}
    for graph in GRAPHS:
        for target in graph.targets:
            for name in re.findall(r"ceph\.cluster\.[\w.{}]+", target.expression):
                parts = name.format(**OBJECT).split(".")
                daemon = ".".join(parts[3:5])
                if daemon in prefixes and parts[5] != "daemon":
                    assert (parts[5], parts[6]) in perf.ALWAYS, name
