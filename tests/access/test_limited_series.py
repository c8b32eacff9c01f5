"""A limited caller's Graphite has only the series of its clusters and their hosts."""

from __future__ import annotations

import json
import pickle
import threading
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, HTTPServer
from typing import Any
from urllib.parse import parse_qs, urlencode, urlsplit

import pytest
from django.test import Client
from msgspec.structs import replace

from calamari_web.graphite.pool import pool
from tests.fixtures.web.graphite_world import NOW
from tests.fixtures.web.limited import OUR_VALUE, THEIR_VALUE, member_of
from tests.fixtures.web.two_clusters import MARK, OURS, THEIRS, TwoClusters, call, get

pytestmark = [pytest.mark.thorough, pytest.mark.usefixtures("web_in_process")]

OWN, OTHER = (f"ceph.cluster.{fsid}.df.total_bytes" for fsid in (OURS, THEIRS))
OWN_HOST = "servers.own-1_sim.cpu.total.user"


def values(client: Client, target: str) -> set[float]:
    query = urlencode({"target": target, "format": "json", "from": NOW - 300, "until": NOW})
    found = get(client, f"/graphite/render?{query}")
    return {value for series in found for value, _ in series["datapoints"]} - {None}


def names(client: Client, pattern: str) -> list[str]:
    return get(client, f"/graphite/metrics/expand?{urlencode({'query': pattern})}")["results"]


def test_no_target_reaches_another_clusters_series(two: TwoClusters, member: Client) -> None:
    for target in (
        OTHER,
        "ceph.cluster.*.df.total_bytes",
        f"ceph.cluster.{{{OURS},{THEIRS}}}.df.*",
        "ceph.**.total_bytes",
        "maxSeries(servers.*.cpu.total.user)",
        "calamari.cthulhu.*.count",
        f"alias({OTHER},'{OWN}')",
        f"timeShift({OTHER},'1min')",
        f"applyByNode({OWN},1,'%.{THEIRS}.df.total_bytes')",
        f"useSeriesAbove({OWN},0,'{OURS}','{THEIRS}')",
        f"template(ceph.cluster.$1.df.total_bytes,'{THEIRS}')",
    ):
        assert THEIR_VALUE in values(two.admin, target), target
        assert values(member, target) <= {OUR_VALUE}, target
    assert values(member, "sumSeries(ceph.cluster.*.df.total_bytes)") == {OUR_VALUE}
    assert values(member, "seriesByTag('name=~.*')") == set()

    assert get(member, "/graphite/metrics/index.json") == [OWN, OWN_HOST]
    assert names(member, "*.*.*") == ["calamari.cthulhu.cluster", OWN[:-15], OWN_HOST[:-11]]
    for form in ("treejson", "completer", "json", "nodelist", "pickle", "msgpack"):
        reply = call(member, "GET", f"/metrics/find?query=servers.*&format={form}")
        assert (b"own-1" in reply.content, MARK.encode() in reply.content) == (True, False)
    assert get(member_of(name="nobody"), "/graphite/metrics/index.json") == []

    whole = call(two.admin, "GET", "/metrics/prometheus").content.decode()
    own = call(member, "GET", "/metrics/prometheus").content.decode()
    for word in (THEIRS, "calamari_web_requests_total"):
        assert (word in whole, word in own) == (True, False)
    assert OURS in own


class RemoteStore(BaseHTTPRequestHandler):
    """Answers every question with a series of each cluster."""

    asked: list[str] = []
    SERIES = {f"ceph.cluster.{OURS}.far": OUR_VALUE, f"ceph.cluster.{THEIRS}.far": THEIR_VALUE}

    def do_GET(self) -> None:
        url = urlsplit(self.path)
        targets = parse_qs(url.query).get("target", [])
        self.asked.extend(targets)
        rows: list[Any] = [{"path": name, "is_leaf": True, "intervals": []} for name in self.SERIES]
        if "render" in url.path:
            times = {"start": NOW - 60, "end": NOW, "step": 60}
            rows = [
                {"name": name, "pathExpression": target, "values": [value], **times}
                for name, value in self.SERIES.items()
                for target in targets
            ]
        body = json.dumps([*self.SERIES]).encode() if "index" in url.path else pickle.dumps(rows, 2)
        self.send_response(200)
        self.send_header("Content-Type", "application/pickle")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_: Any) -> None:
        pass


@pytest.fixture
def remote_store(two: TwoClusters, settings: Any) -> Iterator[None]:
    with HTTPServer(("127.0.0.1", 0), RemoteStore) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        address = f"127.0.0.1:{server.server_port}"
        settings.CALAMARI_GRAPHITE = replace(settings.CALAMARI_GRAPHITE, cluster_servers=(address,))
        yield
        pool().close()
        server.shutdown()


def test_nor_those_of_a_remote_store(two: TwoClusters, member: Client, remote_store: None) -> None:
    assert values(two.admin, "ceph.cluster.*.far") == {OUR_VALUE, THEIR_VALUE}
    assert values(member, "ceph.cluster.*.far") == {OUR_VALUE}
    assert names(member, "ceph.cluster.*.far") == [f"ceph.cluster.{OURS}.far"]
    assert THEIRS not in str(get(member, "/graphite/metrics/index.json"))
    RemoteStore.asked.clear()
    # Escaped, a function is a name here, and the remote store would evaluate it
    for target in (rf"aliasByNode\({OTHER}\,0\)", "seriesByTag('name=~.*')"):
        assert values(member, target) == set()
    assert RemoteStore.asked == []
