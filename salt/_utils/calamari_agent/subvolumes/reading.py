"""Names and details of subvolumes and their snapshots."""

from __future__ import annotations

import errno
import re
import time
from typing import Any

from ..mon_client import MonClient
from ..own_commands import Arguments
from ..protocol.problems import CommandError
from ..protocol.subvolumes import NO_GROUP, SubvolumeId, not_serving
from . import mgr
from .mgr import serving, unless_missing

Details = dict[str, Any]
TIME_LIMIT = 8.0
"""Seconds after which no more details are read. The caller asks again for the rest."""
_ABOUT_ONE = (errno.EINVAL, errno.EIO, errno.EOPNOTSUPP, errno.ENODATA, errno.ENOTDIR)
"""Errors that a damaged subvolume causes, and that say nothing about the others."""
_CSI = "csi.storage.k8s.io/"
_OF_CSI = re.compile(r".*[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}")
"""ceph-csi names a subvolume by a prefix of the user's choice and a UUID. Asking for the metadata
of any other would double its cost."""


def names(client: MonClient, arguments: Arguments) -> Any:
    """The subvolumes by file system and group; None for a file system without an active MDS."""
    return {name: _groups_of(client, name) if up else None for name, up in serving(client).items()}


def _groups_of(client: MonClient, filesystem: str) -> dict[str, list[str]]:
    found = {}
    for group in {NO_GROUP, *mgr.names(SubvolumeId(filesystem), client, "subvolumegroup ls")}:
        listed = unless_missing(SubvolumeId(filesystem, group), client, "subvolume ls")
        if listed is not None or group == NO_GROUP:
            found[group] = [each["name"] for each in listed or ()]
    return found


def details(client: MonClient, arguments: Arguments) -> Any:
    """Reads as many of `ids` as the time allows. Metadata is skipped if `known` has the path."""
    serves, deadline = serving(client), time.monotonic() + TIME_LIMIT
    found: dict[str, Details | None] = {}
    down = None
    for identifier in arguments["ids"]:
        place = SubvolumeId.of(identifier)
        if place.filesystem not in serves:
            found[identifier] = None
        elif not serves[place.filesystem]:
            down = not_serving(place.filesystem)
        elif not found or time.monotonic() < deadline:
            known = arguments.get("known", {}).get(identifier)
            found[identifier] = _with_metadata(client, place, known)
    return {"found": found, "down": down}


def _with_metadata(client: MonClient, place: SubvolumeId, known_path: str | None) -> Details | None:
    try:
        found = details_of(client, place)
    except CommandError as error:
        if error.code not in _ABOUT_ONE:
            raise
        return {"state": "unreadable", "path": None, "error": error.message}
    if found and found["path"] not in (None, known_path) and _OF_CSI.fullmatch(place.name):
        try:
            metadata = unless_missing(place, client, "subvolume metadata ls") or {}
        except CommandError as error:
            if error.code not in _ABOUT_ONE:  # before Ceph 16.2.11 there is no such command
                raise
            metadata = {}
        found["csi"] = {key[len(_CSI) :]: metadata[key] for key in metadata if key.startswith(_CSI)}
    return found


def details_of(client: MonClient, place: SubvolumeId) -> Details | None:
    """None if it does not exist. Its `path` ends with a UUID, so it tells two subvolumes of the
    same name apart; it is None unless the state is `complete`."""
    try:
        info = unless_missing(place, client, "subvolume info")
    except CommandError as error:
        if error.code != errno.EAGAIN:
            raise
        status = unless_missing(place, client, "clone status")
        if status and status["status"]["state"] == "complete":
            info = unless_missing(place, client, "subvolume info")
        else:
            return status and _of_clone(status["status"])
    if info is None:
        return None
    quota = info.get("bytes_quota")
    return {
        "state": info.get("state", "complete"),
        "path": info.get("path"),
        "quota_bytes": quota if isinstance(quota, int) else None,
        "used_bytes": info.get("bytes_used"),
        "mode": f"{info['mode'] & 0o7777:o}" if "mode" in info else None,
        "clone_of": _source(info.get("source")),
        "created": info.get("created_at"),
        "earmark": info.get("earmark") or None,
        # Ceph counts no files, and its sum of bytes lags behind the clients
        "never_written": info.get("type") == "subvolume"
        and info.get("bytes_used") == 0
        and info["mtime"] == info["created_at"],
        **{key: info.get(key) for key in ("uid", "gid", "data_pool", "pool_namespace")},
    }


def _of_clone(status: Details) -> Details:
    percent = str(status.get("progress_report", {}).get("percentage cloned", "")).rstrip("%")
    return {
        "state": status["state"],
        "path": None,
        "clone_of": _source(status.get("source")),
        "clone_percent": float(percent) if percent else None,
        "error": status.get("failure", {}).get("error_msg"),
    }


def _source(source: Any) -> str | None:
    if not isinstance(source, dict):
        return None
    place = SubvolumeId(source["volume"], source.get("group") or NO_GROUP, source["subvolume"])
    return f"{place}/{source['snapshot']}"


def snapshot_names(client: MonClient, place: SubvolumeId, found: Details) -> list[str]:
    """An unfinished clone has none, and Ceph refuses the question."""
    has_any = found["state"] in ("complete", "snapshot-retained")
    return mgr.names(place, client, "subvolume snapshot ls") if has_any else []


def snapshot_of(client: MonClient, place: SubvolumeId, name: str) -> Details | None:
    info = unless_missing(place, client, "subvolume snapshot info", snap_name=name)
    if info is None:
        return None
    return {
        "name": name,
        "created": info["created_at"],
        "has_pending_clones": info["has_pending_clones"] == "yes",
        "pending_clones": [
            str(SubvolumeId(place.filesystem, each.get("target_group", NO_GROUP), each["name"]))
            for each in info.get("pending_clones", ())
        ],
    }


def snapshots(client: MonClient, place: SubvolumeId, arguments: Arguments) -> Any:
    """All snapshots, or the one called `name`. After the time limit, only names are returned."""
    found, deadline = details_of(client, place), time.monotonic() + TIME_LIMIT
    if found is None:
        return None
    listed = [
        snapshot_of(client, place, name) if time.monotonic() < deadline else {"name": name}
        for name in sorted(snapshot_names(client, place, found), reverse=True)
        if arguments.get("name") in (None, name)
    ]
    return [each for each in listed if each]
