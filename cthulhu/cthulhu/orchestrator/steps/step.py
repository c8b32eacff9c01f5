"""What `steps` yields: a step to run, a reason to wait, or a finished item."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

import msgspec

from calamari_api.risks import NOTHING_ACCEPTED, Override

from ...aliases import ON_SUCCESS
from ...persistence.orchestrator import DaemonAction, DesiredHost, DesiredService, OsdRemoval
from ...rados.holds.hold import Holder
from ...rados.holds.settings import Setting
from ...requests.plan import Plan
from ..host_runner import KIND, HostNote, PreliminaryCall
from ..refusal import Refusal, how_to_accept
from ..snapshot import ClusterSnapshot, HostState


@dataclass(frozen=True)
class Step:
    """`key` identifies the step: it never runs twice at once, and backs off after a failure.
    `host` is empty for monitor commands."""

    key: str
    host: str
    plan: Plan
    about: str
    """The service, daemon or host that it is for."""
    mon_number: int | None = None
    """The number of a new monitor's name, reserved before the step starts."""
    annotate_first: tuple[str, str] | None = None
    """An annotation to store before the step starts."""
    override: Override = NOTHING_ACCEPTED
    """The risks of the admission check that the operator has accepted."""
    accepted_with: str = ""
    """The command with which a person accepts that the daemon has no standby."""
    is_maintenance: bool = False
    """It may run on a reserved host."""
    batch: str = ""
    """The same for all steps that restart OSDs together."""

    def annotating(self, name: str, value: str | None) -> Step:
        """Store this annotation when the step succeeds; None deletes it."""
        self.plan.note = {**self.plan.note, ON_SUCCESS: [name, value]}
        return self

    def on_behalf(self, reason: str, user: str) -> Step:
        """Record whose maintenance or removal a stop belongs to (`stops.StopRow`)."""
        self.plan.note = {**self.plan.note, ON_BEHALF: [reason, user]}
        return self


@dataclass(frozen=True)
class Wait:
    about: str
    why: str
    asks: Sequence[str] = ()
    """Daemons for which the admission check needs the live state."""
    left: int | None = None
    """A count that falls while the wait makes progress."""
    intended: bool = False
    """The operator has asked for it, so it raises no alert."""
    queued: bool = False
    """Only another step on its host is ahead, and that one raises the alert."""
    needs_person: bool = field(default=False, compare=False)

    @classmethod
    def of_refusal(
        cls, about: str, refusal: Refusal, asks: Sequence[str], left: int, accepted_with: str = ""
    ) -> Wait:
        if accepted_with and refusal.unavoidable:
            advice = how_to_accept(accepted_with, refusal.risks)
            return cls(about, f"{refusal}. {advice}", asks, left, needs_person=True)
        return cls(about, str(refusal), asks, left, needs_person=refusal.needs_person)


@dataclass(frozen=True)
class Finished:
    """An item of the desired state that can be dropped."""

    item: DesiredService | DesiredHost | OsdRemoval | list[DaemonAction] | str
    """A string is an annotation's name, or `UPGRADE`."""


@dataclass(frozen=True)
class Holding:
    """The settings that some work needs from now on. Its others are restored."""

    holder: Holder
    settings: Sequence[Setting] = ()


Finding = Step | Wait | Finished | Holding

UPGRADE = "upgrade"
BEGUN = " begun"
"""Ends an annotation of the upgrade from before a daemon's restart until that has succeeded."""
ON_BEHALF = "on_behalf"
VERB_HEADLINES = {
    "start": "Starting",
    "stop": "Stopping",
    "restart": "Restarting",
    "reconfigure": "Reconfiguring",
    "redeploy": "Redeploying",
    "remove": "Removing",
}
"""Each is a function of `ceph_daemon`."""
HOST_WIDE = frozenset({"install", "light", "reboot", "rescan", "trial", "update_packages", "zap"})
"""Functions that take no fsid."""


def on_host(
    snapshot: ClusterSnapshot,
    host: HostState,
    function: str,
    arguments: Mapping[str, Any],
    headline: str,
    *,
    key: str,
    about: str | None = None,
    first: PreliminaryCall | None = None,
    resource: str = "daemon",
    mon_number: int | None = None,
    encloses: str = "",
) -> Step:
    """A function of `ceph_daemon` on one host. Without `about`, it is about the host."""
    if about is None:
        resource, about = "host", host.name
    note = HostNote(
        host=host.name, minion=host.desired.minion_id, step=key, first=first, encloses=encloses
    )
    whose = {} if function in HOST_WIDE else {"fsid": snapshot.fsid}
    plan = Plan(
        kind=KIND,
        headline=headline,
        commands=[(f"ceph_daemon.{function}", {**whose, **arguments})],
        note=msgspec.to_builtins(note),
        about=[resource, about],
    )
    return Step(key, host.name, plan, about, mon_number)


def on_daemon(
    snapshot: ClusterSnapshot, host: HostState, verb: str, name: str, *, key: str, **more: Any
) -> Step:
    """One of VERB_HEADLINES on a daemon; `more` are further arguments of the function."""
    headline = f"{VERB_HEADLINES[verb]} {name} {'from' if verb == 'remove' else 'on'} {host.name}"
    return on_host(snapshot, host, verb, {"name": name, **more}, headline, key=key, about=name)


def until_held(
    snapshot: ClusterSnapshot, holder: Holder, settings: Sequence[Setting], about: str
) -> Holding | Wait | None:
    """Return what is left until the holder has exactly these settings; None if Ceph shows that."""
    holds = snapshot.holds_of(holder.work)
    held = {hold.setting: own.is_needed for hold in holds if (own := hold.holder(holder.work))}
    if held != dict.fromkeys(settings, holder.is_needed):
        return Holding(holder, settings)
    for hold in holds:
        if hold.is_pending:
            return Wait(about, hold.status, queued=not hold.failure)
    return None


def by_monitors(plan: Plan, *, key: str, about: str) -> Step:
    plan.note = {**plan.note, "step": key}
    return Step(key, "", plan, about)
