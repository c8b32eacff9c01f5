"""Graphs of Calamari's own processes."""

from __future__ import annotations

from cthulhu.metrics.measures import Scope

from .graph import Family

_SERVICE = Family(Scope.CALAMARI, "calamari.cthulhu")

OF_CALAMARI = (
    _SERVICE.graph(
        "calamari_age",
        "Age of the cluster state",
        "seconds",
        {"cluster": "cluster.{fsid}.age_seconds"},
    ),
    _SERVICE.graph(
        "calamari_calls",
        "RPC calls from the REST API",
        "calls/s",
        {"calls": f"scaleToSeconds({_SERVICE.prefix}.rpc.requests,1)"},
    ),
    _SERVICE.graph(
        "calamari_stall",
        "Longest event loop stall",
        "milliseconds",
        {"waited": "hub.longest_stall_ms", "of that, own computing": "hub.longest_computing_ms"},
    ),
    _SERVICE.graph(
        "calamari_requests",
        "Requests in progress",
        "requests",
        {"new": "requests.new", "submitted": "requests.submitted", "running": "requests.running"},
    ),
    _SERVICE.graph("calamari_memory", "Service memory", "bytes", {"resident": "rss_bytes"}),
    _SERVICE.graph(
        "calamari_queues",
        "Service queues",
        "entries",
        {"gateway": "gateway.queue", "journal": "journal.queue"},
    ),
    _SERVICE.graph(
        "calamari_store",
        "Data points received and written",
        "points",
        {
            "{} received": "aliasByNode(carbon.agents.*.metricsReceived,2)",
            "{} written": "aliasByNode(carbon.agents.*.committedPoints,2)",
        },
    ),
)
