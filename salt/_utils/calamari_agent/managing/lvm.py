"""OSDs that are more than a plain disk: parts of one, with volumes on faster disks, or encrypted.

`ceph-volume lvm` makes them. All its command lines are built here.
"""

from __future__ import annotations

import json
import re
from dataclasses import dataclass
from typing import Any

from ..problems import AgentError
from ..settings import Settings
from . import disks, files, keys, osd_ids, tools
from .osd_ids import Order

GROUP = "ceph-"
"""How the names of all volume groups begin that belong to OSDs."""


@dataclass(frozen=True)
class Volumes:
    """What an OSD is made of. Sizes are in bytes; `slots` OSDs share the disk `data`."""

    data: str
    db: str | None = None
    wal: str | None = None
    db_size: int | None = None
    wal_size: int | None = None
    encrypted: bool = False
    slots: int = 1

    @property
    def need_lvm(self) -> bool:
        return bool(self.db or self.wal or self.encrypted or self.slots > 1)


def make(order: Order, volumes: Volumes) -> int:
    """Prepare the OSD: its number. Raises AgentError, CommandError; then nothing is left."""
    found = osd_ids.find(order.client, order.uuid)
    done = files.make_directory(order.host.places.home / "prepared") / order.uuid
    if found is None or ("new" in found["state"] and not done.exists()):
        take_back(order, volumes.data)  # what an attempt that was interrupted has left
        for path in (volumes.data, volumes.db, volumes.wal):
            if path is not None and not _group_of(order, path):
                disks.require_empty(order.host.settings, path)
        osd_ids.keep_claim(order)
        try:
            data = _share(order, volumes) if volumes.slots > 1 else volumes.data
            _write_bootstrap_key(order)
            tools.run(*prepare_command(order, data, volumes), limit=900, more=_more(order))
        except AgentError:
            take_back(order, volumes.data)
            raise
        files.write(done, "")
        osd_ids.forget_claim(order)
        found = osd_ids.find(order.client, order.uuid)
    assert found is not None
    return int(found["osd"])


def take_back(order: Order, disk: str) -> None:
    """Number and volumes, unless the OSD has run."""
    if osd_ids.give_back(order):
        try:
            if _volumes_of(order):
                tools.run(*zap_command(order), limit=300, more=_more(order))
        except AgentError:  # a volume that cannot be opened is not wiped, but it can be removed
            _clear(order, disk)
            if _volumes_of(order):
                raise
        _clear(order, disk)
    files.remove(order.host.places.home / "prepared" / order.uuid)


# -- command lines ----------------------------------------------------------------------------------


def prepare_command(order: Order, data: str, volumes: Volumes) -> list[str]:
    words = [*ceph_volume(order), "prepare", "--bluestore", "--no-systemd"]
    words += ["--data", data, "--osd-fsid", order.uuid, "--cluster-fsid", order.fsid]
    if order.claimed is not None:
        words += ["--osd-id", str(order.claimed)]
    if order.device_class:
        words += ["--crush-device-class", order.device_class]
    for part, path, size in (
        ("db", volumes.db, volumes.db_size),
        ("wal", volumes.wal, volumes.wal_size),
    ):
        if path is not None:
            words += [f"--block.{part}", path]
            words += [f"--block.{part}-size", f"{size}B"] if size else []
    return words + (["--dmcrypt"] if volumes.encrypted else [])


def zap_command(order: Order) -> list[str]:
    return [*ceph_volume(order), "zap", "--destroy", "--no-systemd", "--osd-fsid", order.uuid]


def ceph_volume(order: Order) -> list[str]:
    return ["ceph-volume", "--cluster", order.host.conf(order.fsid).path.stem, "lvm"]


def share_commands(group: str, disk: str, uuid: str, slots: int) -> tuple[list[str], list[str]]:
    """Make a volume group of a disk; make a volume with the `slots`th part of it."""
    volume = ["--extents", f"{100 // slots}%VG", "--name", f"osd-block-{uuid}"]
    return ["vgcreate", "--yes", group, disk], ["lvcreate", "--yes", *volume, group]


# -- LVM's side -------------------------------------------------------------------------------------


def _share(order: Order, volumes: Volumes) -> str:
    """A volume on a disk that several OSDs share: `group/volume`, which ceph-volume takes as it is."""
    known = _group_of(order, volumes.data)
    group = known or f"{GROUP}{order.uuid}"
    make_group, make_volume = share_commands(group, volumes.data, order.uuid, volumes.slots)
    if not known:
        tools.run(*make_group)
    tools.run(*make_volume)
    return f"{group}/osd-block-{order.uuid}"


def _clear(order: Order, disk: str) -> None:
    """What ceph-volume does not find: a volume that has no tags yet, and a group without any."""
    group, own = _group_of(order, disk), f"osd-block-{order.uuid}"
    if not group:
        return
    said = tools.run("lvs", "--reportformat", "json", "--options", "lv_name", group)
    names = {row["lv_name"] for row in json.loads(said)["report"][0]["lv"]}
    if own in names:
        tools.run("lvremove", "--yes", f"{group}/{own}")
    if names <= {own} and re.fullmatch(f"{GROUP}[0-9a-f-]{{36}}", group):  # not one made by hand
        tools.run("vgremove", group)
        tools.run("pvremove", disk)


def _group_of(order: Order, path: str) -> str:
    """The volume group of OSDs on this disk; empty: there is none."""
    disks.require_ours(order.host.settings, path)
    said = tools.run("pvs", "--reportformat", "json", "--options", "pv_name,vg_name")
    rows: list[dict[str, str]] = json.loads(said)["report"][0]["pv"]
    real = disks.kernel_name(path)
    groups = [row["vg_name"] for row in rows if disks.kernel_name(row["pv_name"]) == real]
    return groups[0] if groups and groups[0].startswith(GROUP) else ""


def _volumes_of(order: Order) -> list[Any]:
    """What this host has of the OSD."""
    volumes = _listed(order.host.settings)
    return [found for found in volumes if found["tags"].get("ceph.osd_fsid") == order.uuid]


def osds_on(settings: Settings, disk: str) -> dict[str, str]:
    """The OSDs that have volumes on a disk: fsid of the cluster by uuid."""
    if not disks.holders(disk):
        return {}
    found = [volume["tags"] for volume in _listed(settings) if disk in volume["devices"]]
    return {tags["ceph.osd_fsid"]: tags["ceph.cluster_fsid"] for tags in found}


def _listed(settings: Settings) -> list[dict[str, Any]]:
    """All volumes of OSDs."""
    words = ["ceph-volume", "lvm", "list", "--format", "json"]
    said = tools.run(*words, more=disks.ceph_volume_environment(settings))
    listed: dict[str, list[dict[str, Any]]] = json.loads(said)
    return [volume for volumes in listed.values() for volume in volumes]


def _more(order: Order) -> dict[str, str]:
    return disks.ceph_volume_environment(order.host.settings)


def _write_bootstrap_key(order: Order) -> None:
    """ceph-volume has a user of its own, and looks for its key there alone."""
    user = "client.bootstrap-osd"
    key = keys.obtain_as_it_is(order.client, user, {"mon": "allow profile bootstrap-osd"})
    place = files.make_directory(order.host.places.lib / "bootstrap-osd", files.ceph())
    stem = order.host.conf(order.fsid).path.stem
    files.write(place / f"{stem}.keyring", keys.keyring(user, key), files.ceph())
