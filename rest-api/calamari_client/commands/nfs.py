"""The commands of `nfs` (docs/nfs.md)."""

from __future__ import annotations

from . import arguments as given
from .arguments import argument, flag
from .output import Row, fields
from .parsers import AddCommand, Group
from .resource_command import add_subject, on


def _clients(text: str) -> dict[str, list[str]]:
    return {"clients": [] if text == "all" else given.words(text)}


def _source(row: Row) -> str:
    if row["filesystem"]:
        return f"{row['filesystem']}:{row['path']}"
    return f"bucket {row['bucket']}" if row["bucket"] else f"all buckets of {row['s3_user']}"


def _admitted(row: Row) -> object:
    if not row["custom_rules"]:
        return row["clients"] or "all"
    rules = [
        f"{','.join(it['clients']) or 'nobody'}({it['access']},squash={it['squash']})"
        for it in row.get("rules", ())
    ]
    return " ".join(["custom rules", *rules])


def _security(row: Row) -> list[str]:
    """An older server has none of these fields."""
    return [*filter(row.get, ("public", "behind_proxy")), *row.get("security", ())]


def _gateways(row: Row) -> list[str]:
    return [f"{it['host']}:{it['port']} ({it['state']})" for it in row["gateways"]]


EXPORT = argument("ID", "as in `list`, such as share/1")
ACCESS = (
    argument("--clients", "such as 10.0.0.0/24,10.0.1.5; `all` admits everybody", _clients),
    argument("--squash", "who is anonymous: none, root, root_id or all"),
    flag("--read-only", "clients cannot write"),
)
EXPORTS = fields(
    "id", "pseudo_path", "read_only", "squash", source=_source,
    clients=_admitted, security=_security,
)  # fmt: skip

export = on("nfs_export")
# fmt: off
COMMANDS = (
    on("nfs_cluster")("clusters", "List NFS clusters and their gateways", "list",
                      columns=fields("id", "exports", gateways=_gateways)),
    export("list", "List exports", "list", *given.SORT, columns=EXPORTS),
    export("show", "Show an export, with its mount command", "get", EXPORT),
    export("create", "Export a directory, a subvolume or a bucket", "create",
           argument("PSEUDO_PATH", "what clients mount, such as /projects"),
           argument("--nfs-cluster", "needed if there are several"),
           argument("--filesystem", "export a directory of this file system"),
           argument("--path", "that directory; by default /"),
           argument("--subvolume", "such as shared/_nogroup/projects"),
           argument("--bucket", "its name"), *ACCESS),
    export("update", "Change who may do what", "update", EXPORT, *ACCESS,
           flag("--read-write", "clients can write", "read_only", False),
           flag("--replace-rules", "drop its custom rules", "custom_rules", False)),
    export("remove", "Delete an export; its data stays", "delete", EXPORT),
)
# fmt: on


def add_commands(group: Group, command: AddCommand) -> None:
    add_subject(group, command, "nfs", "NFS exports", COMMANDS, {})
