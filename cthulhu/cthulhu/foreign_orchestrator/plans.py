"""The commands of steps."""

from __future__ import annotations

import json
from collections.abc import Collection, Sequence
from typing import Any

import msgspec

from calamari_agent.protocol.orchestrator import RUN
from calamari_api.risks import NOTHING_ACCEPTED, UPGRADE_RUNNING, Override

from ..orchestrator.steps.step import VERB_HEADLINES
from ..requests.plan import Command, Plan
from .state import Daemon, State, order_of
from .steps import KIND, NOTE, DaemonAction, Step, running

APPLY_WORDS = ["ceph", "orch", "apply", "-i", "-"]


def applying(spec: dict[str, Any]) -> Command:
    """For a spec that Calamari has written itself."""
    command = {"prefix": "orch apply"}
    return RUN, {"command": command, "input": json.dumps(spec), "__words__": APPLY_WORDS}


def orch(words: str, placed: dict[str, Any] | None = None, **options: Any) -> Command:
    """`ceph orch WORDS`, with its positional arguments and those options that have a value."""
    placed, options = placed or {}, {name: it for name, it in options.items() if it}
    line = ["ceph", "orch", *words.split()]
    for value in placed.values():
        line += value if isinstance(value, list) else [value]
    for name, value in options.items():
        line += [f"--{name.replace('_', '-')}", *([] if value is True else [str(value)])]
    return RUN, {"command": {"prefix": f"orch {words}", **placed, **options}, "__words__": line}


def plan_of(step: Step, headline: str, about: Sequence[str], *commands: Command) -> Plan:
    note = {NOTE: msgspec.to_builtins(step)}
    return Plan(
        kind=KIND,
        headline=headline,
        commands=list(commands),
        repeatable=False,
        note=note,
        about=list(about),
    )


def action_on(
    daemon: Daemon, verb: str, override: Override = NOTHING_ACCEPTED, service: str = ""
) -> DaemonAction:
    return DaemonAction(
        host=daemon.host,
        interrupts=[] if verb == "start" else [daemon.name],
        accepted=list(override.accepted),
        verb=verb,
        daemon=daemon.name,
        service=service,
    )


def on_daemon(step: DaemonAction, accepted: Collection[str] = ()) -> Plan:
    """`accepted` is of `ForeignCluster.accepted`. In a rolling restart cephadm's own check is left
    out, as `ceph orch restart` does: it lags behind ours, and refuses a daemon that has no peer."""
    name = step.daemon
    if step.verb == "redeploy":
        command = orch("daemon redeploy", {"name": name})
    else:
        force = step.rolls or any(code != UPGRADE_RUNNING for code in accepted)
        command = orch("daemon", {"action": step.verb, "name": name}, force=force)
    headline = f"{VERB_HEADLINES[step.verb]} {name} on {step.host}"
    return plan_of(step, headline, ["daemon", name], command)


def next_of_roll(
    state: State, service: str, verb: str, override: Override, after: str = ""
) -> Plan | None:
    """For the first running daemon of the service whose name comes after that one."""
    left = [it for it in running(state, state.of(service)) if it.order > order_of(after)]
    return on_daemon(action_on(left[0], verb, override, service)) if left else None
