"""What a graph or a measure without data needs, if the cluster is connected by a key."""

from __future__ import annotations

import re
import time
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Final

from django.conf import settings

from calamari_agent.protocol import connected_metrics as collected
from cthulhu.metrics.measures import Scope
from cthulhu.metrics.names import component
from cthulhu.metrics.readings import LOOK_BACK, newest_points

from .objects import Objects

SAMPLE: Final = 20
"""So many daemons are enough to tell whether the key allows reading their counters."""


@dataclass(frozen=True)
class Missing:
    """Either of the two is enough."""

    agent: bool = False
    cap: str | None = None

    def members(self) -> dict[str, Any]:
        return {"needs_agent": self.agent, "needs_cap": self.cap}

    @property
    def sentence(self) -> str:
        cap = f", or the cap {self.cap} for the connection's key" if self.cap else ""
        return f"This needs an agent with Diamond on the host{cap}."


NOTHING: Final = Missing()
AGENT: Final = Missing(agent=True)


def missing_for(
    objects: Objects, scope: Scope, series: Iterable[str], ids: Sequence[str]
) -> Missing:
    """`series` are templates or expressions that have no data for the objects `ids`.

    Raises StoreUnavailable.
    """
    if not objects.is_connected or scope not in (Scope.HOST, Scope.OSD, Scope.MON, Scope.MDS):
        return NOTHING
    if scope is Scope.HOST:
        return AGENT
    if scope is Scope.OSD and _manager_has(objects, series):
        return NOTHING
    if _counters_are_read(objects.fsid, scope, ids[:SAMPLE]):
        return NOTHING
    if scope is Scope.MDS or (
        scope is Scope.OSD and len(objects.osds()) > collected.MOST_OSDS_TOLD
    ):
        return AGENT
    return Missing(agent=True, cap=f"{scope} '{collected.TELL_CAPS[scope]}'")


def _manager_has(objects: Objects, series: Iterable[str]) -> bool:
    wanted = {name for each in series for name in re.findall(r"\.osd\.\{\w+\}\.([\w.]+)", each)}
    wanted -= collected.OF_MANAGER
    if not wanted or not wanted <= collected.OF_PGS:
        return not wanted
    return sum(objects.pg_states().values()) <= collected.MOST_PGS_READ


def _counters_are_read(fsid: str, scope: Scope, ids: Sequence[str]) -> bool:
    """By Diamond or with `tell`: then the daemons have only been idle."""
    names = [f"ceph.cluster.{component(fsid)}.{scope}.{component(it)}.daemon.up" for it in ids]
    span = LOOK_BACK * settings.CALAMARI_METRICS_INTERVAL
    return bool(newest_points(Path(settings.CALAMARI_WHISPER_PATH), names, span, int(time.time())))
