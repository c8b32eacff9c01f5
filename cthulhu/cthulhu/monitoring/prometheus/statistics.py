"""What no map holds: the reply of the agent's `calamari usage statistics`, and its series."""

from __future__ import annotations

from typing import Final

import msgspec

from calamari_api.scopes import Scope

from ...base.yielding import yielding
from .families import Families

OF_SPACE: Final = {
    "total_bytes": "Raw capacity",
    "total_used_bytes": "Capacity used",
    "total_used_raw_bytes": "Raw capacity used, with the object stores' own data",
}
OF_POOL: Final = {
    "stored": "Bytes stored, before replication",
    "stored_raw": "Bytes stored, with replicas",
    "bytes_used": "Raw bytes used",
    "percent_used": "Space used, 0 to 1",
    "max_avail": "Bytes that can still be stored, whatever the quota",
    "avail_raw": "Raw bytes that can still be used",
    "dirty": "Objects of a cache pool that are not flushed",
    "quota_bytes": "Quota in bytes; 0: none",
    "quota_objects": "Quota in objects; 0: none",
    "compress_bytes_used": "Bytes that compressed data takes",
    "compress_under_bytes": "Bytes of that data before compression",
    "recovering_objects_per_sec": "Objects recovered per second",
    "recovering_bytes_per_sec": "Bytes recovered per second",
    "recovering_keys_per_sec": "Keys recovered per second",
}
POOL_COUNTERS: Final = {
    "rd": "Reads so far",
    "rd_bytes": "Bytes read so far",
    "wr": "Writes so far",
    "wr_bytes": "Bytes written so far",
    "objects_repaired": "Objects repaired so far",
}
OF_OSD: Final = {
    "stat_bytes": "Size of the OSD",
    "stat_bytes_used": "Bytes used",
    "numpg": "Placement groups",
    "apply_latency_ms": "Milliseconds that the object store takes to apply a write",
    "commit_latency_ms": "Milliseconds that the object store takes to commit a write",
}


class Daemon(msgspec.Struct):
    hostname: str = ""
    ceph_version: str = ""

    @property
    def labels(self) -> dict[str, str]:
        return {"hostname": self.hostname, "ceph_version": self.ceph_version}


class Gateway(Daemon):
    id: str = ""


class Module(msgspec.Struct):
    status: int
    can_run: bool


class PoolFigures(msgspec.Struct):
    name: str
    figures: dict[str, float]


class OfManager(msgspec.Struct):
    space: dict[str, float]
    classes: dict[str, dict[str, float]]
    objects: dict[str, float]
    pools: dict[str, PoolFigures]
    osds: dict[str, list[int | None]]
    """Columns of equal length, by `id` and by the keys of OF_OSD."""
    gateways: dict[str, Gateway]
    """By instance."""


class Statistics(msgspec.Struct):
    mons: dict[str, Daemon]
    mgrs: dict[str, Daemon]
    active_mgr: str
    modules: dict[str, Module]
    of_manager: OfManager | None
    """None if no manager answers."""


def of_managers(out: Families, found: Statistics) -> None:
    labels = (out.labels(ceph_daemon=f"mgr.{name}", **it.labels) for name, it in found.mgrs.items())
    out.describe("mgr_metadata", "Managers", Scope.CLUSTER, labels)
    out.add(
        "mgr_status",
        "1: the manager is active, 0: it stands by",
        ((out.labels(ceph_daemon=f"mgr.{name}"), name == found.active_mgr) for name in found.mgrs),
    )
    modules = [(out.labels(name=name), module) for name, module in found.modules.items()]
    for name, help in (("status", "0: off, 1: on, 2: always on"), ("can_run", "It can run")):
        samples = ((labels, getattr(module, name)) for labels, module in modules)
        out.add(f"mgr_module_{name}", f"Manager module. {help}", samples, Scope.CLUSTER)


def of_usage(out: Families, found: OfManager) -> None:
    for name, help in OF_SPACE.items():
        out.add_one(f"cluster_{name}", help, found.space[name])
        samples = ((out.labels(device_class=it), own[name]) for it, own in found.classes.items())
        out.add(f"cluster_by_class_{name}", help, samples)
    for state, count in found.objects.items():
        out.add_one(f"num_objects_{state}", f"Objects that are {state}", count)
    _of_pools(out, found)
    osds = [out.labels(ceph_daemon=f"osd.{number}") for number in yielding(found.osds["id"])]
    for name, help in OF_OSD.items():
        values = zip(osds, found.osds[name], strict=True)
        out.add(f"osd_{name}", help, ((labels, it) for labels, it in values if it is not None))
    gateways = (
        out.labels(ceph_daemon=f"rgw.{it.id}", instance_id=instance, **it.labels)
        for instance, it in found.gateways.items()
    )
    out.describe("rgw_metadata", "RGW daemons", Scope.S3, gateways)


def _of_pools(out: Families, found: OfManager) -> None:
    pools = [(out.labels(pool_id=number), pool.figures) for number, pool in found.pools.items()]
    for name, help in (OF_POOL | POOL_COUNTERS).items():
        samples = ((labels, figures[name]) for labels, figures in pools if name in figures)
        # A counter's name would have to end in _total
        out.add(f"pool_{name}", help, samples, kind="gauge" if name in OF_POOL else "untyped")
    # Calamari's series of this name has always had the pool's name too
    objects = (
        (out.labels(pool_id=number, pool=pool.name), pool.figures["objects"])
        for number, pool in found.pools.items()
    )
    out.add("pool_objects", "Objects", objects)
