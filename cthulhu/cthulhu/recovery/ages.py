"""What the judgements of mirrored directories and of zones have in common."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import Any, TypeVar

from calamari_api.resources.recovery_plan import WatchedCopy
from calamari_api.verdict import Verdict

from ..base.clock import optional_iso
from ..cluster import agent_commands
from ..cluster.command_output import typed
from ..cluster.sync_objects import SyncType
from ..cluster.view import ClusterView
from ..errors import ClusterUnavailable
from ..storage.rbd.mirror_pairs import duration
from ..storage.rbd.mirror_sites import is_in_contact

TIMEOUT_SECONDS = 60.0
T = TypeVar("T")


def ask(view: ClusterView, kind: type[T], command: str, /, **arguments: Any) -> T:
    """Run a command of the agent, unless the cluster is known to be silent. Raises CalamariError."""
    if not is_in_contact(view):
        raise ClusterUnavailable(view.why_stale(SyncType.OSD_MAP) or "Calamari has no state of it")
    return typed(agent_commands.ask(view, command, TIMEOUT_SECONDS, **arguments), kind)


def cannot_read(view: ClusterView, cause: str) -> str:
    return f"{view.name} cannot be read: {cause}"


def last_copy_time(copies: Sequence[WatchedCopy], name: str) -> float:
    """Return the stored time of a copy in epoch seconds, or 0."""
    stored = next((copy.copy_time for copy in copies if copy.name == name), None)
    return datetime.fromisoformat(stored).timestamp() if stored else 0.0


def too_old(age: float, target_age: int) -> str:
    return f"Its copy is {duration(age)} old, and the target is {duration(target_age)}"


def warning(*sentences: str) -> Verdict:
    return Verdict.warning(". ".join(filter(None, sentences)))


def row(name: str, copy_time: float, verdict: Verdict) -> WatchedCopy:
    return WatchedCopy(name, optional_iso(copy_time), verdict)
