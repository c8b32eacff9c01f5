"""NFS exports: the agent's commands `calamari nfs …` (docs/file-storage.md).

Each change gets the `export` that it was planned for, as `module.facts_of` has it, so that it can
be repeated, and never affects a later export with the same id.
"""

from __future__ import annotations

import errno
from typing import Any

from ..mon_client import MonClient
from ..own_commands import Arguments, commands_of
from ..protocol import nfs_rules
from ..protocol.answers import contains
from ..protocol.problems import CommandError
from . import gateways, module, pool


def _list(client: MonClient, arguments: Arguments) -> Any:
    clusters = _clusters(client)
    try:
        found = [it for name in clusters if clusters[name] for it in module.exports(client, name)]
    except CommandError as error:
        if not module.is_off(error):
            raise
        message = "The exports cannot be read while the mgr module nfs is off"
        raise CommandError(errno.EIO, f"{message} (fix: ceph mgr module enable nfs)") from error
    users = {it["fsal"].get("user_id") for it in found if it["fsal"].get("fs_name")}
    return {
        "clusters": sorted(clusters),
        "exports": [module.facts_of(each) for each in found],
        "cephx_users": sorted(f"client.{user}" for user in users if user),
        "credentials": {f"{it['cluster_id']}/{it['export_id']}": _credential(it) for it in found},
        "services": gateways.listed(client) if clusters and arguments.get("services") else {},
    }


def _credential(export: module.Export) -> str:
    fsal = export["fsal"]
    return str(fsal.get("access_key_id") or f"client.{fsal.get('user_id')}")


def _clusters(client: MonClient) -> dict[str, bool]:
    """The name of each NFS cluster, and whether it may have exports."""
    if not pool.exists(client):
        return {}
    try:
        names = module.ask(client, "cluster ls") or []
    except CommandError as error:
        if module.is_off(error) or "No orchestrator" in error.message:
            return pool.clusters(client)
        raise
    # Ceph 16 prints lines, and a name may look like a number
    return dict.fromkeys(names if isinstance(names, list) else str(names).split(), True)


def _create(client: MonClient, arguments: Arguments) -> None:
    wanted, access = arguments["export"], arguments["access"]
    cluster = wanted["nfs_cluster"]
    module.enable(client, cluster)
    given = {"cluster_id": cluster, "pseudo_path": wanted["pseudo_path"]}
    if wanted["filesystem"]:
        given |= {"fsname": wanted["filesystem"], "path": wanted["path"]}
    else:
        given["bucket"] = wanted["path"]
    given["readonly"] = access["read_only"]
    if access["clients"]:
        given["client_addr"] = access["clients"]
    given["squash"] = nfs_rules.squash_word(access)
    if _at_pseudo_path(client, wanted) is None:
        try:
            module.ask(client, f"export create {'cephfs' if 'fsname' in given else 'rgw'}", **given)
        except CommandError as error:
            raise _explained(error, wanted["path"]) from error
    made = _at_pseudo_path(client, wanted)
    if not (
        made and contains(module.facts_of(made), wanted) and nfs_rules.access_of(made) == access
    ):
        raise CommandError(errno.EEXIST, f"Another export has taken {wanted['pseudo_path']}")


def _explained(error: CommandError, bucket: str) -> CommandError:
    if "Failed to fetch owner" in error.message:
        why = f"There is no bucket {bucket}, or the active manager cannot run radosgw-admin"
        return CommandError(errno.ENOENT, why)
    if "list index out of range" in error.message:
        return CommandError(errno.EINVAL, f"The owner of {bucket} has no S3 key: create one")
    return error


def _update(client: MonClient, arguments: Arguments) -> None:
    planned, access = arguments["export"], arguments["access"]
    export = _at_pseudo_path(client, planned)
    if export is None or not contains(module.facts_of(export), planned):
        raise _changed_meanwhile(planned)
    held, before = nfs_rules.access_of(export), arguments["before"]
    more = {"rules": nfs_rules.rules_of(export)} if "rules" in before else {}
    if held != access and held | more != before:
        raise _changed_meanwhile(planned)
    changed = nfs_rules.with_access(export, access)
    if not planned["filesystem"]:
        _apply_with_restart(client, planned, changed if held != access else None)
    elif held != access:
        try:
            module.apply(client, planned["nfs_cluster"], changed)
        except CommandError as error:
            if not (user := module.demanded_user(error)):
                raise
            changed["fsal"] = {**changed["fsal"], "user_id": user}
            _apply_with_restart(client, planned, changed)


def _apply_with_restart(
    client: MonClient, planned: Arguments, export: module.Export | None
) -> None:
    """For a bucket or another cephx user, the module stores the export and then asks the
    orchestrator to restart the gateways instead of notifying them. That fails if there is none, or
    it refuses. `export` is None if an earlier attempt has stored it."""
    pool.clusters(client)  # a missing cap must show before anything has changed
    if export:
        try:
            module.apply(client, planned["nfs_cluster"], export)
        except CommandError:
            stored = _at_pseudo_path(client, planned)
            if not (stored and nfs_rules.rules_of(stored) == nfs_rules.rules_of(export)):
                raise
    pool.reload_gateways(client, planned["nfs_cluster"])


def _remove(client: MonClient, arguments: Arguments) -> None:
    planned = arguments["export"]
    export = _at_pseudo_path(client, planned)
    if export is None:
        return
    if not contains(module.facts_of(export), planned):
        raise _changed_meanwhile(planned)
    cluster = export["cluster_id"]
    try:
        module.ask(client, "export rm", cluster_id=cluster, pseudo_path=export["pseudo"])
    except CommandError as error:
        if "cmount_path" not in error.message:
            raise
        old = [
            it["pseudo"] for it in module.exports(client, cluster) if module.lacks_mount_path(it)
        ]
        message = (
            f"Ceph cannot delete a CephFS export while {cluster} has exports from before Ceph 19:"
            f" {', '.join(old)} (fix: change the access of each, or give it to `ceph nfs export"
            " apply` with a cmount_path and no user_id; both restart the gateways)"
        )
        raise CommandError(errno.EINVAL, message) from error


def _at_pseudo_path(client: MonClient, export: Arguments) -> module.Export | None:
    found = module.exports(client, export["nfs_cluster"])
    return next((each for each in found if each["pseudo"] == export["pseudo_path"]), None)


def _changed_meanwhile(export: Arguments) -> CommandError:
    message = f"The export {export['pseudo_path']} changed after this request was made"
    return CommandError(errno.EBUSY, message)


COMMANDS = commands_of(
    "calamari nfs", {"ls": _list, "create": _create, "update": _update, "rm": _remove}
)
