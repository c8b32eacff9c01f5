"""The kind of UserRequest of this package."""

from __future__ import annotations

from ...requests.collection import RequestCollection
from ...requests.kind import Kind
from ...requests.separate_runner import SeparateRunner

RESOURCES = ("nfs_cluster", "nfs_export")


class ExportChange(Kind):
    """Complete when its commands have been executed."""

    name = "nfs"


class ExportRunner(SeparateRunner):
    resources = RESOURCES


def register(requests: RequestCollection) -> None:
    requests.register(ExportChange(), ExportRunner)
