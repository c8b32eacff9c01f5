"""The columns of `rbd`."""

from __future__ import annotations

from .output import Row, age, cell, fields
from .rbd_arguments import typed


def _id(row: Row) -> str:
    return typed(row["id"])


def _owner(row: Row) -> str | None:
    owner = row["owner"]
    return (
        owner and f"{owner['kind']} {'/'.join(filter(None, (owner['namespace'], owner['name'])))}"
    )


def _mirrored(mirroring: Row) -> str:
    """An older server tells neither `copy_time` nor `problem`."""
    old = "age of the copy unknown"
    if since := mirroring.get("copy_time"):
        count, unit = age(since).split()
        old = f"copy up to {int(count) + 1} {unit} old"
    state = "mirrored, not primary" if mirroring["primary"] is False else "mirrored"
    return ", ".join(filter(None, (state, old, (mirroring.get("problem") or "").replace("_", " "))))


def _notes(row: Row) -> str:
    mirroring, parent, group = row["mirroring"], row["parent"], row.get("group")
    notes = (
        row["error"],
        row["unfinished"] and f"unfinished {row['unfinished']}",
        row["migration"] and f"migration {row['migration']}",
        group and f"in group {group['name'] or group['group_id']}",
        *("encrypted" for it in row.get("restrictions", ()) if it["code"] == "encrypted_clone"),
        row["locked"] and "locked",
        mirroring and _mirrored(mirroring),
        parent
        and (f"clone of {typed(parent['id'])}@{parent['snapshot']}" if parent["id"] else "clone"),
    )
    return "; ".join(filter(None, notes))


def problem_of(row: Row) -> str | None:
    if not (problem := row["problem"]):
        return None
    return f"{problem['message']}" + (f" (fix: {problem['fix']})" if problem["fix"] else "")


def _covered(row: Row) -> str:
    place = {None: " (all namespaces)", "": ""}.get(row["namespace"], f"/{row['namespace']}")
    return typed(row["image"]) if row["image"] else str(row["pool"] + place)


IMAGES = fields(
    image=_id,
    size="size",
    used="used_bytes",
    snapshots="snapshots",
    last_opened="last_opened",
    owner=_owner,
    notes=_notes,
)
ID = fields(id=_id)
TRASH = {
    **ID,
    **fields("name", "size", "deleted_at", "expires_at", "source", "clones"),
    **fields(used="used_bytes", purge_error="purge_error"),
}
SNAPSHOTS = {**ID, **fields("size", "created_at", "kind", "protected", "clones")}
NAMESPACES = {
    **ID,
    **fields("images", "size", "used_bytes", "trash_images", "mirroring", problem=problem_of),
}
SCHEDULES = fields(
    "id",
    images=_covered,
    every="interval",
    keep="keep",
    next_run=lambda row: cell("next_run", row["next_run"]) if row["enabled"] else "paused",
    last_run="last_run",
    state="state",
    problems="problem_count",
    error="error",
    warning=lambda row: row.get("warning"),
)
CLIENTS = fields("address", "client", "user", "watching", "locked")
USAGE = fields("snapshot", provisioned="provisioned_size", used="used_size")
SITES = fields("site_name", "state", "last_update", "description")
TREE = fields(
    image=lambda node: "  " * node["depth"] + _id(node),
    in_trash=lambda node: node["in_trash"] and f"yes, was {node['name']}",
    from_snapshot=lambda node: f"{node['snapshot'] or ''}{' (deleted)' * node['snapshot_deleted']}",
    used="used_bytes",
    owner=_owner,
)
