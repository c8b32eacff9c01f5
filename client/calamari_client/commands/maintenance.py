"""Reservations of hosts, `host with`, and rolling reboots (docs/patching.md)."""

from __future__ import annotations

import argparse
import shutil
import signal
import threading
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from typing import Any

from ..errors import ClientError, CommandError
from ..reservations import COMPLETE, GRANTED, may_go_down, wait_for
from .arguments import argument, switch
from .calls import FSID, Calls
from .command import command, perform
from .output import Row, fields, print_rows, tell
from .subjects import Subject
from .work import warn_if_paused

RESERVATION, SERIES = "host_reservation", "rolling_reboot"
CONNECTION_LOST = 255
"""The exit status of ssh when the host goes down before the command has ended."""


def _wait(calls: Calls, state: str, identifier: str) -> Row:
    row = wait_for(
        state,
        lambda: calls.read(RESERVATION, identifier),
        calls.timeout,
        calls.say,
        check=lambda: calls.send(RESERVATION, "check", identifier).data,
    )
    calls.say(row["status"])
    calls.results = [row]
    return row


@contextmanager
def _ending_like_ctrl_c() -> Iterator[None]:
    """Turn SIGTERM and SIGHUP into KeyboardInterrupt, unless they are ignored, as by nohup."""
    names = ("SIGTERM", "SIGHUP") if threading.current_thread() is threading.main_thread() else ()
    numbers = [getattr(signal, name) for name in names if hasattr(signal, name)]
    numbers = [number for number in numbers if signal.getsignal(number) == signal.SIG_DFL]
    for number in numbers:
        signal.signal(number, signal.default_int_handler)
    try:
        yield
    finally:
        for number in numbers:
            signal.signal(number, signal.SIG_DFL)


def _granted(options: argparse.Namespace, calls: Calls) -> Row:
    """Reserve the host, and wait until it may go down. If the wait ends, it is withdrawn."""
    identifier = calls.send(RESERVATION, "create", fields=options.fields).data["id"]
    try:
        with _ending_like_ctrl_c():
            return _wait(calls, GRANTED, identifier)
    except (KeyboardInterrupt, ClientError, OSError):  # the terminal may be gone
        with suppress(ClientError, OSError):
            calls.send(RESERVATION, "release", identifier, {"finished": True})
            calls.warn("The reservation is withdrawn")
        raise


def _create(options: argparse.Namespace, calls: Calls) -> Any:
    if options.no_wait:
        return perform(options, calls)
    _granted(options, calls)
    return None


def _with_host(options: argparse.Namespace, calls: Calls) -> None:
    import subprocess  # it would slow every start

    words = options.words[1:] if options.words[:1] == ["--"] else options.words
    if not words or shutil.which(words[0]) is None:
        problem = f"There is no program {words[0]}" if words else "The command is missing"
        raise CommandError(f"{problem}. Write: host with HOST -- COMMAND ...", code="invalid")
    row = _granted(options, calls)
    kept = (
        f"{row['host']} stays reserved. When it is well, run `{calls.program} reservation release "
        f"{row['host']} --finished`"
    )
    try:
        status = subprocess.run(words, stdout=2 if calls.as_json else None, check=False).returncode
    except (OSError, KeyboardInterrupt) as error:
        raise CommandError(f"{str(error) or 'Interrupted'}. {kept}") from None
    if status and (options.finished or status != CONNECTION_LOST):
        raise CommandError(f"The command has ended with the status {status}. {kept}")
    if status and not (row.get("sees_reboot", True) or options.accept_255):
        raise CommandError(
            f"The command has ended with the status {status}. Under cephadm, Calamari cannot tell a "
            f"reboot from a failure of ssh; --accept-255 takes it for a reboot. {kept}"
        )
    calls.send(RESERVATION, "release", row["id"], {"finished": options.finished})
    _wait_until_back(calls, row["id"])


def _wait_until_back(calls: Calls, identifier: str) -> None:
    """Wait until a released reservation has ended."""
    try:
        _wait(calls, COMPLETE, identifier)
    except KeyboardInterrupt:
        detail = (
            "Interrupted. Calamari still waits for the host, and ends its reservation when it is "
            f"back: see `{calls.program} reservation list`"
        )
        raise CommandError(detail, code="interrupted") from None


def _by_host(options: argparse.Namespace, calls: Calls) -> Any:
    if not FSID.fullmatch(options.id):
        rows = [row for row in calls.read(RESERVATION) if not row["ended_at"]]
        rows = [row for row in rows if row["host"] == options.id]
        if options.shared.operation == "check":
            rows = [row for row in rows if row["state"] == GRANTED] or rows[:1]
        if not rows:
            raise CommandError(f"{options.id} has no reservation", code="not_found")
        if len(rows) > 1:
            ids = [f"{row['id']} ({row['state']}, by {row['user']})" for row in rows]
            detail = f"{options.id} has several reservations. Choose one: {', '.join(ids)}"
            raise CommandError(detail, code="ambiguous")
        options.id = rows[0]["id"]
    if options.shared.operation == "check":
        return _check(calls, options.id)
    done = perform(options, calls)
    if options.shared.operation == "release" and options.wait:
        _wait_until_back(calls, options.id)
    return done


def _check(calls: Calls, identifier: str) -> Row:
    row: Row = calls.send(RESERVATION, "check", identifier).data
    calls.changed = False
    if not may_go_down(row):
        raise CommandError(f"{row['host']} may not go down now. {row['status']}", code="conflict")
    tell(row["status"])
    return row


def _newest(calls: Calls) -> Row:
    if not (rows := calls.read(SERIES)):
        raise CommandError("This cluster has had no rolling reboot", code="not_found")
    return dict(rows[0])


def _on_newest(options: argparse.Namespace, calls: Calls) -> Any:
    if options.shared.operation == "resume":
        warn_if_paused(calls)
    options.id = _newest(calls)["id"]
    return perform(options, calls)


def _show(options: argparse.Namespace, calls: Calls) -> Row:
    row = _newest(calls)
    tell(f"{row['state']}: {row['status']}")
    print_rows(row["hosts"], fields("host", "failure_domain", "stage", "rebooted", "status"))
    return row


HOST = argument("HOST", "host")
ID = argument("HOST", "id", help="The host, or the id of the reservation")
STATE = "{host}: {state}"
WINDOWS = argument("--window", "windows", action="append", metavar="TIMES")

# fmt: off
SUBJECTS = (
    Subject("reservation", RESERVATION, help="Reserve hosts for patching or a reboot", id=ID, commands=[
        command("list", "list", columns=fields("id", "host", "state", "user", "expires_at", "status")),
        command("show", "get", run=_by_host),
        command("create", "create", HOST, switch("--no-wait", "Return before it is granted"),
                help="Reserve a host, and wait until it may go down", run=_create, says=STATE),
        command("release", "release", switch("--wait", "Wait until the host is back"), run=_by_host, says=STATE),
        *(command(verb, verb, run=_by_host, says=STATE) for verb in ("check", "extend", "cancel"))]),
    Subject("host", RESERVATION, id=False, commands=[
        command("with", "create", HOST, switch("--finished", "No reboot is pending when the command ends"),
                switch("--accept-255", "Under cephadm, take the exit status 255 of ssh for a reboot"),
                passes_on=True, run=_with_host,
                help="Reserve a host, run the command after --, and wait until the host is back")]),
    Subject("reboot", SERIES, help="Update and reboot managed hosts without an outage", id=False, commands=[
        command("list", "list", columns=fields("started_at", "user", "state", "status")),
        command("show", "get", only=True, run=_show, help="Show the hosts of the newest rolling reboot"),
        command("start", "create", WINDOWS, says="Started. `reboot show` has its progress"),
        *(command(verb, verb, run=_on_newest, says="{state}: {status}")
          for verb in ("pause", "resume", "cancel"))]),
)
# fmt: on
