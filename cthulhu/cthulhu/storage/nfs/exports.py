"""NFS exports as other features see them. All functions raise a CalamariError if not known."""

from __future__ import annotations

from calamari_api.resources.nfs_export import NfsExportRow

from ...cluster.view import ClusterView
from . import inventory
from .changes import NfsExportRequestFactory as NfsExportRequestFactory
from .rows import export_rows


def current(view: ClusterView) -> list[NfsExportRow]:
    return export_rows(view, inventory.current(view))
