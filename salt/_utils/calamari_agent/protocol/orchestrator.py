"""The agent's commands for `ceph orch` of cephadm and Rook (docs/dev/orchestrator-internals.md)."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

CEPHADM, ROOK = "cephadm", "rook"
BACKEND = "calamari orch backend"
STATE = "calamari orch state"
DISKS = "calamari orch disks"
ENCRYPTED = "calamari orch encrypted"
RUN = "calamari orch run"
PREVIEW = "calamari orch preview"
APPLY = "calamari orch apply"

TYPES_WITHOUT_ID = (
    *("mon", "mgr", "crash", "agent", "rbd-mirror", "cephfs-mirror", "ceph-exporter"),
    *("alertmanager", "alloy", "grafana", "loki", "node-exporter", "prometheus", "promtail"),
    *("elasticsearch", "jaeger-agent", "jaeger-collector", "jaeger-query"),
    *("mgmt-gateway", "node-proxy", "oauth2-proxy", "snmp-gateway"),
)
"""cephadm discards the `service_id` of these service types."""


def service_name(spec: Mapping[str, Any]) -> str:
    if spec.get("service_type") in TYPES_WITHOUT_ID:
        return str(spec["service_type"])
    return ".".join(str(spec[part]) for part in ("service_type", "service_id") if spec.get(part))
