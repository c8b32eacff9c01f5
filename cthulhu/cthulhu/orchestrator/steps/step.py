"""What a concern yields: a step that can be done, a reason to wait, or a wish that is fulfilled."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

import msgspec

from ...flags.places import Place
from ...persistence.orchestrator import DaemonAction, DesiredHost, DesiredService, OsdRemoval
from ...requests.plan import Plan
from ..host_runner import KIND, HostNote, Question
from ..snapshot import ClusterSnapshot, HostState


@dataclass(frozen=True)
class Step:
    """`key` names what is done, the same for as long as it is the same: it is never done twice at
    once, and not again soon after it has failed. `host` is empty for commands to the monitors."""

    key: str
    host: str
    plan: Plan
    about: str
    """The service, daemon or host that it is for."""
    mon_number: int | None = None
    """Of a new monitor: which name it takes, to be remembered before anything is done."""
    flag: tuple[Place, bool] | None = None
    """The flag that `plan` sets (true) or unsets. FlagKeeper does it, to record the reason."""
    note_first: tuple[str, str] | None = None
    """Name and value for `DesiredCluster.noted`, which has them before anything is done."""

    def noting(self, name: str, value: str | None) -> Step:
        """When it has succeeded, `DesiredCluster.noted` says so; None takes the name out."""
        self.plan.note = {**self.plan.note, "noting": [name, value]}
        return self


@dataclass(frozen=True)
class Wait:
    """Why nothing is done about something now."""

    about: str
    why: str
    asks: str = ""
    """A daemon of which Ceph is to be asked whether it may stop."""


@dataclass(frozen=True)
class Fulfilled:
    """Nothing is left to do for this wish: it can be forgotten."""

    wish: DesiredService | DesiredHost | OsdRemoval | DaemonAction | str
    """A text: what is noted under that name, or `UPGRADE`."""


Finding = Step | Wait | Fulfilled

UPGRADE = "upgrade"
OF_THE_HOST = frozenset({"install", "light", "rescan", "trial", "zap"})
"""Functions that are about the host alone, whatever clusters have daemons there."""


def on_host(
    snapshot: ClusterSnapshot,
    host: HostState,
    function: str,
    arguments: Mapping[str, Any],
    headline: str,
    *,
    key: str,
    about: str,
    first: Question | None = None,
    resource: str = "daemon",
    mon_number: int | None = None,
    encloses: str = "",
) -> Step:
    """A function of `ceph_daemon` on one host."""
    note = HostNote(
        host=host.name, minion=host.desired.minion_id, step=key, first=first, encloses=encloses
    )
    whose = {} if function in OF_THE_HOST else {"fsid": snapshot.fsid}
    plan = Plan(
        kind=KIND,
        headline=headline,
        commands=[(f"ceph_daemon.{function}", {**whose, **arguments})],
        note=msgspec.to_builtins(note),
        about=[resource, about],
    )
    return Step(key, host.name, plan, about, mon_number)


def by_monitors(plan: Plan, *, key: str, about: str) -> Step:
    """Commands to the monitors."""
    plan.note = {**plan.note, "step": key}
    return Step(key, "", plan, about)
