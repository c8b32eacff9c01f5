"""Writes the storage of an existing cluster as `storage`, such that applying it changes nothing."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Callable, Iterator, Mapping
from typing import Any

from calamari_agent.protocol.nfs_rules import OTHERS

from ...cluster.view import ClusterView
from ...errors import CalamariError, Invalid
from ...storage.cephfs import filesystems
from ...storage.cephx import caps
from ...storage.cephx import users as cephx_users
from ...storage.cephx.protection import protection_of
from ...storage.nfs.rows import current_exports
from ...storage.s3 import buckets, users
from ...storage.s3.inventory import S3Inventory
from ...storage.subvolumes import access, inventory
from ...storage.subvolumes.names import NO_GROUP
from .entry import POOL
from .kinds import KINDS, Found
from .spec import MAX_ENTRIES, entries_of

Entries = Iterator[dict[str, Any]]
_SYSTEM_POOL = re.compile(r"\..*|device_health_metrics")


def storage_of(view: ClusterView) -> tuple[dict[str, list[Any]], list[str]]:
    """Also returns notes on what is left out."""
    storage: dict[str, list[Any]] = {}
    notes: list[str] = []
    for name, read in _READERS.items():
        try:
            found = [each for each in map(_tidy, read(view)) if _is_valid(name, each, notes)]
            if len(found) + sum(map(len, storage.values())) > MAX_ENTRIES:
                raise CalamariError(f"there are {len(found)}")
        except CalamariError as error:
            notes.append(f"The {name} are not declared: {error.detail}")
            continue
        if found:
            storage[name] = found
    authorized = {user for each in storage.get("subvolumes", ()) for user in each.get("access", ())}
    if authorized and "cephx_users" in storage:
        storage["cephx_users"] = [
            it for it in storage["cephx_users"] if it["name"] not in authorized
        ]
    return storage, notes


def _is_valid(name: str, entry: dict[str, Any], notes: list[str]) -> bool:
    try:
        entries_of({name: [entry]})
    except Invalid as error:
        notes.append(f"{entry.get('name') or entry['pseudo_path']} is not declared: {error.detail}")
        return False
    return True


def _tidy(entry: Mapping[str, Any]) -> dict[str, Any]:
    """Without what is empty, and with the quota in the largest unit that is exact."""
    kept = {name: value for name, value in entry.items() if value}
    if size := kept.get("quota"):
        # Not `sizes.exact`: programs read this document, and know only this spelling
        power = next(it for it in range(5, -1, -1) if not size % 1024**it)
        kept["quota"] = f"{size // 1024**power}{'BKMGTP'[power]}"
    return kept


def _of(row: Any, *names: str) -> dict[str, Any]:
    return {name: getattr(row, "quota_bytes" if name == "quota" else name) for name in names}


def _few(ids: list[str]) -> list[str]:
    if len(ids) > MAX_ENTRIES:
        raise CalamariError(f"there are {len(ids)}")
    return ids


def _pools(view: ClusterView) -> Entries:
    for name, found in KINDS[POOL].read(view, ()).items():
        assert isinstance(found, Found)
        held, applications = found.settings, found.settings["application"]
        if _SYSTEM_POOL.fullmatch(name) or {"cephfs", "rgw"} & set(applications):
            continue
        layout = ("size",) if held["type"] == "replicated" else ("type", "erasure_code_profile")
        yield {
            "name": name,
            "application": next(iter(applications), None),
            **{it: held[it] for it in (*layout, "min_size", "crush_rule", "pg_num")},
            "quota": held["quota_max_bytes"],
            "quota_objects": held["quota_max_objects"],
        }


def _filesystems(view: ClusterView) -> Entries:
    return (_of(row, "name", "max_mds", "standby_replay") for row in filesystems.current(view))


def _subvolumes(view: ClusterView) -> Entries:
    ids = _few([row.id for row in inventory.current(view) if not row.owner])
    rows = [row for row in inventory.measured(view, ids) if row.path and not row.owner]
    authorized = access.authorized_for(view, rows)
    uses = Counter(user for levels in authorized.values() for user in levels)
    for row in rows:
        yield {
            **_of(row, "filesystem", "name", "quota"),
            "group": row.group != NO_GROUP and row.group,
            "access": {
                user: level for user, level in authorized[row.id].items() if uses[user] == 1
            },
        }


def _cephx_users(view: ClusterView) -> Entries:
    known = cephx_users.current(view)
    for user in known.users:
        if not protection_of(user.entity, known.own):
            yield {"name": user.entity, "caps": caps.present(user.caps)}


def _readable(held: S3Inventory[Any]) -> list[Any]:
    return [row for row in held.measured(_few([it.id for it in held.current()])) if not row.error]


def _s3_users(view: ClusterView) -> Entries:
    for row in _readable(users.inventory(view)):
        if not row.protected:
            fields = "display_name", "email", "suspended", "quota", "quota_objects"
            yield {"name": row.id, **_of(row, *fields)}


def _buckets(view: ClusterView) -> Entries:
    for row in _readable(buckets.inventory(view)):
        if not row.account:  # the owner must be a user
            yield _of(row, "name", "owner", "versioning", "object_lock", "quota", "quota_objects")


def _exports(view: ClusterView) -> Entries:
    for row in current_exports(view):
        source = ("subvolume",) if row.subvolume else ("filesystem", "path", "bucket")
        rules = () if row.custom_rules else ("read_only", "squash", "clients")
        export = _of(row, "nfs_cluster", "pseudo_path", *source, *rules)
        yield export | ({"clients": row.clients or [OTHERS]} if rules else {})


_READERS: Mapping[str, Callable[[ClusterView], Entries]] = {
    "pools": _pools,
    "filesystems": _filesystems,
    "subvolumes": _subvolumes,
    "cephx_users": _cephx_users,
    "s3_users": _s3_users,
    "buckets": _buckets,
    "nfs_exports": _exports,
}
