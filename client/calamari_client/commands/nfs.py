"""The commands of `nfs` (docs/file-storage.md)."""

from __future__ import annotations

from . import arguments as given
from .arguments import argument, opposite
from .command import command
from .output import Row, fields
from .subjects import Subject


def _clients(text: str) -> list[str]:
    return ["*"] if text == "all" else given.text(text).split(",")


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


ADMITTED = "Admit only these clients, as in 10.0.0.0/24,10.0.1.5. The word all admits everybody"
ACCESS = argument("--clients", "", _clients, ADMITTED), argument("--read-only", action="store_true")

# fmt: off
SUBJECTS = (
    Subject("nfs", "nfs_export", help="NFS exports",
            id=argument("ID", help="The id that `list` shows, such as share/1"), commands=[
        command("list", "list", fixed={"sort": "id"}, columns=fields(
            "id", "pseudo_path", "read_only", "squash", source=_source, clients=_admitted,
            security=_security)),
        command("create", "create", argument("PSEUDO_PATH"), *ACCESS),
        command("update", "update", *ACCESS,
                opposite("--read-write", "read_only", "Allow clients to write"),
                opposite("--replace-rules", "custom_rules", "Drop the export's custom rules"))]),
    Subject("nfs clusters", "nfs_cluster",
            [command("", "list", columns=fields("id", "exports", gateways=_gateways))]),
)
# fmt: on
