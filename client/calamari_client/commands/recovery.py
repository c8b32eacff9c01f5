"""`recovery`: recovery plans, their drills, and the moves between their clusters (docs/recovery.md)."""

from __future__ import annotations

import argparse
import time
from contextlib import redirect_stdout
from typing import Any

from ..errors import ClientError, CommandError, OutcomeUnknown, RequestFailed
from ..waiting import POLL_INTERVAL, POLL_TIMEOUT
from . import judging, rbd_arguments
from . import recovery_output as output
from .arguments import argument, local, switch
from .asking import is_interactive, require_yes
from .calls import Calls
from .command import command
from .output import Row, print_rows, tell
from .subjects import Subject

PLAN = "recovery_plan"


def _create(options: argparse.Namespace, calls: Calls) -> None:
    plan = calls.send(PLAN, "create", fields=options.fields).data
    tell(f"The plan {plan['id']} is created")
    if plan["namespaces"]:
        tell(
            f"To peer its pools and mirror its images: {calls.program} recovery set-up {plan['id']}"
        )


def _show(options: argparse.Namespace, calls: Calls) -> Row:
    plan: Row = calls.read(PLAN, options.id)
    output.print_plan(plan)
    return plan


def _check(options: argparse.Namespace, calls: Calls) -> Row:
    plan: Row = calls.send(PLAN, "check", options.id).data
    calls.status = judging.conclude(options, plan["verdict"])
    output.print_plan(plan)
    return plan


def _images(options: argparse.Namespace, calls: Calls) -> Any:
    images = calls.read(PLAN, options.id, "images")
    print_rows(images, output.image_columns(calls.read(PLAN, options.id)))
    return images


def _operations(options: argparse.Namespace, calls: Calls) -> Any:
    operations = calls.read(PLAN, options.id, "operations")
    if options.operation is None:
        print_rows(operations, output.OPERATIONS)
        return operations
    found = [row for row in operations if row["id"].startswith(options.operation)]
    if not found:
        raise CommandError(f"{options.id} has no operation {options.operation}", code="not_found")
    if len(found) > 1:
        raise CommandError(f"Several operations begin with {options.operation}", code="ambiguous")
    tell(f"{found[0]['headline']}\n{found[0]['state']}: {found[0]['status']}")
    output.print_steps(found[0]["images"])
    return found[0]


def _preview(options: argparse.Namespace, calls: Calls) -> Row:
    preview: Row = calls.send(PLAN, "preview", options.id, options.fields).data
    output.print_preview(preview, calls.server_url)
    return preview


def _set_up(options: argparse.Namespace, calls: Calls) -> None:
    """Run the set-up, and print the checks, which have the commands for what it could not do."""
    _run(options, calls)
    if not options.no_wait:
        output.print_checks(calls.send(PLAN, "check", options.id).data)


def _move(options: argparse.Namespace, calls: Calls) -> Any:
    """Print the preview of a switch, failover or failback, and then run it."""
    selection = {name: options.fields.get(name) for name in ("to", "images")}
    kind = options.shared.operation
    preview: Row = calls.send(PLAN, "preview", options.id, {"kind": kind, **selection}).data
    if options.dry_run:
        output.print_preview(preview, calls.server_url)
        return preview
    with redirect_stdout(calls.progress):
        output.print_preview(preview, calls.server_url)
    calls.progress.flush()
    # Without this, a cluster that returns or fails meanwhile could reverse the direction
    options.fields["to"] = preview["to"]
    if is_interactive() and not (options.yes or options.ask):
        _confirm(options, preview)
    return _run(options, calls)


def _confirm(options: argparse.Namespace, preview: Row) -> None:
    """Ask, and accept the risks only as far as the preview has shown them. Raises CommandError."""
    risks = preview["risks"]
    question = "Go on?"
    if risks:
        question = f"Accept {'this risk' if len(risks) == 1 else 'these risks'}, and go on?"
    require_yes(question)
    shown = [entry for risk in risks for entry in risk["accept"]]
    options.fields["accept_risks"] = [*options.fields.get("accept_risks", ()), *shown]


def _run(options: argparse.Namespace, calls: Calls) -> None:
    """Send the command, and follow its operation. Raises RequestFailed and OutcomeUnknown."""
    verb = options.shared.operation
    operation: Row = calls.send(PLAN, verb, options.id, options.fields).data
    progress = f"`{calls.program} recovery show {options.id}` has its progress"
    if options.no_wait:
        tell(f"{operation['headline']}: {operation['state']}. {progress}")
        return
    try:
        operation = _follow(calls, options.id, operation, progress)
    except KeyboardInterrupt:
        detail = f"The operation goes on in the background. {progress}"
        raise OutcomeUnknown(detail, code="interrupted") from None
    calls.results = [operation]
    steps = operation["images"]
    output.print_steps([step for step in steps if step["stage"] != "done" or step["kept_as"]])
    if verb != "cancel" or operation["state"] == "halted":
        _require_success(calls, options.id, operation)


def _follow(calls: Calls, plan: str, operation: Row, progress: str) -> Row:
    """Report each status until the operation ends or halts, and return it with its images."""
    began = time.monotonic()
    said = ""
    calls.say(operation["headline"])
    while True:
        if operation["status"] != said:
            said = operation["status"]
            calls.say(f"  {said}")
        if _has_stopped(operation):
            return operation
        if calls.timeout is not None and time.monotonic() - began >= calls.timeout:
            detail = f"The operation has not ended yet, and goes on in the background. {progress}"
            raise OutcomeUnknown(detail, code="still_running")
        time.sleep(POLL_INTERVAL)
        try:
            operation = _read_operation(calls, plan, operation["id"])
        except ClientError as error:
            raise OutcomeUnknown(
                f"The operation has begun, but cannot be followed: {error}"
            ) from error


def _has_stopped(operation: Row) -> bool:
    return bool(operation["ended_at"]) or operation["state"] == "halted"


def _read_operation(calls: Calls, plan: str, identifier: str) -> Row:
    """Read an operation. Its images, which may be thousands, are read only once it has stopped."""
    latest: Row | None = calls.send(PLAN, "get", plan, timeout=POLL_TIMEOUT).data["operation"]
    if latest and latest["id"] == identifier and not _has_stopped(latest):
        return latest
    operations: list[Row] = calls.read(PLAN, plan, "operations")
    for operation in operations:
        if operation["id"] == identifier:
            return operation
    raise CommandError("The plan no longer lists it", code="not_found")


def _require_success(calls: Calls, plan: str, operation: Row) -> None:
    status = operation["status"].rstrip(".")
    if operation["state"] == "halted":
        program = f"{calls.program} recovery"
        advice = f"Run `{program} resume {plan}` to try again, or `{program} cancel {plan}`"
        raise RequestFailed(f"The operation has halted: {status}. {advice}", code="halted")
    if operation["state"] == "incomplete":
        raise RequestFailed(status, code="incomplete")
    if operation["state"] == "cancelled":
        raise RequestFailed(status, code="cancelled")
    stages = {step["stage"] for step in operation["images"]}
    if "differs" in stages:
        raise RequestFailed(status, code="copy_differs")
    if operation["kind"] == "drill" and stages == {"skipped"}:
        raise OutcomeUnknown(f"The drill has proved nothing: {status}", code="not_compared")


NAME = argument("PLAN", "id", help="The name of the plan")
NO_WAIT = switch("--no-wait", "Return at once, and let the operation go on in the background")
IMAGES = argument(
    "--image",
    "images",
    rbd_arguments.image,
    "Only this image, as pool/image or pool/namespace/image. Repeat it for several",
    action="append",
    metavar="IMAGE",
)
TO = argument("--to", metavar="CLUSTER")
MOVING = (
    IMAGES,
    TO,
    switch("--dry-run", "Only show each image's possible loss, and the risks"),
    switch("--yes", "Do not ask on a terminal. A risk still has to be accepted"),
    NO_WAIT,
)
NAMESPACES = argument("--namespaces", parse=rbd_arguments.namespaces)
CLUSTERS = (
    argument("--primary", metavar="CLUSTER"),
    argument("--secondary", metavar="CLUSTER"),
)
OPERATION = local(
    "OPERATION", "Show the images of the operation whose id begins like this", nargs="?"
)

# fmt: off
SUBJECTS = (
    Subject("recovery", PLAN, help="Disaster recovery: verify mirrored images, switch and fail over", id=NAME, commands=[
        command("list", "list", columns=output.PLANS, help="List the recovery plans"),
        command("show", "get", run=_show, help="Show whether a plan is ready, and each of its checks"),
        command("create", "create", argument("PLAN", "name"), *CLUSTERS, NAMESPACES, run=_create),
        command("update", "update", NAMESPACES, says="The plan {id} is changed"),
        command("delete", "delete", says="The plan {id} is deleted. Its images are still mirrored"),
        command("check", "check", *judging.OPTIONS, run=_check, audited=False),
        command("images", "get images", run=_images),
        command("operations", "get operations", OPERATION, run=_operations),
        command("set-up", "set_up", NO_WAIT, run=_set_up),
        command("drill", "drill", IMAGES, NO_WAIT, run=_run),
        *(command(verb, verb, *MOVING, run=_move) for verb in ("switch", "failover", "failback")),
        command("preview", "preview", argument("KIND", "kind"), IMAGES, TO, run=_preview, audited=False),
        *(command(verb, verb, NO_WAIT, run=_run) for verb in ("resume", "cancel"))]),
)
# fmt: on
