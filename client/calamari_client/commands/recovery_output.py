"""What the commands of `recovery` print."""

from __future__ import annotations

from collections.abc import Iterator

from .manual import ServerUrl, manual_lines, unknown_url
from .output import Columns, Row, age, cell, fields, print_rows, printable, verdict_text


def cluster_names(plan: Row) -> dict[str, str]:
    """Return the names of the plan's two clusters by their fsids."""
    return {plan["primary"]: plan["primary_name"], plan["secondary"]: plan["secondary_name"]}


def _direction(plan: Row) -> str:
    """Return the clusters in the order in which most images are copied now."""
    if plan["active"] == plan["secondary"]:
        return f"{plan['secondary_name']} -> {plan['primary_name']}"
    return f"{plan['primary_name']} -> {plan['secondary_name']}"


def _ago(time: str | None, otherwise: str) -> str:
    return f"{age(time)} ago" if time else otherwise


def _when(time: str) -> str:
    return f"{age(time)} ago, at {time}"


def _copy_age(time: str | None) -> str:
    """Return the age rounded up, because a copy must never look newer than it is."""
    if not time:
        return "unknown"
    count, unit = age(time).split()
    return f"up to {int(count) + 1} {unit}"


def _open_operation(plan: Row) -> str | None:
    operation = plan["operation"]
    if operation is None or operation["ended_at"]:
        return None
    return f"{operation['kind']} ({operation['state']})"


PLANS = fields(
    plan="id",
    direction=_direction,
    images="images",
    oldest_copy=lambda plan: _copy_age(plan["oldest_copy"]),
    last_drill=lambda plan: _ago(plan["last_drill"], "never"),
    operation=_open_operation,
    verdict="verdict",
)
OPERATIONS = fields("id", "started_at", "user", "kind", "state", "status")


def _with_owner(image: Row) -> str:
    return f"{image['id']} ({image['owner']})" if image.get("owner") else str(image["id"])


def image_columns(plan: Row) -> Columns:
    names = cluster_names(plan)
    return fields(
        image=_with_owner,
        primary_in=lambda image: [names.get(fsid, fsid) for fsid in image["primary_in"]],
        age_of_copy=lambda image: image["global_id"] and _copy_age(image["copy_time"]),
        verified=lambda image: _ago(image["verified_at"], "never"),
        verdict="verdict",
    )


def print_steps(steps: list[Row]) -> None:
    """Print images of a preview or an operation, without the columns that none of them fills."""
    columns = dict(fields(image=_with_owner, stage="stage"))
    # Until an image is promoted, its status tells the possible loss
    if any(step["lost_since"] and step["stage"] == "done" for step in steps):
        columns |= fields(may_lack_writes_since="lost_since")
    if any(step["kept_as"] for step in steps):
        columns |= fields("kept_as")
    if steps:
        print_rows(steps, columns | dict(fields("status")))


def print_preview(preview: Row, server_url: ServerUrl = unknown_url) -> None:
    print(printable(f"Plan: {preview['headline']}"))
    if lost_at := preview.get("contact_lost_at"):
        print(printable(f"Contact with the other cluster was lost {_when(lost_at)}"))
    print_steps(preview["images"])
    for risk in preview["risks"]:
        print(printable(f"Risk {risk['code']}: {risk['detail']}"))
    for line in manual_lines(preview["risks"], server_url):
        print(printable(line))
    if not preview["risks"]:
        print("No risk was found")


def print_checks(plan: Row) -> None:
    for line in _checks(plan):
        print(printable(line))


def print_plan(plan: Row) -> None:
    for line in (*_summary(plan), *_checks(plan), *_last_operation(plan)):
        print(printable(line))
    for kind, copies in (("directory", plan["directory_copies"]), ("zone", plan["zone_copies"])):
        if copies:
            print()
            ages = fields(age_of_copy=lambda copy: _copy_age(copy["copy_time"]), verdict="verdict")
            print_rows(copies, {kind.upper(): "name", **ages})


def _summary(plan: Row) -> Iterator[str]:
    yield f"{plan['id']}: {verdict_text(plan['verdict'])}"
    is_moved = plan["active"] != plan["primary"]
    normally = f" (normally {plan['primary_name']} is the primary)" if is_moved else ""
    every = plan["drill_every"]
    schedule = f"every {cell('interval', every)}" if every else "on demand"
    facts = {
        **_takeover_facts(plan),
        "direction": _direction(plan) + normally,
        "namespaces": ", ".join(plan["namespaces"]),
        "excluded": ", ".join(plan["excluded"]),
        "mirrored images": str(plan["images"]),
        "mirrors new images": cell("", plan["mirrors_new_images"]),
        "oldest copy": _copy_age(plan["oldest_copy"]),
        "target age": cell("interval", plan["target_age"]),
        "last drill": _ago(plan["last_drill"], "never"),
        "drills": f"{schedule}, reading at most {cell('bytes', plan['drill_budget'])}",
        "last read": _ago(plan["read_at"], "never"),
    }
    yield from (f"  {label + ':':<20}{value}" for label, value in facts.items() if value)


def _takeover_facts(plan: Row) -> dict[str, str]:
    """Return what matters when a cluster is lost. A server of an earlier release has none of it."""
    facts = {}
    if lost := plan.get("lost_cluster"):
        since = f", {_when(plan['contact_lost_at'])}" if plan["contact_lost_at"] else ""
        facts["contact lost"] = cluster_names(plan)[lost] + since
    if "takeover_verdict" in plan:
        facts["takeover"] = verdict_text(plan["takeover_verdict"])
    if plan.get("next_step"):
        facts["next step"] = plan["next_step"]
    return facts


def _checks(plan: Row) -> Iterator[str]:
    if plan["checks"]:
        yield from ("", "Checks")
    first_with: dict[str, str] = {}
    for check in plan["checks"]:
        reason = check["verdict"]["reason"]
        # A lost cluster makes most checks unknown for the same long reason
        first = first_with.setdefault(reason, check["name"])
        if reason and first != check["name"]:
            reason = f"The reason is that of {first}"
        yield f"  {check['verdict']['state']:<9}{check['name']:<14}{reason}".rstrip()
        for command in check["commands"]:
            yield from (f"      {line}" for line in command.splitlines())


def _last_operation(plan: Row) -> Iterator[str]:
    if operation := plan["operation"]:
        yield from ("", "Last operation")
        yield f"  {operation['headline']} ({operation['user']}, {age(operation['started_at'])} ago)"
        yield f"  {operation['state']}: {operation['status']}"
