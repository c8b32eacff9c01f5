"""The mgr module `nfs`. Its exports contain S3 secrets: only `facts_of` them may leave the agent."""

from __future__ import annotations

import errno
import json
import re
import time
from typing import Any

from ..mon_client import MonClient, decoded
from ..protocol.nfs_rules import Export as Export
from ..protocol.nfs_rules import access_of, rules_of, security_of
from ..protocol.problems import CommandError

START_SECONDS = 90


def ask(client: MonClient, words: str, inbuf: bytes = b"", **arguments: Any) -> Any:
    request = {"prefix": f"nfs {words}", **arguments, "format": "json"}
    code, out, message = client.raw(request, inbuf, ["mgr"])
    if code:
        raise CommandError.from_reply(code, message.strip().rpartition("\n")[2])
    return decoded(out)


def is_off(error: CommandError) -> bool:
    return error.code == errno.EOPNOTSUPP


def enable(client: MonClient, cluster: str) -> None:
    """Returns when the module answers. The managers restart if it was off."""
    deadline, enabled = time.monotonic() + START_SECONDS, False
    while True:
        try:
            ask(client, "export ls", cluster_id=cluster)
        except CommandError as error:
            if not enabled and is_off(error):
                client.bytes("mgr module enable", module="nfs")
                enabled = True
            elif not enabled or error.code == errno.ENOENT or time.monotonic() > deadline:
                raise
            time.sleep(0.5)
        else:
            return


def exports(client: MonClient, cluster: str) -> list[Export]:
    """The result includes their secrets."""
    return ask(client, "export ls", cluster_id=cluster, detailed=True) or []


def apply(client: MonClient, cluster: str, export: Export) -> None:
    """The export is sent as the command's input, which Ceph does not log."""
    given = {**export, "sectype": security_of(export) or None}
    if lacks_mount_path(export):
        # Earlier releases ignore it. With `/`, the cephx user would get the whole file system.
        given["fsal"] = {**export["fsal"], "cmount_path": export["path"]}
    ask(client, "export apply", json.dumps(given).encode(), cluster_id=cluster)


def lacks_mount_path(export: Export) -> bool:
    """True for all exports of directories that were made before Ceph 19."""
    return export["fsal"]["name"] == "CEPH" and not export["fsal"].get("cmount_path")


def demanded_user(error: CommandError) -> str | None:
    """The cephx user of the mount path, if `apply` has refused the export's own."""
    found = re.search(r"user_id must be '(nfs\.\S+\.[0-9a-f]{8})'", error.message)
    return found[1] if found else None


def facts_of(export: Export) -> dict[str, Any]:
    fsal = export["fsal"]
    return {
        "nfs_cluster": export["cluster_id"],
        "export_id": export["export_id"],
        "pseudo_path": export["pseudo"],
        "filesystem": fsal.get("fs_name"),
        "s3_user": fsal.get("user_id") if fsal["name"] == "RGW" else None,
        "path": str(export["path"]),
        "access": access_of(export),
        "rules": rules_of(export),
        "security": security_of(export),
        "lacks_mount_path": lacks_mount_path(export),
    }
