"""The commands of steps."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

import msgspec

from calamari_agent.protocol.orchestrator import RUN

from ..orchestrator.steps.step import VERB_HEADLINES
from ..requests.plan import Command, Plan
from .state import Daemon, State, order_of
from .steps import KIND, NOTE, DaemonAction, Step, running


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


def on_daemon(daemon: Daemon, verb: str, force: bool = False, service: str = "") -> Plan:
    """In a rolling restart cephadm's own check is left out, as `ceph orch restart` does: it lags
    behind ours, and refuses a daemon that has no peer."""
    name = daemon.name
    step = DaemonAction(
        host=daemon.host,
        interrupts=[] if verb == "start" else [name],
        force=force,
        verb=verb,
        daemon=name,
        service=service,
    )
    if verb == "redeploy":
        command = orch("daemon redeploy", {"name": name})
    else:
        command = orch("daemon", {"action": verb, "name": name}, force=force or step.rolls)
    headline = f"{VERB_HEADLINES[verb]} {name} on {daemon.host}"
    return plan_of(step, headline, ["daemon", name], command)


def next_of_roll(state: State, service: str, verb: str, after: str = "") -> Plan | None:
    """For the first running daemon of the service whose name comes after that one."""
    left = [it for it in running(state, state.of(service)) if it.order > order_of(after)]
    return on_daemon(left[0], verb, service=service) if left else None
