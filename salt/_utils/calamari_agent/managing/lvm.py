"""OSDs on logical volumes: parts of a disk, with a DB or WAL on faster disks, or encrypted.

The volumes, tags and keys are those of `ceph-volume lvm`, which activates these OSDs and lists
them. It does not prepare them: when `prepare` fails, it wipes all volumes of the host with the same
OSD id, of whatever cluster.
"""

from __future__ import annotations

import base64
import os
from collections.abc import Mapping
from dataclasses import dataclass

from ..protocol.problems import CommandError
from . import keys, tools
from .osd_ids import Order
from .storage import writes
from .storage.devices import Device
from .storage.guard import Target


@dataclass(frozen=True)
class VolumeSpec:
    """Where one volume of an OSD goes: `size` bytes of a device, else 1/`slots` of it."""

    target: Target
    size: int | None = None
    slots: int = 1


def create_volumes(
    order: Order, places: Mapping[str, VolumeSpec], encrypted: bool
) -> dict[str, Device]:
    """By role. They are tagged at creation, so that a rollback finds them."""
    tags = {
        "ceph.osd_fsid": order.uuid,
        "ceph.cluster_fsid": order.fsid,
        "ceph.encrypted": str(int(encrypted)),
    }
    return {
        role: writes.new_volume(
            order.host.settings, place.target, {**tags, "ceph.type": role}, place.size, place.slots
        )
        for role, place in places.items()
    }


def encrypt(order: Order, volumes: Mapping[str, Device]) -> tuple[dict[str, Device], str]:
    """The mappings by role, and the lockbox secret with which this host fetches the dm-crypt key
    from the monitors. They delete both when the OSD is destroyed."""
    key, name = base64.b64encode(os.urandom(128)).decode(), f"dm-crypt/osd/{order.uuid}/luks"
    # As input, not as an argument: the monitors' audit log has the arguments
    code, _, message = order.client.raw({"prefix": "config-key set", "key": name}, key.encode())
    if code:
        raise CommandError.from_reply(code, message)
    caps = {"mon": f'allow command "config-key get" with key="{name}"'}
    lockbox = keys.obtain(order.client, f"client.osd-lockbox.{order.uuid}", caps)
    settings = order.host.settings
    opened = {role: writes.encrypt(settings, lv, order.uuid, key) for role, lv in volumes.items()}
    return opened, lockbox


def complete(order: Order, number: int, volumes: Mapping[str, Device], lockbox: str) -> None:
    """Add the tags that ceph-volume needs for activation. `osd_id` marks the OSD as complete."""
    tags = {
        "osd_id": number,
        "cluster_name": order.host.conf(order.fsid).path.stem,
        "crush_device_class": order.device_class or "",
        "cephx_lockbox_secret": lockbox,
        "osdspec_affinity": "",
        "vdo": 0,
    }
    for role, device in volumes.items():
        assert device.volume is not None
        tags |= {f"{role}_device": device.path, f"{role}_uuid": device.volume.uuid}
    args = [word for key, value in tags.items() for word in ("--addtag", f"ceph.{key}={value}")]
    tools.run("lvchange", *args, *(device.path for device in volumes.values()), secret=lockbox)
