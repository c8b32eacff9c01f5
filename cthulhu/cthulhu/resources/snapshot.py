"""Pool snapshots (`osd pool mksnap`), from the OSD map. The id is `<pool id>.<snapshot id>`."""

from __future__ import annotations

import re
from collections.abc import Sequence
from typing import Any

from calamari_api.inputs import UNSET
from calamari_api.resources.snapshot import SnapshotCreate, SnapshotRow
from calamari_api.risks import BLOCKS_SNAPSHOTS, Risk
from cthulhu.cluster.osd_map import Pool, PoolSnap
from cthulhu.cluster.sync_objects import SyncType
from cthulhu.cluster.view import ClusterView
from cthulhu.errors import Conflict, Invalid, NotFound
from cthulhu.requests.factory import RequestFactory
from cthulhu.requests.plan import Plan
from cthulhu.requests.pool_expectations import SnapshotIs
from cthulhu.resource import ClusterResource, Query, integer_of

SELF_MANAGED = ("rbd", "cephfs")
"""Applications that use self-managed snapshots, which exclude pool snapshots."""


class SnapshotRequestFactory(RequestFactory):
    def create(self, body: SnapshotCreate) -> Plan | None:
        if body.pool is UNSET:  # optional only because the URL may have it
            raise Invalid("Required during POST", field="pool")
        pool, name = _pool(self.view, body.pool), body.name
        risks: list[Risk] = []
        if any(snap.name == name for snap in pool.pool_snaps):
            raise Conflict(f"pool {pool.name} snap {name} already exists", field="name")
        if "selfmanaged_snaps" in pool.flags:
            raise Conflict(
                f"pool {pool.name} is in unmanaged snaps mode: its client (RBD, CephFS) uses"
                " self-managed snapshots"
            )
        clients = [app for app in SELF_MANAGED if app in pool.application_metadata]
        if clients and not pool.pool_snaps:
            detail = (
                f"Pool {pool.name} belongs to {', '.join(clients)}: a pool snapshot would prevent"
                " self-managed snapshots (and new RBD images)"
            )
            risks.append(Risk.of(BLOCKS_SNAPSHOTS, detail, [pool.name]))
        return Plan(
            kind="osd_map",
            headline=f"Creating snapshot '{name}' of pool '{pool.name}'",
            commands=[("osd pool mksnap", {"pool": pool.name, "snap": name})],
            expect=[SnapshotIs(pool.id, name, True)],
            risks=risks,
        )

    def delete(self, identifier: tuple[int, int]) -> Plan | None:
        pool = self.view.osd_map.pool_by_id[identifier[0]]
        name = next(snap.name for snap in pool.pool_snaps if snap.id == identifier[1])
        return Plan(
            kind="osd_map",
            headline=f"Deleting snapshot '{name}' of pool '{pool.name}'",
            commands=[("osd pool rmsnap", {"pool": pool.name, "snap": name})],
            expect=[SnapshotIs(pool.id, name, False)],
        )


def _pool(view: ClusterView, pool_id: int) -> Pool:
    if pool_id not in view.osd_map.pool_by_id:
        raise NotFound.of("pool", pool_id)
    return view.osd_map.pool_by_id[pool_id]


class SnapshotResource(ClusterResource):
    maps = (SyncType.OSD_MAP,)
    factory = SnapshotRequestFactory

    def rows(self, view: ClusterView) -> Sequence[SnapshotRow]:
        return [
            _row(pool, snap)
            for pool in sorted(view.osd_map.pools, key=lambda pool: pool.id)
            for snap in sorted(pool.pool_snaps, key=lambda snap: snap.id)
        ]

    def select(self, view: ClusterView, rows: Sequence[Any], query: Query) -> Sequence[Any]:
        if "pool" not in query:
            return rows
        pool = _pool(view, integer_of("pool", query["pool"][-1]))
        return [row for row in rows if row.pool == pool.id]

    def parse_id(self, text: str) -> tuple[int, int]:
        if not re.fullmatch(r"[0-9]{1,10}\.[0-9]{1,10}", text, re.ASCII):
            raise NotFound.of(self.name, text)
        pool, snap = text.split(".")
        return int(pool), int(snap)

    def id_of(self, row: SnapshotRow) -> tuple[int, int]:
        return row.pool, row.snapshot


def _row(pool: Pool, snap: PoolSnap) -> SnapshotRow:
    return SnapshotRow(
        id=f"{pool.id}.{snap.id}",
        pool=pool.id,
        pool_name=pool.name,
        snapshot=snap.id,
        name=snap.name,
        created_at=re.sub(r"([+-]\d\d)(\d\d)$", r"\1:\2", snap.stamp),
    )


RESOURCE = SnapshotResource()
