"""NFS exports: the agent's commands `calamari nfs …` (docs/nfs.md).

Each change gets the `export` that it was planned for, as `module.facts_of` has it, so that it can
be repeated, and never affects a later export with the same id.
"""

from __future__ import annotations

import errno
from typing import Any

from ..answers import contains
from ..mon_client import MonClient
from ..own_commands import Arguments, commands_of
from ..problems import CommandError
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
    """The name of each, and whether it may have exports."""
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
    given["squash"] = module.squash_word(access)
    if _at_pseudo_path(client, wanted) is None:
        try:
            module.ask(client, f"export create {'cephfs' if 'fsname' in given else 'rgw'}", **given)
        except CommandError as error:
            raise _explained(error, wanted["path"]) from error
    made = _at_pseudo_path(client, wanted)
    if not (made and contains(module.facts_of(made), wanted) and module.access_of(made) == access):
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
    if module.access_of(export) not in (arguments["before"], access):
        raise _changed_meanwhile(planned)
    cluster, is_bucket = planned["nfs_cluster"], not planned["filesystem"]
    if is_bucket:
        pool.clusters(client)  # a missing cap must show before anything has changed
    if module.access_of(export) != access:
        try:
            module.apply(client, cluster, module.with_access(export, access))
        except CommandError:
            # For a bucket, the module stores the export and then asks the orchestrator to restart
            # the gateways instead of notifying them. That fails if there is none, or it refuses.
            stored = _at_pseudo_path(client, planned)
            if not (is_bucket and stored and module.access_of(stored) == access):
                raise
    if is_bucket:
        pool.reload_gateways(client, cluster)


def _remove(client: MonClient, arguments: Arguments) -> None:
    planned = arguments["export"]
    export = _at_pseudo_path(client, planned)
    if export is None:
        return
    if not contains(module.facts_of(export), planned):
        raise _changed_meanwhile(planned)
    module.ask(client, "export rm", cluster_id=export["cluster_id"], pseudo_path=export["pseudo"])


def _at_pseudo_path(client: MonClient, export: Arguments) -> module.Export | None:
    found = module.exports(client, export["nfs_cluster"])
    return next((each for each in found if each["pseudo"] == export["pseudo_path"]), None)


def _changed_meanwhile(export: Arguments) -> CommandError:
    message = f"The export {export['pseudo_path']} changed after this request was made"
    return CommandError(errno.EBUSY, message)


COMMANDS = commands_of(
    "calamari nfs", {"ls": _list, "create": _create, "update": _update, "rm": _remove}
)
