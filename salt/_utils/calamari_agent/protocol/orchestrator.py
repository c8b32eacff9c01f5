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


def service_name(spec: Mapping[str, Any]) -> str:
    return ".".join(str(spec[part]) for part in ("service_type", "service_id") if spec.get(part))
