"""Lists as the platforms' programs print them, and a cluster's images, both made for these tests."""

from __future__ import annotations

import json
import uuid

import yaml

from calamari_api.resources.orphan_search import ListFile
from cthulhu.storage.orphans.comparison import Comparison
from cthulhu.storage.orphans.documents import text_of
from cthulhu.storage.orphans.lists import lists_in
from cthulhu.storage.orphans.volumes import of_images
from cthulhu.storage.rbd.inventory import RbdInventory
from cthulhu.storage.rbd.reports import Image


def uid(*seed) -> str:
    return str(uuid.uuid5(uuid.NAMESPACE_OID, repr(seed)))


def persistent_volume(number: int, pool: str = "k8s", name: str = "") -> dict:
    attributes = {"clusterID": "rook-ceph", "imageFeatures": "layering", "pool": pool}
    secret = {"name": "rook-csi-rbd-node", "namespace": "rook-ceph"}
    return {
        "apiVersion": "v1",
        "kind": "PersistentVolume",
        "metadata": {
            "annotations": {"pv.kubernetes.io/provisioned-by": "rook-ceph.rbd.csi.ceph.com"},
            "creationTimestamp": "2027-01-01T10:00:00Z",
            "finalizers": ["kubernetes.io/pv-protection"],
            "name": name or f"pvc-{uid('claim', number)}",
            "resourceVersion": str(number),
            "uid": uid("object", number),
        },
        "spec": {
            "accessModes": ["ReadWriteOnce"],
            "capacity": {"storage": "1Gi"},
            "claimRef": {
                "kind": "PersistentVolumeClaim",
                "name": f"db-{number}",
                "namespace": "shop",
            },
            "csi": {
                "controllerExpandSecretRef": dict(secret),
                "driver": "rook-ceph.rbd.csi.ceph.com",
                "fsType": "ext4",
                "nodeStageSecretRef": dict(secret),
                "volumeAttributes": attributes | {"imageName": f"csi-vol-{uid(number)}"},
                "volumeHandle": f"0001-0009-rook-ceph-0000000000000002-{uid(number)}",
            },
            "persistentVolumeReclaimPolicy": "Delete",
            "storageClassName": "block",
            "volumeMode": "Filesystem",
        },
        "status": {"phase": "Bound"},
    }


def kubectl(form: str, items: list[dict]) -> str:
    document = {"apiVersion": "v1", "items": items, "kind": "List", "metadata": {}}
    if form == "json":
        return json.dumps(document, indent=4)
    if form == "yaml":
        return yaml.dump(document, Dumper=yaml.CSafeDumper)
    head = "NAME", "CAPACITY", "ACCESS MODES", "RECLAIM POLICY", "STATUS", "STORAGECLASS", "AGE"
    names = sorted(f"persistentvolume/{item['metadata']['name']}" for item in items)
    return aligned(
        [head, *((name, "1Gi", "RWO", "Delete", "Bound", "block", "9d") for name in names)]
    )


def aligned(rows) -> str:
    widths = [max(map(len, column)) + 3 for column in zip(*rows, strict=True)]
    return "".join("".join(map(str.ljust, row, widths)).rstrip() + "\n" for row in rows)


def openstack(form: str, rows: list[dict]) -> str:
    if form in ("json", "yaml"):
        return json.dumps(rows, indent=2) if form == "json" else yaml.safe_dump(rows)
    cells = [[*rows[0]], *([str(value) for value in row.values()] for row in rows)]
    if form == "csv":
        return "".join(",".join(f'"{cell}"' for cell in row) + "\n" for row in cells)
    if form == "value":
        return "".join(" ".join(row) + "\n" for row in cells[1:])
    head, *body = ("| " + " | ".join(cell.ljust(36) for cell in row) + " |" for row in cells)
    border = "+" + "-" * (len(head) - 2) + "+"
    return "\n".join([border, head, border, *body, border, ""])


def cinder_volume(number: int, **more) -> dict:
    row = {"ID": uid(number), "Name": f"data {number}", "Status": "available", "Size": 1}
    return row | {"Attached to": ""} | more


def image(name: str, created: int, pool: int = 1, size: int = 1 << 30, **more) -> Image:
    return Image(pool, "", f"{pool:x}{created:x}", name, size=size, created=created, **more)


def of_csi(number: int, **more) -> Image:
    csi = f"pvc-{uid('claim', number)}", "shop"
    return image(f"csi-vol-{uid(number)}", 100 + number, csi=csi, **more)


def compared(images, *texts: str, complete: bool = False) -> Comparison:
    inventory = RbdInventory({it.key: it for it in images}, [], {1: "one", 2: "two"})
    files = [ListFile(f"list{at}", content=text) for at, text in enumerate(texts)]
    lists = [found for file in files for found in lists_in(file.name, text_of(file, 1 << 30))]
    return Comparison([*of_images(inventory)], lists, complete)


def doubts(comparison: Comparison) -> dict[str, str]:
    """Return the name of each unlisted image with its doubt, which is empty for an orphan."""
    return {it.image.name: comparison.doubt(it, {}) for it in comparison.unlisted}


def orphans(comparison: Comparison) -> set[str]:
    return {name for name, doubt in doubts(comparison).items() if not doubt}
