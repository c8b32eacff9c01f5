"""Entry: one object that a cluster spec declares."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

POOL, FILESYSTEM, GROUP, SUBVOLUME = "pool", "file system", "group", "subvolume"
ACCESS, EXPORT, S3_USER, BUCKET = "access", "NFS export", "S3 user", "bucket"
CEPHX_USER = "cephx user"
_KINDS = POOL, FILESYSTEM, GROUP, SUBVOLUME, ACCESS, EXPORT, S3_USER, BUCKET, CEPHX_USER


def key_of(kind: str, identifier: str) -> str:
    """As messages name it; it is also stored."""
    return f"{kind} {identifier}"


def parse_key(key: str) -> tuple[str, str]:
    """No kind's name begins with that of another."""
    kind = next(each for each in _KINDS if key.startswith(f"{each} "))
    return kind, key.removeprefix(f"{kind} ")


def export_id(nfs_cluster: str, pseudo_path: str) -> str:
    return f"{nfs_cluster}:{pseudo_path}"


def access_id(user: str, subvolume: str) -> str:
    return f"of {user} to {subvolume}"


def parse_access_id(identifier: str) -> tuple[str, str]:
    """A cephx user's name has no spaces."""
    user, _, subvolume = identifier.removeprefix("of ").partition(" to ")
    return user, subvolume


@dataclass(frozen=True)
class Entry:
    kind: str
    id: str
    creation: dict[str, Any]
    """The fields of the API call that creates it, besides `settings`."""
    settings: dict[str, Any]
    """Those that are compared with an existing object. What the spec omits is left as it is."""
    needs: tuple[str, ...] = ()
    """Keys of objects that must exist first."""
    field: str = ""
    """Its place in the spec."""

    @property
    def key(self) -> str:
        return key_of(self.kind, self.id)

    def means_the_same(self, other: Entry | None) -> bool:
        return bool(other and (other.creation, other.settings) == (self.creation, self.settings))


def filesystem_of(entry: Entry) -> str:
    """Of a group, a subvolume or an access."""
    return (parse_access_id(entry.id)[1] if entry.kind == ACCESS else entry.id).partition("/")[0]
