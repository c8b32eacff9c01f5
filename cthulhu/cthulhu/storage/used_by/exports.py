"""NFS exports as dependents."""

from __future__ import annotations

from collections.abc import Iterable

from calamari_api.resources.nfs_export import NfsExportRow
from calamari_api.resources.used_by import Dependent

from ...cluster.dependents import Findings, Subject
from ..nfs import inventory
from ..nfs.rows import export_rows
from ..s3 import buckets
from .subjects import filesystem_of, is_reached_from, pool_of


def known(subject: Subject) -> inventory.NfsInventory:
    if not subject.fresh and not (cached := inventory.recent(subject.view)).stale:
        return cached.value
    return inventory.current(subject.view)


def of_pool(subject: Subject) -> Findings:
    if pool_of(subject).name == inventory.POOL:
        found = known(subject)
        for name in found.clusters:
            yield Dependent("nfs_cluster", name, "data", "nfs_cluster", name)
        yield from _dependents(export_rows(subject.view, found), "data")


def of_directory(subject: Subject) -> Findings:
    rows = [row for row in _rows(subject) if row.filesystem == filesystem_of(subject)]
    return _dependents((row for row in rows if is_reached_from(subject, row.path or "/")), "export")


def of_bucket(subject: Subject) -> Findings:
    """This includes the exports of all buckets of its owner."""
    rows = _rows(subject)
    yield from _dependents((row for row in rows if row.bucket == subject.id), "export")
    if of_users := [row for row in rows if row.s3_user and not row.bucket]:
        owner = buckets.inventory(subject.view).get(subject.id).owner
        yield from _dependents((row for row in of_users if row.s3_user == owner), "export")


def of_s3_user(subject: Subject) -> Findings:
    return _dependents((row for row in _rows(subject) if row.s3_user == subject.id), "key")


def of_s3_key(subject: Subject) -> Findings:
    """An older agent does not tell which of its user's keys an export has."""
    found, (user, _, key) = known(subject), subject.id.partition("/")
    rows = [row for row in export_rows(subject.view, found) if row.s3_user == user]
    return _dependents((row for row in rows if found.credentials.get(row.id, key) == key), "key")


def of_cephx_user(subject: Subject) -> Findings:
    """Ceph chooses the names of these users."""
    if subject.id.startswith("client.nfs."):
        found = known(subject)
        rows = export_rows(subject.view, found)
        own = [row for row in rows if found.credentials.get(row.id) == subject.id]
        yield from _dependents(own, "key")


def _rows(subject: Subject) -> list[NfsExportRow]:
    return export_rows(subject.view, known(subject))


def _dependents(rows: Iterable[NfsExportRow], relation: str) -> Findings:
    for row in rows:
        name = f"{row.pseudo_path} of {row.nfs_cluster}"
        yield Dependent("nfs_export", name, relation, "nfs_export", row.id)
