"""The busiest images now, from the manager. It is asked only while somebody reads them."""

from __future__ import annotations

import math
import time
from typing import Literal

from calamari_agent.protocol.rbd_load import COMMANDS, EXPIRES, TARGET, images_of

from ...cluster.view import ClusterView
from ...errors import ClusterUnavailable, CommandRefused
from .specs import Spec

State = Literal["busy", "idle", "measuring", "no_pools", "no_manager"]

TIMEOUT = 10.0
WARM_UP = 20.0
"""Seconds until an empty reply means idle: OSDs report every 5 s, the manager reads their reports
every 5 s, and a rate needs two readings."""
NANOSECONDS = 1e9


class _Counting:
    """Since when our queries have kept this manager counting; in monotonic seconds."""

    manager: object = None
    since = asked = -math.inf


def measure(view: ClusterView) -> tuple[State, dict[Spec, dict[str, float]]]:
    """Raises what `ClusterView.ask` raises."""
    pools = [pool.name for pool in view.osd_map.pools if "rbd" in pool.application_metadata]
    if not pools:
        return "no_pools", {}
    if view.manager_contact.lost:
        return "no_manager", {}
    commands = [(prefix, {**given, "__target__": TARGET}) for prefix, given in COMMANDS]
    asked = time.monotonic()
    try:
        manager, *replies = view.ask([("mgr stat", {}), *commands], TIMEOUT)
    except CommandRefused as error:
        if error.status == 403:
            raise
        # Such as EINVAL from a manager that has not loaded its modules yet
        raise ClusterUnavailable(f"The manager does not report the load: {error}") from error
    now, last = time.monotonic(), view.state(_Counting)
    since = last.since if last.manager == manager and now - last.asked < EXPIRES else now
    last.manager, last.since, last.asked = manager, since, asked
    if images := images_of(replies, pools):
        return "busy", images
    return "measuring" if asked - since < WARM_UP else "idle", {}


def latency(reported: float, ops: float) -> float | None:
    """In seconds. The manager divides by the operations per second, but never by less than 1."""
    return reported * max(1.0, ops) / ops / NANOSECONDS if ops else None
