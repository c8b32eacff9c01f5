"""Rolling restarts and drains, which go on after their call. `--wait` waits for their end."""

from __future__ import annotations

import argparse
import math
import time
from collections.abc import Callable

from ..errors import CommandError, OutcomeUnknown
from ..waiting import POLL_INTERVAL
from .arguments import switch
from .calls import Calls
from .output import Row, tell

WAIT = switch("--wait", "Wait until it has ended")


def service_roll(options: argparse.Namespace, calls: Calls) -> None:
    verb, name = options.shared.operation, options.id
    row = calls.send("service", verb, name, options.fields).data
    tell(f"{verb}ing {len(row['daemons'])} daemons of {name}")
    if not options.wait and row.get("request"):
        _say_how_to_follow(calls, "request list --running", f"request {row['request']}")
    elif not options.wait:
        _say_how_to_follow(calls, "work")
    elif row.get("request"):
        # Each daemon has a request, which submits the next one before it ends
        while row["request"]:
            calls.follow(row["request"])
            row = calls.read("service", name)
    else:
        _wait(calls, lambda: _status_of_roll(calls, name))


def _status_of_roll(calls: Calls, service: str) -> str:
    for work in calls.read("work"):
        if (work["fsid"], work["kind"], work["object"]) == (
            calls.cluster(),
            "rolling_restart",
            service,
        ):
            return f"{work['headline']}: {work['status']}"
    return ""


def host_drain(options: argparse.Namespace, calls: Calls) -> None:
    """Begin all drains before it waits for one, so that no data moves twice."""
    rows = []
    for name in options.id:
        rows.append(row := calls.send("host", "drain", name, options.fields).data)
        tell(f"{row['name']}: {row['status']}")
    for row in rows:
        if options.wait:
            _await_drain(calls, row)
        elif row.get("request"):
            _say_how_to_follow(calls, f"request wait {row['request']}")
        elif row["daemons"]:
            _say_how_to_follow(calls, "work")


def _await_drain(calls: Calls, host: Row) -> None:
    def status() -> str:
        row = calls.read("host", host["id"])
        if "_no_schedule" not in row["labels"]:
            raise CommandError(f"The drain of {row['name']} has been stopped")
        left = f"{row['name']} still has {', '.join(row['daemons'])}"
        return ". ".join(filter(None, [left, row["why"]])) if row["daemons"] else ""

    if host.get("request"):
        calls.follow(host["request"])
    else:
        _wait(calls, status)
    tell(f"{host['name']} is drained")


def _say_how_to_follow(calls: Calls, words: str, first: str = "") -> None:
    beginning = f", beginning with {first}" if first else ""
    calls.warn(
        f"It goes on in the background{beginning}. Follow it with `{calls.program} {words}`, or"
        " add --wait next time"
    )


def _wait(calls: Calls, read_status: Callable[[], str]) -> None:
    """Print each new status until it is empty. Raises OutcomeUnknown after --timeout or Ctrl-C."""
    deadline = time.monotonic() + (math.inf if calls.timeout is None else calls.timeout)
    said = ""
    try:
        while status := read_status():
            if status != said:
                calls.say(said := status)
            if time.monotonic() >= deadline:
                raise OutcomeUnknown("It has not ended yet, and goes on", code="still_running")
            time.sleep(POLL_INTERVAL)
    except KeyboardInterrupt:
        detail = f"Interrupted. It goes on in the background: see `{calls.program} work`"
        raise OutcomeUnknown(detail, code="interrupted") from None
