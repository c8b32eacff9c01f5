"""Graphs of Calamari's own processes."""

from __future__ import annotations

from cthulhu.metrics.measures import Scope

from .graph import Graph, pairs

_SERVICE = "calamari.cthulhu"

OF_CALAMARI = (
    Graph(
        id="calamari_age",
        scope=Scope.CALAMARI,
        title="Age of the cluster state",
        unit="seconds",
        targets=pairs(("cluster", f"{_SERVICE}.cluster.{{fsid}}.age_seconds")),
    ),
    Graph(
        id="calamari_calls",
        scope=Scope.CALAMARI,
        title="RPC calls from the REST API",
        unit="calls/s",
        targets=pairs(("calls", f"scaleToSeconds({_SERVICE}.rpc.requests,1)")),
    ),
    Graph(
        id="calamari_stall",
        scope=Scope.CALAMARI,
        title="Longest event loop stall",
        unit="milliseconds",
        targets=pairs(
            ("waited", f"{_SERVICE}.hub.longest_stall_ms"),
            ("of that, own computing", f"{_SERVICE}.hub.longest_computing_ms"),
        ),
    ),
    Graph(
        id="calamari_requests",
        scope=Scope.CALAMARI,
        title="Requests in progress",
        unit="requests",
        targets=pairs(
            ("new", f"{_SERVICE}.requests.new"),
            ("submitted", f"{_SERVICE}.requests.submitted"),
            ("running", f"{_SERVICE}.requests.running"),
        ),
    ),
    Graph(
        id="calamari_memory",
        scope=Scope.CALAMARI,
        title="Service memory",
        unit="bytes",
        targets=pairs(("resident", f"{_SERVICE}.rss_bytes")),
    ),
    Graph(
        id="calamari_queues",
        scope=Scope.CALAMARI,
        title="Service queues",
        unit="entries",
        targets=pairs(
            ("gateway", f"{_SERVICE}.gateway.queue"), ("journal", f"{_SERVICE}.journal.queue")
        ),
    ),
    Graph(
        id="calamari_store",
        scope=Scope.CALAMARI,
        title="Data points received and written",
        unit="points",
        targets=pairs(
            ("{} received", "aliasByNode(carbon.agents.*.metricsReceived,2)"),
            ("{} written", "aliasByNode(carbon.agents.*.committedPoints,2)"),
        ),
    ),
)
