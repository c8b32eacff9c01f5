"""Whether the OSDs that are being replaced were encrypted. Ceph forgets that when it destroys one, so
it is read from the request that has removed it."""

from __future__ import annotations

from collections.abc import Collection, Iterable
from typing import Any

from calamari_api.risks import Risk

from .cluster import ForeignCluster
from .encryption import plain_replacement
from .osd_progress import below_host
from .osd_services import applies_to
from .osd_steps import RemoveOsds
from .state import Host, Service, State
from .stored_steps import step_of


def encryption_of(cluster: ForeignCluster, ids: Collection[int]) -> dict[int, bool | None]:
    """None if it is not known, because others have removed the OSD or the request has expired."""
    found: dict[int, bool | None] = dict.fromkeys(ids)
    if not found:
        return found
    in_map = cluster.monitor.view.osd_map.osd_by_id
    for request in cluster.history():
        step, last_up = step_of(request.plan), request.record.progress.get("up_from", {})
        for old in step.osds if isinstance(step, RemoveOsds) and step.replace else ():
            if old.id in found and old.id in in_map:
                # Otherwise the id may have been used again since
                is_same = in_map[old.id].up_from == last_up.get(str(old.id), old.up_from)
                found[old.id] = old.encrypted if is_same or old.encrypted else None
    return found


def on_host(cluster: ForeignCluster, host: str) -> dict[int, bool | None]:
    """Of the host's destroyed OSDs. cephadm gives any one of their ids to the next OSD there."""
    osds = below_host(cluster.monitor.view.osd_map, host)
    return encryption_of(cluster, [osd.id for osd in osds if osd.destroyed])


def risks_of_specs(
    cluster: ForeignCluster, state: State, specs: Iterable[dict[str, Any]]
) -> list[Risk]:
    """Return the risks of OSD specs that could give an encrypted OSD a plain replacement."""
    return _risks(cluster, [Service(spec) for spec in specs], state.hosts)


def risks_of_labels(cluster: ForeignCluster, state: State, old: Host, new: Host) -> list[Risk]:
    """Return the same for the stored specs that a host gains with its new labels."""
    stored = [service for service in state.services if service.is_stored]
    return _risks(cluster, [it for it in stored if old.draining or not applies_to(it, old)], [new])


def _risks(cluster: ForeignCluster, services: list[Service], hosts: Iterable[Host]) -> list[Risk]:
    plain = [service for service in services if not service.sets("encrypted")]
    replaced, risks = _being_replaced(cluster), []
    for host in hosts:
        names = [service.name for service in plain if applies_to(service, host)]
        if not names or host.draining:
            continue
        osds = below_host(cluster.monitor.view.osd_map, host.name)
        leaving = [osd.id for osd in osds if osd.id in replaced]
        for osd, was_encrypted in encryption_of(cluster, leaving).items():
            if was_encrypted:
                risks.append(plain_replacement(f"osd.{osd}", True, names).risk)
    return risks


def _being_replaced(cluster: ForeignCluster) -> set[int]:
    steps = (step for _, step in cluster.steps() if isinstance(step, RemoveOsds) and step.replace)
    destroyed = (osd.id for osd in cluster.monitor.view.osd_map.osds if osd.destroyed)
    return {*destroyed, *(osd.id for step in steps for osd in step.osds)}
