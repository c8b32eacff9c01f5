"""Whether the OSDs that are being replaced were encrypted. Ceph forgets that when it destroys one, so
it is read from the request that has removed it."""

from __future__ import annotations

from collections.abc import Collection

from ..persistence import requests as journal
from ..requests.user_request import UserRequest
from .cluster import ForeignCluster
from .osd_progress import below_host
from .osd_steps import RemoveOsds
from .steps import KIND
from .stored_steps import step_of

_ANY_AGE = 10 * 365 * 86400.0


def encryption_of(cluster: ForeignCluster, ids: Collection[int]) -> dict[int, bool | None]:
    """None if it is not known, because others have removed the OSD or the request has expired."""
    found: dict[int, bool | None] = dict.fromkeys(ids)
    if not found:
        return found
    ended = cluster.store.run(journal.ended_within, _ANY_AGE, KIND)
    ended.sort(key=lambda record: record.requested_at)
    requests = [UserRequest(record) for record in ended if record.fsid == cluster.fsid]
    requests += [request for request, _ in cluster.steps()]
    in_map = cluster.monitor.view.osd_map.osd_by_id
    for request in requests:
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
