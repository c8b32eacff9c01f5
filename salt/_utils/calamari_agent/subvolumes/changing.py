"""Changes of subvolumes, groups and snapshots. Each checks first, so it can be repeated."""

from __future__ import annotations

import contextlib
import errno

from ..mon_client import MonClient
from ..own_commands import Arguments
from ..protocol.problems import CommandError
from ..protocol.subvolumes import CLONING, NO_GROUP, SubvolumeId
from . import access, mgr
from .mgr import unless_missing
from .reading import Details, details_of, snapshot_names, snapshot_of


def create_group(client: MonClient, place: SubvolumeId, arguments: Arguments) -> None:
    """Ceph would reset the mode, owner and pool of an existing group."""
    if unless_missing(place, client, "subvolumegroup getpath") is None:
        mgr.run(place, client, "subvolumegroup create")


def remove_group(client: MonClient, place: SubvolumeId, arguments: Arguments) -> None:
    """Ceph refuses unless it is empty."""
    unless_missing(place, client, "subvolumegroup rm")


def create(client: MonClient, place: SubvolumeId, arguments: Arguments) -> None:
    """Ceph would apply the settings to an existing subvolume, so the agent checks first."""
    wanted, isolated = arguments["settings"], arguments["namespace_isolated"]
    found = details_of(client, place)
    if found is None:
        mgr.run(
            place,
            client,
            "subvolume create",
            size=wanted["quota_bytes"],
            pool_layout=wanted.get("data_pool"),
            uid=wanted.get("uid"),
            gid=wanted.get("gid"),
            mode=wanted["mode"],
            namespace_isolated=isolated or None,
        )
    elif any(found.get(key) != wanted[key] for key in wanted) or (
        isolated and not found["pool_namespace"]
    ):
        raise _taken(place)


def clone(client: MonClient, place: SubvolumeId, arguments: Arguments) -> None:
    found = details_of(client, place)
    if found is not None:
        if found["clone_of"] != arguments["clone_of"]:
            # Before Ceph 20, a complete clone does not tell its source
            raise _taken(place, ". If this request was interrupted, that may be its clone")
        return
    source, _, snapshot = arguments["clone_of"].rpartition("/")
    held = snapshot_of(client, SubvolumeId.of(source), snapshot)
    if held and held["created"] != arguments.get("created", held["created"]):
        raise _changed(f"The snapshot {arguments['clone_of']} was replaced")
    mgr.run(
        SubvolumeId.of(source),
        client,
        "subvolume snapshot clone",
        snap_name=snapshot,
        target_sub_name=place.name,
        target_group_name=None if place.group == NO_GROUP else place.group,
    )


def cancel_clone(client: MonClient, place: SubvolumeId, arguments: Arguments) -> None:
    found = details_of(client, place)
    if found is None or found["clone_of"] != arguments["clone_of"] or found["path"]:
        raise CommandError(errno.EBUSY, f"{place} is no longer being cloned")
    if found["state"] in CLONING:
        mgr.run(place, client, "clone cancel")


def resize(client: MonClient, place: SubvolumeId, arguments: Arguments) -> None:
    found, quota = _planned(client, place, arguments), arguments["quota_bytes"]
    if found["quota_bytes"] == quota:
        return
    if found["quota_bytes"] != arguments["before"]:
        raise _changed(f"The quota of {place} changed")
    no_shrink = None if arguments["allow_below_used"] else True
    mgr.run(place, client, "subvolume resize", new_size=str(quota or "inf"), no_shrink=no_shrink)


def authorize(client: MonClient, place: SubvolumeId, arguments: Arguments) -> None:
    access.authorize(client, place, _planned(client, place, arguments), arguments)


def deauthorize(client: MonClient, place: SubvolumeId, arguments: Arguments) -> None:
    _planned(client, place, arguments)
    access.revoke(client, place, arguments["user"])


def remove(client: MonClient, place: SubvolumeId, arguments: Arguments) -> None:
    """Also deletes the confirmed `snapshots`, and the users that Calamari created for it."""
    if details_of(client, place) is None:
        return
    found = _planned(client, place, arguments)
    snapshots = snapshot_names(client, place, found)
    if found["state"] != arguments["state"] or set(snapshots) - set(arguments["snapshots"]):
        raise _changed(f"The state or the snapshots of {place} changed")
    if arguments["only_if_empty"] and not found.get("never_written"):
        raise _changed(f"{place} was written to")
    for name in snapshots:
        _require_no_clones(place, snapshot_of(client, place, name))
    for name in snapshots:
        _delete_snapshot(client, place, name)
    for user in access.authorized(client, place, {}) if found["path"] else ():
        with contextlib.suppress(access.NotOursError):
            access.revoke(client, place, user)
    if found["state"] != "snapshot-retained":  # which has gone with its last snapshot
        mgr.run(place, client, "subvolume rm", force=None if found["path"] else True)


def create_snapshot(client: MonClient, place: SubvolumeId, arguments: Arguments) -> None:
    if arguments["name"] not in snapshot_names(client, place, _planned(client, place, arguments)):
        mgr.run(place, client, "subvolume snapshot create", snap_name=arguments["name"])


def remove_snapshot(client: MonClient, place: SubvolumeId, arguments: Arguments) -> None:
    found = snapshot_of(client, place, arguments["name"])
    if found is None:
        return
    if found["created"] != arguments["created"]:
        raise _changed(f"The snapshot {place}/{found['name']} was replaced")
    _require_no_clones(place, found)
    _delete_snapshot(client, place, arguments["name"])


def _delete_snapshot(client: MonClient, place: SubvolumeId, name: str) -> None:
    """The manager first rewrites the subvolume's metadata file, which fails in a full pool. `force`
    goes on after that, and ignores a snapshot that is gone. It does not override pending clones."""
    mgr.run(place, client, "subvolume snapshot rm", snap_name=name, force=True)


def _require_no_clones(place: SubvolumeId, snapshot: Details | None) -> None:
    if snapshot and snapshot["has_pending_clones"]:
        message = f"{place}/{snapshot['name']} is being cloned: wait for the clones, or cancel them"
        raise CommandError(errno.EBUSY, message)


def _planned(client: MonClient, place: SubvolumeId, arguments: Arguments) -> Details:
    """The subvolume that the request was made for, not a later one of its name."""
    found = details_of(client, place)
    if found is None or found["path"] != arguments["path"]:
        raise _changed(f"{place} was deleted or replaced")
    return found


def _changed(what: str) -> CommandError:
    return CommandError(errno.EBUSY, f"{what} after this request was made")


def _taken(place: SubvolumeId, more: str = "") -> CommandError:
    return CommandError(errno.EEXIST, f"{place} exists already, and is left as it is{more}")
