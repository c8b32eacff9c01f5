"""Parses `storage`. Its fields are those of the API, with sizes as people write them.

Their limits and choices are those of the API's declarations, which `plan.py` checks.
"""

from __future__ import annotations

import json
from collections.abc import Callable, Container, Iterator, Mapping
from dataclasses import replace
from typing import Annotated, Any

import msgspec

from calamari_api.resources.cephx_user import TEMPLATE_FIELDS
from calamari_client import sizes

from ...base.redaction import CEPHX_KEY, names_a_secret
from ...orchestrator.specs.errors import SpecInvalid
from ...orchestrator.specs.record import Record, named
from ...requests.factory import input_of
from ...storage.cephx import caps, templates
from ...storage.cephx.protection import protection_of
from ...storage.nfs import values as nfs_values
from ...storage.s3 import documents
from ...storage.s3.bucket_changes import id_of_new
from ...storage.s3.user_changes import checked_uid
from ...storage.subvolumes.names import NO_GROUP
from ..fields import inside, require
from .entry import (
    ACCESS,
    BUCKET,
    CEPHX_USER,
    EXPORT,
    FILESYSTEM,
    GROUP,
    POOL,
    S3_USER,
    SUBVOLUME,
    Entry,
    access_id,
    export_id,
    key_of,
)

MAX_ENTRIES = 1000
MAX_BYTES = 2**63 - 1
NEW_POOL_PGS = 32
Text = Annotated[str, msgspec.Meta(min_length=1, max_length=1024)]
Quota = str | int | None


class Declared(Record, kw_only=True):
    def entries(self) -> Iterator[Entry]:
        raise NotImplementedError

    def _given(self, *names: str) -> dict[str, Any]:
        return {name: value for name in names if (value := getattr(self, name)) is not None}


class Pool(Declared, kw_only=True):
    name: Text
    application: Text | None = None
    type: Text | None = None
    erasure_code_profile: Text | None = None
    allow_ec_overwrites: bool | None = None
    allow_ec_optimizations: bool | None = None
    size: int | None = None
    min_size: int | None = None
    crush_rule: Text | None = None
    pg_num: int = NEW_POOL_PGS
    pg_autoscale_mode: Text | None = None
    target_size_ratio: float | None = None
    compression_mode: Text | None = None
    quota: Quota = None
    quota_objects: int | None = None

    def entries(self) -> Iterator[Entry]:
        settings = self._given(
            *("application", "type", "erasure_code_profile", "allow_ec_overwrites", "size"),
            *("min_size", "crush_rule", "pg_autoscale_mode", "target_size_ratio"),
            *("compression_mode", "allow_ec_optimizations"),
        )
        if self.quota_objects is not None:
            settings["quota_max_objects"] = self.quota_objects
        settings |= _quota(self.quota, "quota_max_bytes")
        yield Entry(POOL, self.name, self._given("name", "pg_num"), settings)


class Filesystem(Declared, kw_only=True):
    name: Text
    metadata_pool: Text | None = None
    data_pool: Text | None = None
    max_mds: int | None = None
    standby_replay: bool | None = None

    def entries(self) -> Iterator[Entry]:
        pools = self._given("metadata_pool", "data_pool")
        settings = pools | self._given("max_mds", "standby_replay")
        needs = tuple(key_of(POOL, pool) for pool in pools.values())
        yield Entry(FILESYSTEM, self.name, self._given("name"), settings, needs)


class Subvolume(Declared, kw_only=True):
    filesystem: Text
    name: Text
    group: Text | None = None
    quota: Quota = None
    data_pool: Text | None = None
    namespace_isolated: bool | None = None
    mode: Annotated[str, msgspec.Meta(pattern=r"\A[0-7]{3,4}\Z")] | None = None
    uid: int | None = None
    gid: int | None = None
    access: dict[str, str] = {}

    def entries(self) -> Iterator[Entry]:
        for field, name in self._given("filesystem", "group", "name").items():
            require("/" not in name, field, "A name cannot contain /", "Leave it out")
        needs = [key_of(FILESYSTEM, self.filesystem)]
        creation = self._given("filesystem", "name", "mode", "uid", "gid")
        if self.group not in (None, NO_GROUP):
            place = {"filesystem": self.filesystem, "name": self.group}
            group = Entry(GROUP, f"{self.filesystem}/{self.group}", place, {}, tuple(needs))
            yield group
            needs.append(group.key)
            creation["group"] = self.group
        identifier = f"{self.filesystem}/{self.group or NO_GROUP}/{self.name}"
        settings = self._given("data_pool", "namespace_isolated") | _quota(self.quota)
        yield Entry(SUBVOLUME, identifier, creation, settings, tuple(needs))
        for user, access in self.access.items():
            _check_cephx_name(user, "access")
            require(access in ("r", "rw"), "access", f"{user} has no such access", "Write r or rw")
            yield Entry(
                ACCESS,
                access_id(user, identifier),
                {"user": user},
                {"access": access},
                (key_of(SUBVOLUME, identifier),),
            )


class Export(Declared, kw_only=True):
    nfs_cluster: Text
    pseudo_path: Text
    filesystem: Text | None = None
    path: Text | None = None
    subvolume: Text | None = None
    bucket: Text | None = None
    read_only: bool | None = None
    squash: Text | None = None
    clients: list[Text] | None = None

    def entries(self) -> Iterator[Entry]:
        source = self._given("filesystem", "subvolume", "bucket")
        require(
            len(source) == 1 and (self.filesystem or not self.path),
            "subvolume",
            "An export has one source",
            "Give `subvolume`, `bucket`, or `filesystem` with `path`",
        )
        if self.subvolume:
            parts = self.subvolume.split("/")
            require(
                len(parts) in (2, 3) and all(parts),
                "subvolume",
                "This is not a subvolume",
                "Write filesystem/name or filesystem/group/name",
            )
            source["subvolume"] = "/".join([parts[0], *(parts[1:-1] or [NO_GROUP]), parts[-1]])
        kinds = {"filesystem": FILESYSTEM, "subvolume": SUBVOLUME, "bucket": BUCKET}
        needs = tuple(key_of(kinds[field], name) for field, name in source.items())
        if self.filesystem:
            source["path"] = nfs_values.path(self.path or "/", "path")
        path = nfs_values.path(self.pseudo_path, "pseudo_path")
        given = self._given(*nfs_values.ACCESS_FIELDS)
        place = {"nfs_cluster": self.nfs_cluster, "pseudo_path": path}
        yield Entry(EXPORT, export_id(self.nfs_cluster, path), place, source | given, needs)


class S3User(Declared, kw_only=True):
    name: Text
    display_name: Text | None = None
    email: Text | None = None
    max_buckets: int | None = None
    suspended: bool | None = None
    quota: Quota = None
    quota_objects: int | None = None

    def entries(self) -> Iterator[Entry]:
        settings = self._given("display_name", "email", "max_buckets", "suspended", "quota_objects")
        uid = checked_uid(self.name)
        yield Entry(S3_USER, uid, {"name": uid}, settings | _quota(self.quota))


class Bucket(Declared, kw_only=True):
    name: Text
    owner: Text
    versioning: bool | None = None
    object_lock: bool | None = None
    quota: Quota = None
    quota_objects: int | None = None
    policy: dict[str, Any] | str | None = None
    lifecycle: Any = None

    def entries(self) -> Iterator[Entry]:
        settings = self._given("owner", "versioning", "object_lock", "quota_objects")
        checks: dict[str, Callable[[str], Any]] = {
            "policy": documents.policy_of,
            "lifecycle": documents.declared_lifecycle,
        }
        for field, value in self._given(*checks).items():
            # Through JSON, because YAML takes `Version: 2012-10-17` for a date
            text = value if isinstance(value, str) else json.dumps(value, default=str)
            settings[field] = checks[field](text)
        identifier, needs = id_of_new(self.name, self.owner), (key_of(S3_USER, self.owner),)
        yield Entry(BUCKET, identifier, self._given("name"), settings | _quota(self.quota), needs)


class CephxUser(Declared, kw_only=True):
    name: Text
    caps: dict[str, str] | None = None
    template: Text | None = None
    pool: Text | None = None
    namespace: Text | None = None
    data_pool: Text | None = None
    vms_pool: Text | None = None
    images_pool: Text | None = None
    fs: Text | None = None
    path: Text | None = None
    subvolume_group: Text | None = None

    def entries(self) -> Iterator[Entry]:
        _check_cephx_name(self.name, "name")
        values = self._given(*TEMPLATE_FIELDS)
        require(
            self.template if self.caps is None else not (self.template or values),
            "template",
            "A cephx user has either `caps` or a `template`",
            "Give one of them",
        )
        needs = [key_of(POOL, pool) for field, pool in values.items() if field.endswith("pool")]
        needs += [key_of(FILESYSTEM, self.fs)] if self.fs else []
        creation = self._given("name", "template") | values
        wanted = self.caps or {}
        if self.template:
            wanted = templates.plain_caps(input_of("cephx_user", "POST", "", creation, exact=True))
        yield Entry(CEPHX_USER, self.name, creation, {"caps": caps.merged({}, wanted)}, (*needs,))


class Storage(Record, kw_only=True):
    pools: list[Any] = []
    filesystems: list[Any] = []
    subvolumes: list[Any] = []
    cephx_users: list[Any] = []
    s3_users: list[Any] = []
    buckets: list[Any] = []
    nfs_exports: list[Any] = []


DECLARED: Mapping[str, type[Declared]] = {
    "pools": Pool,
    "filesystems": Filesystem,
    "subvolumes": Subvolume,
    "cephx_users": CephxUser,
    "s3_users": S3User,
    "buckets": Bucket,
    "nfs_exports": Export,
}
"""Each needs only those before it."""


def entries_of(data: Any) -> dict[str, Entry]:
    """By key, in the order of their creation. Raises Invalid."""
    storage = Storage.from_json(data)
    if sum(len(getattr(storage, name)) for name in DECLARED) > MAX_ENTRIES:
        raise SpecInvalid(f"It has more than {MAX_ENTRIES} entries", "Create others by the API")
    found: dict[str, Entry] = {}
    cephx_users: dict[str, str] = {}
    for name, declared in DECLARED.items():
        for at, given in enumerate(getattr(storage, name)):
            with inside(field := f"{name}[{at}]"):
                _refuse_secrets(given)
                for entry in declared.from_json(given).entries():
                    _check_unique(entry, found, cephx_users)
                    found.setdefault(entry.key, replace(entry, field=f"storage.{field}"))
    return found


def _check_unique(entry: Entry, before: Container[str], cephx_users: dict[str, str]) -> None:
    """`cephx_users` collects, for each, the entry that sets its caps."""
    if entry.key in before and entry.kind != GROUP:
        raise SpecInvalid(f"The {entry.key} is listed twice", "Keep one")
    if entry.kind in (ACCESS, CEPHX_USER):
        user = entry.creation.get("user", entry.id)
        if (first := cephx_users.setdefault(user, entry.key)) != entry.key:
            raise SpecInvalid(
                f"The {first} sets the caps of {user}",
                "A user with `access` has only that subvolume: choose another name",
            )


def _refuse_secrets(given: Any) -> None:
    remedy = "Ceph generates the keys, and Calamari shows them on request"
    for field, value in named(given).items():
        is_secret = names_a_secret(field) or field == "keys" or CEPHX_KEY.search(str(value))
        require(not is_secret, field, "A cluster spec holds no secret", remedy)


def _check_cephx_name(name: str, field: str) -> None:
    require(
        name.startswith("client.") and len(name.split()) == 1 and not protection_of(name),
        field,
        f"{name!r:.80} is not the name of a client, or is reserved",
        "Write it like client.backup",
    )


def _quota(given: Quota, name: str = "quota_bytes") -> dict[str, int]:
    if given is None:
        return {}
    try:
        # Only a large number may stand for bytes: a forgotten unit would stop every writer
        size = 0 if given == "none" else sizes.parse(str(given), bare_from=2**20)
    except sizes.NotASize as error:
        raise SpecInvalid(f"`{given!s:.80}` {error.cause}", error.remedy, field="quota") from None
    require(size < MAX_BYTES, "quota", "This is too large", "0 is no quota")
    return {name: size}
