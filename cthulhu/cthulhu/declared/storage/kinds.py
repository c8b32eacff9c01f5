"""For each kind of declared object: how it is read, and which RequestFactory changes it."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass
from typing import Any, ClassVar

import msgspec

from calamari_api.catalogue import declarations
from calamari_api.risks import DATA_LOST, IN_USE, IO_BLOCKED, REDUNDANCY_LOST, WIDER_ACCESS, Risk

from ...cluster import pool_attributes
from ...cluster.view import ClusterView
from ...rados.pools.changes import PoolRequestFactory
from ...requests.factory import RequestFactory, input_of
from ...requests.plan import Plan
from ...storage.cephfs import filesystems
from ...storage.cephx import caps
from ...storage.cephx import users as cephx_users
from ...storage.cephx.changes import CephxUserRequestFactory
from ...storage.nfs import exposure
from ...storage.nfs import inventory as nfs
from ...storage.nfs import values as nfs_values
from ...storage.nfs.changes import NfsExportRequestFactory, rules_around
from ...storage.nfs.rows import current_exports
from ...storage.s3 import buckets, documents, gateways, users
from ...storage.s3.bucket_changes import BucketRequestFactory
from ...storage.s3.user_changes import S3UserRequestFactory
from ...storage.subvolumes import access, groups, inventory
from ...storage.subvolumes.changes import SubvolumeRequestFactory
from . import entry as names
from .entry import Entry


@dataclass(frozen=True)
class Found:
    """An existing object: its id in the API, and its settings under the names of `Entry`."""

    id: Any
    settings: Mapping[str, Any]


Reading = Mapping[str, Found | str]
"""The existing objects by id. A string says why one cannot be read."""


class StorageKind:
    name: ClassVar[str]
    resource: ClassVar[str]
    """Its name in the API."""
    factory: ClassVar[type[RequestFactory]]
    fixed: ClassVar[Collection[str]] = ()
    """Settings that are chosen at creation."""
    disruptive: ClassVar[Collection[str]] = ()
    """Settings whose change can lock clients out."""
    composite: ClassVar[Collection[str]] = ()
    """Settings that a call gives in another form than that in which they are compared."""
    admits: ClassVar[bool] = False
    """Creating one gives access to clients that exist already."""
    together: ClassVar[Collection[str]] = ()
    """Settings that an update gives even if they do not differ."""

    def read(self, view: ClusterView, ids: Collection[str]) -> Reading:
        """Now; it may have more than `ids`. Raises a CalamariError if that is not known."""
        raise NotImplementedError

    def waits_for(self, view: ClusterView, entry: Entry) -> str:
        """The daemon that it needs, if that is not there yet."""
        return ""

    def matches(self, name: str, declared: Any, held: Any) -> bool:
        return bool(declared == (held or 0 if name.startswith("quota_") else held))

    def check(self, entry: Entry, found: Found | None) -> None:
        """What depends on the object alone, and not on those that it needs. Raises Invalid."""

    def body_of(self, entry: Entry) -> dict[str, Any]:
        """Of the API call that creates it."""
        return entry.creation | entry.settings

    def checked(self, method: str, body: dict[str, Any], command: str = "") -> Any:
        """The factory's argument, checked as that of an API call. Raises Invalid."""
        return input_of(self.resource, method, command, body, exact=True)

    def check_input(self, entry: Entry, changed: dict[str, Any] | None) -> None:
        """Of the call that creates it, or else of the one that sets `changed`. Raises Invalid."""
        if changed is None:
            self.checked("POST", self.body_of(entry))
        else:
            self.checked("PATCH", changed)

    def create(self, view: ClusterView, entry: Entry, accepting: dict[str, Any]) -> Plan | None:
        return self.factory(view).create(self.checked("POST", self.body_of(entry) | accepting))

    def update(self, view: ClusterView, found: Found, changed: dict[str, Any]) -> Plan | None:
        return self.factory(view).update(found.id, self.checked("PATCH", changed))

    def impact_of(self, changed: Mapping[str, Any], found: Found | None) -> str:
        """Of an update, as in PlannedRow. `found` is None for an object that cannot be read."""
        is_tighter = _lowers_a_quota(changed, found)
        return "interrupts" if is_tighter or self.takes_access(changed, found) else "none"

    def takes_access(self, changed: Mapping[str, Any], found: Found | None) -> bool:
        return not changed.keys().isdisjoint(self.disruptive)

    def risks_of_repair(
        self, entry: Entry, changed: Mapping[str, Any], found: Found | None
    ) -> list[Risk]:
        """Return the harm that the API allows to a call which names exactly that effect. Nobody has
        named it for a repair, and the change by hand may have been the way out of an outage."""
        key, risks = entry.key, []
        if found is None and self.admits:
            risks.append(Risk.of(WIDER_ACCESS, "Its clients would get their access back", [key]))
        if _lowers_a_quota(changed, found):
            risks.append(Risk.of(IO_BLOCKED, "A lower quota could block its writers", [key]))
        if self.takes_access(changed, found):
            risks.append(Risk.of(IN_USE, "Clients could lose their access", [key]))
        return risks

    def permissions(self, entry: Entry) -> list[str]:
        scope = declarations()[self.resource].scope
        return [f"{scope}:create", f"{scope}:update"]


class Pools(StorageKind):
    name, resource, factory = names.POOL, "pool", PoolRequestFactory
    fixed = ("type", "erasure_code_profile")

    def read(self, view: ClusterView, ids: Collection[str]) -> Reading:
        found, rules = {}, view.osd_map.rule_by_id
        for pool in view.osd_map.pools:
            settings = pool_attributes.current(pool) | {
                "type": pool_attributes.type_of(pool),
                "erasure_code_profile": pool.erasure_code_profile,
                "crush_rule": rules[pool.rule_id].rule_name if pool.rule_id in rules else None,
                "application": sorted(pool.application_metadata),
            }
            found[pool.name] = Found(pool.id, settings)
        return found

    def matches(self, name: str, declared: Any, held: Any) -> bool:
        return declared in held if name == "application" else bool(declared == held)

    def body_of(self, entry: Entry) -> dict[str, Any]:
        return entry.creation | _adding_application(entry.settings, [])

    def check_input(self, entry: Entry, changed: dict[str, Any] | None) -> None:
        super().check_input(entry, changed and _adding_application(changed, []))

    def update(self, view: ClusterView, found: Found, changed: dict[str, Any]) -> Plan | None:
        enabled = found.settings["application"]
        return super().update(view, found, _adding_application(changed, enabled))

    def impact_of(self, changed: Mapping[str, Any], found: Found | None) -> str:
        moves = changed.keys() & {"size", "crush_rule"}
        return "moves_data" if moves else super().impact_of(changed, found)

    def risks_of_repair(
        self, entry: Entry, changed: Mapping[str, Any], found: Found | None
    ) -> list[Risk]:
        risks = super().risks_of_repair(entry, changed, found)
        sizes = changed.keys() & {"size", "min_size"}
        is_smaller = found and any(changed[name] < found.settings[name] for name in sizes)
        if is_smaller or "crush_rule" in changed:
            detail = "Its data could survive fewer failures"
            risks.append(Risk.of(REDUNDANCY_LOST, detail, [entry.key]))
        return risks


def _lowers_a_quota(changed: Mapping[str, Any], found: Found | None) -> bool:
    held = found.settings if found else {}
    return any(
        name.startswith("quota_") and value and value < (held.get(name) or 2**64)
        for name, value in changed.items()
    )


def _adding_application(settings: Mapping[str, Any], enabled: list[str]) -> dict[str, Any]:
    given = dict(settings)
    if "application" in given:
        given["applications"] = [*enabled, given.pop("application")]
    return given


class Filesystems(StorageKind):
    name, resource, factory = names.FILESYSTEM, "filesystem", filesystems.FilesystemRequestFactory
    fixed = ("metadata_pool", "data_pool")

    def read(self, view: ClusterView, ids: Collection[str]) -> Reading:
        rows = filesystems.current(view)
        return {row.id: _found(row, data_pool=row.data_pools[0]) for row in rows}


class InFilesystem(StorageKind):
    def waits_for(self, view: ClusterView, entry: Entry) -> str:
        name = names.filesystem_of(entry)
        if any(row.id == name and row.state == "active" for row in filesystems.current(view)):
            return ""
        return f"The file system {name} is not active"


def _in_filesystems(view: ClusterView, ids: Iterable[str]) -> list[str]:
    """The ids whose file system exists."""
    existing = {row.id for row in filesystems.current(view)}
    return [each for each in ids if each.partition("/")[0] in existing]


class Groups(InFilesystem):
    name, resource, factory = names.GROUP, "subvolume_group", groups.SubvolumeGroupRequestFactory

    def read(self, view: ClusterView, ids: Collection[str]) -> Reading:
        systems = {each.partition("/")[0] for each in _in_filesystems(view, ids)}
        found = [f"{it}/{group}" for it in systems for group in groups.of_filesystem(view, it)]
        return {each: Found(each, {}) for each in found}


class Subvolumes(InFilesystem):
    name, resource, factory = names.SUBVOLUME, "subvolume", SubvolumeRequestFactory
    fixed = ("data_pool", "namespace_isolated")

    def read(self, view: ClusterView, ids: Collection[str]) -> Reading:
        rows = inventory.measured(view, _in_filesystems(view, ids))
        return {row.id: _found(row) if row.path else f"It is {row.state}" for row in rows}


class Access(InFilesystem):
    name, resource, factory = names.ACCESS, "subvolume", SubvolumeRequestFactory
    disruptive, admits = ("access",), True

    def read(self, view: ClusterView, ids: Collection[str]) -> Reading:
        subvolumes = _in_filesystems(view, {names.parse_access_id(it)[1] for it in ids})
        authorized = access.authorized_for(view, inventory.measured(view, subvolumes))
        return {
            names.access_id(user, subvolume): Found((user, subvolume), {"access": level})
            for subvolume, levels in authorized.items()
            for user, level in levels.items()
        }

    def check_input(self, entry: Entry, changed: dict[str, Any] | None) -> None:
        self.checked("POST", self.body_of(entry), "authorize")

    def create(self, view: ClusterView, entry: Entry, accepting: dict[str, Any]) -> Plan | None:
        found = Found(names.parse_access_id(entry.id), {})
        return self.update(view, found, entry.settings | accepting)

    def update(self, view: ClusterView, found: Found, changed: dict[str, Any]) -> Plan | None:
        user, subvolume = found.id
        arguments = self.checked("POST", {"user": user, **changed}, "authorize")
        return self.factory(view).apply(subvolume, "authorize", arguments)


class CephxUsers(StorageKind):
    name, resource, factory = names.CEPHX_USER, "cephx_user", CephxUserRequestFactory
    disruptive = composite = ("caps",)

    def read(self, view: ClusterView, ids: Collection[str]) -> Reading:
        known = cephx_users.current(view).users
        return {user.entity: Found(user.entity, {"caps": user.caps}) for user in known}

    def matches(self, name: str, declared: Any, held: Any) -> bool:
        return caps.present(declared) == caps.present(held)

    def body_of(self, entry: Entry) -> dict[str, Any]:
        """By its template if it has one, whose pools are then checked."""
        return entry.creation | ({} if "template" in entry.creation else entry.settings)


class InGateway(StorageKind):
    def waits_for(self, view: ClusterView, entry: Entry) -> str:
        return "" if gateways.has_gateway(view) else "There is no S3 gateway"


class S3Users(InGateway):
    name, resource, factory = names.S3_USER, "s3_user", S3UserRequestFactory
    disruptive = ("suspended",)

    def read(self, view: ClusterView, ids: Collection[str]) -> Reading:
        return {row.id: row.error or _found(row) for row in users.inventory(view).measured(ids)}

    def matches(self, name: str, declared: Any, held: Any) -> bool:
        if name == "email":  # only some releases keep its capitals
            return bool(declared.lower() == (held or "").lower())
        return super().matches(name, declared, held)


class Buckets(InGateway):
    name, resource, factory = names.BUCKET, "bucket", BucketRequestFactory
    fixed = ("object_lock",)
    disruptive = ("owner", "policy")
    composite = ("policy", "lifecycle")

    def read(self, view: ClusterView, ids: Collection[str]) -> Reading:
        return {row.id: row.error or _found(row) for row in buckets.inventory(view).measured(ids)}

    def matches(self, name: str, declared: Any, held: Any) -> bool:
        if name == "policy":
            return documents.same_policy(declared, held)
        if name == "lifecycle":
            return documents.same_lifecycle(declared, held)
        return super().matches(name, declared, held)

    def check(self, entry: Entry, found: Found | None) -> None:
        held = found.settings["lifecycle"] if found else None
        documents.lifecycle_of(entry.settings.get("lifecycle"), held)

    def impact_of(self, changed: Mapping[str, Any], found: Found | None) -> str:
        return "destroys_data" if changed.get("lifecycle") else super().impact_of(changed, found)

    def risks_of_repair(
        self, entry: Entry, changed: Mapping[str, Any], found: Found | None
    ) -> list[Risk]:
        risks = super().risks_of_repair(entry, changed, found)
        if changed.get("lifecycle"):
            risks.append(Risk.of(DATA_LOST, "The lifecycle could delete objects", [entry.key]))
        return risks

    def permissions(self, entry: Entry) -> list[str]:
        return super().permissions(entry) + ["s3:delete"] * ("lifecycle" in entry.settings)


class Exports(StorageKind):
    name, resource, factory = names.EXPORT, "nfs_export", NfsExportRequestFactory
    fixed = ("filesystem", "path", "subvolume", "bucket")
    disruptive = together = nfs_values.ACCESS_FIELDS
    admits = True

    def read(self, view: ClusterView, ids: Collection[str]) -> Reading:
        rows = current_exports(view)
        return {names.export_id(row.nfs_cluster, row.pseudo_path): _found(row) for row in rows}

    def waits_for(self, view: ClusterView, entry: Entry) -> str:
        name = entry.creation["nfs_cluster"]
        return "" if name in nfs.recent(view).value.clusters else f"There is no NFS cluster {name}"

    def matches(self, name: str, declared: Any, held: Any) -> bool:
        if name == "clients":
            return nfs_values.same_clients(declared, held)
        return bool(declared == held)

    def check(self, entry: Entry, found: Found | None) -> None:
        held = found.settings["clients"] if found else []
        nfs_values.clients(entry.settings.get("clients", held), held)

    def takes_access(self, changed: Mapping[str, Any], found: Found | None) -> bool:
        if found and found.settings["filesystem"]:  # for a bucket, Ceph restarts the gateways
            before, after = rules_around(found.settings, changed)
            return bool(exposure.openings(after, before))
        return super().takes_access(changed, found)


def _found(row: Any, **more: Any) -> Found:
    return Found(row.id, msgspec.structs.asdict(row) | more)


KINDS: Mapping[str, StorageKind] = {
    kind.name: kind()
    for kind in (
        *(Pools, Filesystems, Groups, Subvolumes, Access),
        *(CephxUsers, S3Users, Buckets, Exports),
    )
}
