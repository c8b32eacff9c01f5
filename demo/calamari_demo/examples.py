"""`python -m calamari_demo.examples CONF`: made-up images and cephx users for a new cluster.

It is a program because the cluster of `make hosts` can be reached only from its hosts.
"""

from __future__ import annotations

import struct
import sys
import time
import uuid
from collections.abc import Callable
from typing import Any

import rados
import rbd

from calamari_demo.cluster_spec import GIB
from calamari_demo.errors import CommandFailed
from calamari_demo.mon_commands import MonCommands

POOL, NAMESPACE = "rbd", "kubernetes"
OBJECT = 4 << 20
UNUSED_DAYS = 200
SETTINGS = {
    "rados_mon_op_timeout": "60",
    "rados_osd_op_timeout": "60",
    "rbd_default_clone_format": "2",  # needs no protected snapshot
}


def _rbd_caps(profile: str, place: str = f"pool={POOL}") -> dict[str, str]:
    grant = f"profile {profile} {place}"
    return {"mon": "profile rbd", "mgr": grant, "osd": grant}


USERS = {
    "client.proxmox": _rbd_caps("rbd"),
    "client.cinder": _rbd_caps("rbd"),
    "client.kubernetes": _rbd_caps("rbd", f"pool={POOL} namespace={NAMESPACE}"),
    "client.backup": _rbd_caps("rbd-read-only"),
    "client.monitoring": {"mon": "allow r", "mgr": "allow r"},
}


def add(run: Callable[[list[str]], object], conf: str, say: Callable[[str], None]) -> None:
    """`run` runs a program where `conf` is. The demo works without examples, so it goes on."""
    say("Ceph: adding example images and cephx users")
    try:
        run([sys.executable, "-m", __name__, conf])
    except CommandFailed as error:
        say(f"Ceph: some examples are missing: {error}")


def _fill(ioctx: Any, name: str, objects: int, *snapshots: str) -> None:
    """An object counts as used, however little it holds."""
    with rbd.Image(ioctx, name) as image:
        for number in range(objects):
            image.write(b"Example data of Calamari's demo\n", number * OBJECT)
        for snapshot in snapshots:
            image.create_snap(snapshot)


def _create(ioctx: Any, name: str, gib: int, objects: int, *snapshots: str) -> None:
    rbd.RBD().create(ioctx, name, gib * GIB)
    _fill(ioctx, name, objects, *snapshots)


def _proxmox(ioctx: Any) -> None:
    """A template with linked clones."""
    template, snapshot = "base-9000-disk-0", "__base__"
    _create(ioctx, template, 8, 24, snapshot)
    with rbd.Image(ioctx, template) as image:
        image.protect_snap(snapshot)
    for vm in (101, 102, 103):
        rbd.RBD().clone(ioctx, template, snapshot, ioctx, f"vm-{vm}-disk-0")
    _fill(ioctx, "vm-101-disk-0", 6, "installed", "before-upgrade")
    _fill(ioctx, "vm-102-disk-0", 2)


def _cinder(ioctx: Any) -> None:
    """A volume whose parent stays in the trash for as long as the volume needs it."""
    parent, volume = "debian-12", f"volume-{uuid.uuid4()}"
    _create(ioctx, parent, 2, 16, "snap")
    rbd.RBD().clone(ioctx, parent, "snap", ioctx, volume)
    _fill(ioctx, volume, 4, f"snapshot-{uuid.uuid4()}")
    rbd.RBD().trash_move(ioctx, parent)


def _unused(ioctx: Any) -> None:
    """The time of its header is when it was last opened."""
    name, then = "old-fileserver", int(time.time()) - UNUSED_DAYS * 86400
    _create(ioctx, name, 20, 32)
    with rbd.Image(ioctx, name, read_only=True) as image, rados.WriteOpCtx() as write:
        keys = tuple(f"{kind}_timestamp" for kind in ("create", "access", "modify"))
        ioctx.set_omap(write, keys, (struct.pack("<II", then, 0),) * len(keys))
        ioctx.operate_write_op(write, f"rbd_header.{image.id()}", then)


def _kubernetes(ioctx: Any) -> None:
    """PVCs as Ceph CSI makes them. Leaves `ioctx` in their namespace."""
    rbd.RBD().namespace_create(ioctx, NAMESPACE)
    ioctx.set_namespace(NAMESPACE)
    for namespace, claim, gib in (("shop", "postgres-0", 10), ("monitoring", "grafana", 1)):
        name = f"csi-vol-{uuid.uuid4()}"
        _create(ioctx, name, gib, gib)
        with rbd.Image(ioctx, name) as image:
            image.metadata_set("csi.storage.k8s.io/pvc/name", claim)
            image.metadata_set("csi.storage.k8s.io/pvc/namespace", namespace)


def main(conf: str) -> None:
    with rados.Rados(conffile=conf, conf=SETTINGS) as cluster:
        for name, caps in USERS.items():
            words = [word for pair in caps.items() for word in pair]
            MonCommands(cluster)("auth add", entity=name, caps=words)
        if not cluster.pool_exists(POOL):
            cluster.create_pool(POOL)
        with cluster.open_ioctx(POOL) as ioctx:
            rbd.RBD().pool_init(ioctx, False)
            for example in (_proxmox, _cinder, _unused, _kubernetes):
                example(ioctx)


if __name__ == "__main__":
    main(*sys.argv[1:])
