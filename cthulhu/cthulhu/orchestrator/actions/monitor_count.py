"""Warns of a change after which Calamari's orchestrator would keep too few monitors."""

from __future__ import annotations

from dataclasses import replace

from calamari_api.risks import Override

from ...persistence.orchestrator import DesiredHost
from ...requests.caller import Caller
from ...risk_check import require_accepted
from .. import removal_risks
from ..engine import Engine
from ..preview import preview
from ..snapshot import ClusterSnapshot
from ..specs import ServiceSpec


def planned(snapshot: ClusterSnapshot, spec: ServiceSpec | None = None) -> int:
    """Return how many monitors there will be with this spec, or else with the stored one."""
    stored = snapshot.service("mon")
    spec = spec or (stored.spec if stored else None)
    if spec is None:
        return len(snapshot.mons)
    plan = preview(snapshot, spec)
    return len(snapshot.mons) + len(plan.adds) - len(plan.removes)


def check(
    engine: Engine, snapshot: ClusterSnapshot, after: int, override: Override, caller: Caller
) -> None:
    """Warn the caller if `after` monitors are too few. Raises Conflict, as for any advisory risk."""
    before = min(len(snapshot.mons), planned(snapshot))
    if risks := removal_risks.of_monitors(before, after):
        require_accepted(override, risks)


def check_host(engine: Engine, changed: DesiredHost, override: Override, caller: Caller) -> None:
    """Do as `check` in each cluster of a host whose new labels are not stored yet."""
    for snapshot in map(engine.snapshot, changed.clusters):
        hosts = {**snapshot.hosts, changed.name: engine.hosts.state_of(changed)}
        check(engine, snapshot, planned(replace(snapshot, hosts=hosts)), override, caller)
