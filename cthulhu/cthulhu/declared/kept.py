"""The objects that were changed by hand during an outage, and that drift repair leaves alone."""

from __future__ import annotations

import json
from collections.abc import Iterable

from ..orchestrator.engine import Engine
from ..persistence.orchestrator import DesiredCluster

ANNOTATION = "kept"
"""Their names, such as `service rgw.web` or `pool vms`, until the spec is applied again."""
WHY = (
    "It was changed during an outage, so Calamari does not revert it. Change the spec, or apply it"
    " again"
)


def is_kept(cluster: DesiredCluster, name: str) -> bool:
    return name in _names(cluster)


def keep(engine: Engine, fsid: str, names: Iterable[str]) -> None:
    engine.annotate(fsid, ANNOTATION, json.dumps(sorted({*_names(engine.cluster(fsid)), *names})))


def _names(cluster: DesiredCluster) -> list[str]:
    names: list[str] = json.loads(cluster.annotations.get(ANNOTATION, "[]"))
    return names
