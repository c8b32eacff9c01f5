"""`/metrics/prometheus`: our own processes and the main figures of the clusters, for Prometheus.

A scrape asks no cluster: it shows what cthulhu holds and what the metrics store has. What is not known is
left out. The number of samples is bounded: pools beyond MAX_POOLS and states of placement groups
beyond MAX_STATES are not shown.
"""

from __future__ import annotations

import time
from collections.abc import Iterable
from datetime import datetime
from functools import partial
from pathlib import Path
from typing import Any, Final

from django.conf import settings
from django.contrib.auth.models import User
from django.http import HttpResponse
from rest_framework.request import Request

from calamari_rest.authentication import CalamariAuthentication
from calamari_rest.base import CalamariView
from calamari_rest.negotiation import JsonForErrors
from calamari_rest.remote import caller_of, rpc
from cthulhu import __version__
from cthulhu.metrics.names import component
from cthulhu.metrics.readings import Point, StoreUnavailable, names_below, newest_points
from cthulhu.rpc.client import LostRemote, RpcError

from .computed import computed
from .exposition import CONTENT_TYPE, Exposition
from .objects import Objects
from .web_counters import BUCKETS, counters

MAX_CLUSTERS: Final = 50
MAX_POOLS: Final = 1000
MAX_STATES: Final = 100
HEALTH: Final = {"HEALTH_OK": 0, "HEALTH_WARN": 1, "HEALTH_ERR": 2}

OF_CLUSTER: Final = {
    "df.total_bytes": ("ceph_space_total_bytes", "Raw space"),
    "df.total_used_raw_bytes": ("ceph_space_used_bytes", "Raw space used"),
    "df.total_avail_bytes": ("ceph_space_free_bytes", "Raw space free"),
    "client_io.read_op_per_sec": ("ceph_client_read_ops", "Reads of clients a second"),
    "client_io.write_op_per_sec": ("ceph_client_write_ops", "Writes of clients a second"),
    "client_io.read_bytes_sec": ("ceph_client_read_bytes", "Bytes that clients read a second"),
    "client_io.write_bytes_sec": ("ceph_client_write_bytes", "Bytes that clients write a second"),
    "recovery.bytes_sec": ("ceph_recovery_bytes", "Bytes recovered a second"),
    "recovery.objects_sec": ("ceph_recovery_objects", "Objects recovered a second"),
    "pg.objects_degraded": ("ceph_objects_degraded", "Missing copies of objects"),
    "pg.objects_misplaced": ("ceph_objects_misplaced", "Objects that must move"),
    "pg.objects_unfound": ("ceph_objects_unfound", "Objects of which no copy is found"),
    "health.checks": ("ceph_health_checks", "Health checks raised"),
    "mons.total": ("ceph_mons", "Monitors"),
    "mons.in_quorum": ("ceph_mons_in_quorum", "Monitors in quorum"),
}
"""Series below `ceph.cluster.<fsid>` to names and what they are."""
OF_POOL: Final = {
    "stored": ("ceph_pool_stored_bytes", "Stored, without copies"),
    "bytes_used": ("ceph_pool_used_bytes", "Stored, with all copies"),
    "max_avail": ("ceph_pool_free_bytes", "Can still be written"),
    "objects": ("ceph_pool_objects", "Objects"),
    "num_read": ("ceph_pool_read_ops", "Reads a second"),
    "num_write": ("ceph_pool_write_ops", "Writes a second"),
}
OF_SERVICE: Final = {
    "rss_bytes": ("cthulhu_resident_bytes", "Memory of the service"),
    "rpc.requests": (
        "cthulhu_calls",
        "Calls of the web process to the service in the last interval",
    ),
    "rpc.seconds": ("cthulhu_call_seconds", "Seconds that those calls took"),
    "requests.new": ("cthulhu_requests_new", "Requests that wait"),
    "requests.submitted": ("cthulhu_requests_submitted", "Requests handed to a host"),
    "requests.running": ("cthulhu_requests_running", "Requests under way"),
    "requests.complete": ("cthulhu_requests_complete", "Requests that have ended well"),
    "requests.failed": ("cthulhu_requests_failed", "Requests that have failed"),
    "hub.longest_stall_ms": ("cthulhu_stall_ms", "Longest wait for a turn in the last interval"),
    "gateway.connected": ("cthulhu_gateway_connected", "The service reaches the Salt gateway"),
    "carbon.dropped": ("cthulhu_points_dropped", "Points that could not be sent to the store"),
    "streams": ("cthulhu_streams", "Streams of changes that the service serves"),
    "journal.queue": ("cthulhu_journal_queue", "Entries that wait for the database"),
    "gateway.queue": ("cthulhu_gateway_queue", "Calls that wait for the Salt gateway"),
    "events.count": ("cthulhu_events", "Events in the last interval"),
}
OF_CALLS: Final = {
    "count": ("cthulhu_resource_calls", "Calls for a resource in the last interval"),
    "mean_ms": ("cthulhu_resource_call_mean_ms", "Mean milliseconds of such a call"),
    "max_ms": ("cthulhu_resource_call_max_ms", "Longest such call in milliseconds"),
}
SERVICE: Final = "calamari.cthulhu"
FRESH: Final = 3
"""Intervals after which a point is too old to be shown as the present."""


class BearerAuthentication(CalamariAuthentication):
    """`Authorization: Bearer <token>` too: Prometheus says it so."""

    def authenticate(self, request: Request) -> tuple[User, Any] | None:
        scheme, _, token = request.META.get("HTTP_AUTHORIZATION", "").partition(" ")
        if scheme.lower() == "bearer":
            request.META["HTTP_AUTHORIZATION"] = f"Token {token}"
        return super().authenticate(request)


class PrometheusView(CalamariView):
    """For Prometheus' own scrapes: see docs/metrics.md, section 6."""

    resource = "metrics"
    schema = None
    authentication_classes = (BearerAuthentication,)
    content_negotiation_class = JsonForErrors

    def get(self, request: Request) -> HttpResponse:
        out = Exposition()
        out.gauge("calamari_info", "Version of Calamari", 1, {"version": __version__})
        _web(out)
        clusters = _service(out, request)
        _from_store(out, request, clusters)
        self.headers["Cache-Control"] = "no-store"
        return HttpResponse(out.text(), content_type=CONTENT_TYPE)


def _web(out: Exposition) -> None:
    """Of all worker processes together."""
    name = "calamari_web_requests_total"
    out.family(name, "counter", "Requests answered by the web process")
    for (method, status), count in counters.requests().items():
        out.add(name, count, {"method": method, "status": status})
    name = "calamari_web_request_duration_seconds"
    out.family(name, "histogram", "How long answers took (of a stream: until it began)")
    counts, seconds = counters.durations()
    for bound, count in zip((*map(str, BUCKETS), "+Inf"), counts, strict=True):
        out.add(name, count, {"le": bound}, "_bucket")
    out.add(name, seconds, suffix="_sum")
    out.add(name, counts[-1], suffix="_count")


def _service(out: Exposition, request: Request) -> list[dict[str, Any]]:
    """What cthulhu tells of itself and of what it holds of the clusters; their rows."""
    try:
        status = rpc().status()
        clusters = rpc().list("cluster", caller=caller_of(request)).decode()[:MAX_CLUSTERS]
    except (LostRemote, RpcError):
        out.gauge("calamari_cthulhu_up", "The service answers", 0)
        return []
    out.gauge("calamari_cthulhu_up", "The service answers", 1)
    out.gauge(
        "calamari_cthulhu_start_time_seconds",
        "When the service was started, seconds since 1970",
        datetime.fromisoformat(status.started).timestamp(),
    )
    out.gauge(
        "calamari_gateway_connected", "The Salt gateway is there", int(status.gateway.connected)
    )
    if status.hub is not None:
        for name, value, what in (
            ("recent", status.hub.recent, "Longest wait for a turn in the last minute"),
            ("longest", status.hub.longest, "Longest wait for a turn since the start"),
            ("recent_cpu", status.hub.recent_cpu, "Longest own computing in the last minute"),
        ):
            out.gauge(f"calamari_cthulhu_stall_{name}_seconds", what, value)
    for row in clusters:
        _cluster(out, request, row)
    return list(clusters)


def _cluster(out: Exposition, request: Request, row: dict[str, Any]) -> None:
    """Out of the maps that cthulhu holds."""
    fsid = row["id"]
    labels = {"cluster": fsid}
    out.gauge("ceph_cluster_info", "Clusters", 1, {**labels, "name": row["name"]})
    out.gauge("ceph_state_age_seconds", "Age of what is known of the cluster", row["age"], labels)
    out.gauge("ceph_state_stale", "The cluster is out of contact", int(row["stale"]), labels)
    health = HEALTH.get(row["health"] or "")
    out.gauge("ceph_health_status", "0: HEALTH_OK, 1: HEALTH_WARN, 2: HEALTH_ERR", health, labels)
    objects = Objects(request, fsid)
    try:
        osds = objects.osd_counts()
        states = objects.pg_states()
    except (LostRemote, RpcError):
        return  # Not held yet, or gone meanwhile: what is not known is not shown.
    for state, count in osds.items():
        out.gauge("ceph_osds", "OSDs: all, up, in", count, {**labels, "state": state})
    for state, count in sorted(states.items(), key=lambda item: -item[1])[:MAX_STATES]:
        out.gauge("ceph_pgs", "Placement groups by state", count, {**labels, "state": state})


def _from_store(out: Exposition, request: Request, clusters: list[dict[str, Any]]) -> None:
    """The newest points, read once an interval."""
    pools: dict[str, dict[str, str]] = {}
    for row in clusters:
        try:
            found = Objects(request, row["id"]).pools()[:MAX_POOLS]
        except (LostRemote, RpcError):
            found = []
        pools[row["id"]] = {str(pool.id): pool.name for pool in found}
    root = Path(settings.CALAMARI_WHISPER_PATH)
    interval: int = settings.CALAMARI_METRICS_INTERVAL
    pool_ids = tuple((fsid, tuple(sorted(ids))) for fsid, ids in pools.items())
    key = (str(root), "prometheus", pool_ids)
    up = "calamari_metrics_store_up"
    try:
        points = computed.get(key, interval, partial(_read, root, pool_ids, interval)).value
    except StoreUnavailable:
        out.gauge(up, "The metrics store can be read", 0)
        return
    out.gauge(up, "The metrics store can be read", 1)
    _add_gauges(out, points, SERVICE, OF_SERVICE, {}, "calamari_")
    for prefix in _resources(points):
        labels: dict[str, object] = {"resource": prefix.rpartition(".")[2]}
        _add_gauges(out, points, prefix, OF_CALLS, labels, "calamari_")
    for fsid, names in pools.items():
        prefix = f"ceph.cluster.{component(fsid)}"
        _add_gauges(out, points, prefix, OF_CLUSTER, {"cluster": fsid})
        newest = max((at for name, (at, _) in points.items() if name.startswith(prefix)), default=0)
        out.gauge(
            "ceph_metrics_age_seconds",
            "Seconds since the newest point of the cluster in the metrics store",
            max(0.0, time.time() - newest) if newest else None,
            {"cluster": fsid},
        )
        for pool, name in names.items():
            labels = {"cluster": fsid, "pool_id": pool, "pool": name}
            _add_gauges(out, points, f"{prefix}.pool.{pool}", OF_POOL, labels)


def _read(
    root: Path, pool_ids: Iterable[tuple[str, tuple[str, ...]]], interval: int
) -> dict[str, Point]:
    names = [f"{SERVICE}.{name}" for name in OF_SERVICE]
    for resource in names_below(root, f"{SERVICE}.rpc"):
        names += [f"{resource}.{name}" for name in OF_CALLS]
    for fsid, pools in pool_ids:
        prefix = f"ceph.cluster.{component(fsid)}"
        names += [f"{prefix}.{name}" for name in OF_CLUSTER]
        names += [f"{prefix}.pool.{pool}.{name}" for pool in pools for name in OF_POOL]
    return newest_points(root, names, FRESH * interval, int(time.time()))


def _resources(points: dict[str, Point]) -> list[str]:
    """Prefixes of the calls of each resource."""
    prefix = f"{SERVICE}.rpc."
    found = {name.rpartition(".")[0] for name in points if name.startswith(prefix)}
    return sorted(found - {prefix[:-1]})


def _add_gauges(
    out: Exposition,
    points: dict[str, Point],
    prefix: str,
    table: dict[str, tuple[str, str]],
    labels: dict[str, object],
    begin: str = "",
) -> None:
    for series, (name, what) in table.items():
        point = points.get(f"{prefix}.{series}")
        out.gauge(f"{begin}{name}", what, point[1] if point else None, labels)
