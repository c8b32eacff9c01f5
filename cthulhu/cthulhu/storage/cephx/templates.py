"""The caps of common clients, from a template's name and its pools or path (docs/cephx.md)."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from functools import partial
from typing import TYPE_CHECKING, Any

from ...cluster.maps import MdsMap
from ...cluster.sync_objects import SyncType
from ...errors import Invalid

if TYPE_CHECKING:  # calamari-ctl reads the templates before Django is set up
    from ...cluster.view import ClusterView

Values = Mapping[str, str]
_PLAIN = re.compile(r"[A-Za-z0-9_./-]+")
_SYNTAX = re.compile(r"""["'\\,;*]""")
"""These end a value or a grant, or match other names."""


@dataclass(frozen=True)
class Template:
    caps: Callable[[Values], dict[str, str]]
    required: tuple[str, ...] = ()
    optional: tuple[str, ...] = ()


def _word(value: str) -> str:
    return value if _PLAIN.fullmatch(value) else f'"{value}"'


def _on_pools(profile: str, values: Values, *fields: str) -> list[str]:
    namespace = f" namespace={_word(values['namespace'])}" if "namespace" in values else ""
    pools = dict.fromkeys(values[field] for field in fields if field in values)
    return [f"profile {profile} pool={_word(pool)}{namespace}" for pool in pools]


def _rbd(values: Values, profile: str = "rbd") -> dict[str, str]:
    grants = _on_pools(profile, values, "pool", "data_pool", "vms_pool")
    images = _on_pools("rbd-read-only", values, "images_pool")
    return {"mon": "profile rbd", "mgr": ", ".join(grants), "osd": ", ".join(grants + images)}


def _cephfs(values: Values, access: str = "rw") -> dict[str, str]:
    fs, path = values["fs"], values.get("path", "/")
    return {
        "mon": f"allow r fsname={fs}",
        "osd": f"allow {access} tag cephfs data={fs}",
        "mds": f"allow {access} fsname={fs}" + ("" if path == "/" else f" path={_word(path)}"),
    }


def _csi_cephfs(values: Values) -> dict[str, str]:
    fs, group = values["fs"], _word(f"/volumes/{values.get('subvolume_group', 'csi')}")
    return {
        "mon": f"allow r fsname={fs}",
        "mgr": "allow rw",
        # The node plugin takes a RADOS lock in the metadata pool for an encrypted volume.
        "osd": f"allow rwx tag cephfs metadata={fs}, allow rw tag cephfs data={fs}",
        "mds": f"allow r fsname={fs} path=/volumes, allow rws fsname={fs} path={group}",
    }


_IN_POOL = ("pool",), ("namespace", "data_pool")
TEMPLATES = {
    "rbd": Template(_rbd, *_IN_POOL),
    "rbd_read_only": Template(lambda values: _rbd(values, "rbd-read-only"), *_IN_POOL),
    "cephfs": Template(_cephfs, ("fs",), ("path",)),
    "cephfs_read_only": Template(lambda values: _cephfs(values, "r"), ("fs",), ("path",)),
    "read_only": Template(lambda _: {"mon": "allow r", "mgr": "allow r"}),
    "kubernetes_rbd": Template(_rbd, *_IN_POOL),
    "kubernetes_cephfs": Template(_csi_cephfs, ("fs",), ("subvolume_group",)),
    "proxmox": Template(_rbd, *_IN_POOL),
    "openstack_glance": Template(_rbd, ("pool",), ("data_pool",)),
    "openstack_cinder": Template(_rbd, ("pool",), ("data_pool", "vms_pool", "images_pool")),
    "openstack_cinder_backup": Template(_rbd, ("pool",), ("data_pool",)),
}
FIELDS = frozenset(field for each in TEMPLATES.values() for field in each.required + each.optional)


def caps_of(view: ClusterView, name: Any, attributes: Mapping[str, Any]) -> dict[str, str]:
    """Raises Invalid."""
    return plain_caps(name, attributes, partial(_problem_in, view))


def plain_caps(
    name: Any,
    attributes: Mapping[str, Any],
    check: Callable[[str, str], str | None] = lambda field, value: None,
) -> dict[str, str]:
    """Its pools and file system need not exist. Raises Invalid."""
    template = TEMPLATES.get(name) if isinstance(name, str) else None
    if template is None:
        raise Invalid(f"Must be one of {', '.join(TEMPLATES)}", field="template")
    values = {field: attributes[field] for field in sorted(FIELDS) if attributes.get(field)}
    for field in template.required:
        if field not in values:
            raise Invalid(f"The template {name} needs {field}", field=field)
    for field, value in values.items():
        if field not in template.required + template.optional:
            raise Invalid(f"The template {name} has no {field}", field=field)
        if problem := _problem_of(field, value) or check(field, value):
            raise Invalid(problem, field=field)
    return template.caps(values)


def _problem_of(field: str, value: Any) -> str | None:
    if not isinstance(value, str) or len(value) > 1024 or not value.isprintable():
        return "Must be one line of at most 1024 characters"
    if found := _SYNTAX.search(value):
        return f"Must not contain {found[0]}, which has a meaning in caps"
    if field == "fs" and (value == "all" or not re.fullmatch(r"[A-Za-z0-9_.-]+", value)):
        return f"Caps cannot be limited to a file system named {value}"
    if field == "path" and (value[0] != "/" or {".", ".."} & set(value.split("/"))):
        return "Must begin with /, and have neither . nor .. as a component"
    if field == "subvolume_group" and ("/" in value or value in (".", "..")):
        return "Must be the name of one directory"
    return None


def _problem_in(view: ClusterView, field: str, value: str) -> str | None:
    if field.endswith("pool") and all(pool.name != value for pool in view.osd_map.pools):
        return f"There is no pool {value}"
    if field == "fs":
        mds_map: MdsMap = view.object(SyncType.MDS_MAP).data
        if all(system.mdsmap.fs_name != value for system in mds_map.filesystems):
            return f"There is no file system {value}"
    return None
