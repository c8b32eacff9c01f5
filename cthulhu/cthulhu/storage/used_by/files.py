"""File systems, subvolumes and their clients as dependents."""

from __future__ import annotations

from calamari_api.resources.used_by import Dependent, UnknownDependents

from ...cluster.dependents import Findings, Subject
from ..cephfs import clients, pools, ranks
from ..subvolumes import inventory
from . import exports
from .subjects import filesystem_of, is_reached_from, pool_of


def filesystems_of_pool(subject: Subject) -> Findings:
    """Ceph gives every pool of a file system the application, and itself never deletes one."""
    pool = pool_of(subject)
    if "cephfs" not in pool.application_metadata:
        return
    mds_map = (ranks.live if subject.fresh else ranks.mirrored)(subject.view)
    for name, system in ranks.by_name(mds_map).items():
        if pool.id in pools.ids_of(system):
            role = "data" if pool.id in system.mdsmap.data_pools else "metadata"
            yield Dependent("filesystem", name, role, "filesystem", name)


def mounts_of_pool(subject: Subject) -> Findings:
    for system in filesystems_of_pool(subject):
        if isinstance(system, Dependent):
            yield from mounts(subject._replace(id=system.name))


def subvolumes(subject: Subject) -> Findings:
    found = inventory.listed(subject.view)
    for row in found.rows:
        if row.id.startswith(f"{subject.id}/"):
            yield Dependent("subvolume", row.id, "inside", "subvolume", row.id, damaged=False)
    if found.problem:
        yield UnknownDependents("subvolume", found.problem, damaged=False)


def mounts(subject: Subject) -> Findings:
    name = filesystem_of(subject)
    found = (clients.fetch if subject.fresh else clients.listed)(subject.view)
    if (rows := found.of(name)) is None:
        raise found.why_unknown(f"An MDS of {name} does not answer")
    rows = [row for row in rows if is_reached_from(subject, row.root or "/")]
    # Ganesha mounts `/` since Ceph 19, whatever it serves. Its exports stand for it.
    at_root = {row.id for row in rows if (row.type, row.root) == ("library", "/")}
    gateways = exports.known(subject).cephx_users if at_root else []
    for row in rows:
        if not (row.id in at_root and row.user in gateways):
            yield Dependent("fs_client", row.label, "mount", "fs_client", row.id)
