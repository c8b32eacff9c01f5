"""The mgr module `nfs`. Its exports contain S3 secrets: only `facts_of` them may leave the agent."""

from __future__ import annotations

import errno
import json
import time
from collections.abc import Mapping
from typing import Any

from ..mon_client import MonClient, decoded
from ..problems import CommandError

Export = dict[str, Any]
START_SECONDS = 90
_SQUASH = {
    "root": ("root", "root_squash", "rootsquash"),
    "root_id": ("rootid", "root_id_squash", "rootidsquash"),
    "all": ("all", "all_squash", "allsquash", "all_anonymous", "allanonymous"),
}
"""Ganesha's synonyms. All other values mean `none`."""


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
    """With their secrets."""
    return ask(client, "export ls", cluster_id=cluster, detailed=True) or []


def apply(client: MonClient, cluster: str, export: Export) -> None:
    """As the command's input, which Ceph does not log."""
    ask(client, "export apply", json.dumps(export).encode(), cluster_id=cluster)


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
    }


def access_of(export: Export) -> dict[str, Any]:
    """`custom`: the other members cannot express its rules, and describe the widest access."""
    rules = [
        (
            (rule.get("access_type") or export["access_type"]).lower(),
            _squash(rule.get("squash") or export["squash"]),
            [str(address) for address in rule["addresses"]],
        )
        for rule in export["clients"]
    ]
    if export["access_type"].lower() != "none":
        rules.append((export["access_type"].lower(), _squash(export["squash"]), []))
    granting = [rule for rule in rules if rule[0] != "none"]
    addresses = [rule[2] for rule in granting]
    squashes = {rule[1] for rule in granting}
    return {
        "read_only": all(rule[0] != "rw" for rule in granting),
        "squash": next((it for it in ("none", "root_id", "root") if it in squashes), "all"),
        "clients": [it for some in addresses for it in some] if all(addresses) else [],
        "custom": len(rules) != 1 or not granting,
    }


def with_access(export: Export, access: Mapping[str, Any]) -> Export:
    """The same form as `nfs export create` writes."""
    rule = {"access_type": "RO" if access["read_only"] else "RW", "squash": squash_word(access)}
    if not access["clients"]:
        return {**export, **rule, "clients": []}
    rules = [{**rule, "addresses": access["clients"]}]
    return {**export, "access_type": "none", "squash": "none", "clients": rules}


def squash_word(access: Mapping[str, Any]) -> str:
    return str(access["squash"]).replace("_", "")


def _squash(word: str) -> str:
    return next((name for name, words in _SQUASH.items() if word.lower() in words), "none")
