"""The caps of common clients, from a template's name and its pools or path (docs/cephx.md)."""

from __future__ import annotations

import re

from calamari_api.resources.cephx_user import TEMPLATE_FIELDS, CephxUserCreate

from ...cluster.maps import MdsMap
from ...cluster.sync_objects import SyncType
from ...cluster.view import ClusterView
from ...errors import Invalid

_PLAIN = re.compile(r"[A-Za-z0-9_./-]+")
_SYNTAX = re.compile(r"""["'\\,;*]""")
"""These end a value or a grant, or match other names."""


def _word(value: str) -> str:
    return value if _PLAIN.fullmatch(value) else f'"{value}"'


def _on_pools(profile: str, namespace: str, *pools: str) -> list[str]:
    limit = f" namespace={_word(namespace)}" if namespace else ""
    return [f"profile {profile} pool={_word(it)}{limit}" for it in dict.fromkeys(pools) if it]


def _rbd(new: CephxUserCreate, profile: str) -> dict[str, str]:
    grants = _on_pools(profile, new.namespace, new.pool, new.data_pool, new.vms_pool)
    images = _on_pools("rbd-read-only", new.namespace, new.images_pool)
    return {"mon": "profile rbd", "mgr": ", ".join(grants), "osd": ", ".join(grants + images)}


def _cephfs(fs: str, path: str, access: str) -> dict[str, str]:
    return {
        "mon": f"allow r fsname={fs}",
        "osd": f"allow {access} tag cephfs data={fs}",
        "mds": f"allow {access} fsname={fs}" + ("" if path == "/" else f" path={_word(path)}"),
    }


def _csi_cephfs(fs: str, subvolume_group: str) -> dict[str, str]:
    group = _word(f"/volumes/{subvolume_group}")
    return {
        "mon": f"allow r fsname={fs}",
        "mgr": "allow rw",
        # The node plugin takes a RADOS lock in the metadata pool for an encrypted volume.
        "osd": f"allow rwx tag cephfs metadata={fs}, allow rw tag cephfs data={fs}",
        "mds": f"allow r fsname={fs} path=/volumes, allow rws fsname={fs} path={group}",
    }


def plain_caps(new: CephxUserCreate, view: ClusterView | None = None) -> dict[str, str]:
    """With `view`, the template's pools and file system must exist. Raises Invalid."""
    for field in TEMPLATE_FIELDS:
        value = getattr(new, field)
        if value and (problem := _problem_of(field, value) or _problem_in(view, field, value)):
            raise Invalid(problem, field=field)
    if new.template == "kubernetes_cephfs":
        return _csi_cephfs(new.fs, new.subvolume_group or "csi")
    read_only = new.template.endswith("read_only")
    if new.fs:
        return _cephfs(new.fs, new.path or "/", "r" if read_only else "rw")
    if new.pool:
        return _rbd(new, "rbd-read-only" if read_only else "rbd")
    return {"mon": "allow r", "mgr": "allow r"}


def _problem_of(field: str, value: str) -> str | None:
    if not value.isprintable():
        return "Must be one line of printable characters"
    if found := _SYNTAX.search(value):
        return f"Must not contain {found[0]}, which has a meaning in caps"
    if field == "fs" and (value == "all" or not re.fullmatch(r"[A-Za-z0-9_.-]+", value)):
        return f"Caps cannot be limited to a file system named {value}"
    if field == "path" and (value[0] != "/" or {".", ".."} & set(value.split("/"))):
        return "Must begin with /, and no component may be . or .."
    if field == "subvolume_group" and ("/" in value or value in (".", "..")):
        return "Must be the name of one directory"
    return None


def _problem_in(view: ClusterView | None, field: str, value: str) -> str | None:
    if view and field.endswith("pool") and all(pool.name != value for pool in view.osd_map.pools):
        return f"There is no pool {value}"
    if view and field == "fs":
        mds_map: MdsMap = view.object(SyncType.MDS_MAP).data
        if all(system.mdsmap.fs_name != value for system in mds_map.filesystems):
            return f"There is no file system {value}"
    return None
