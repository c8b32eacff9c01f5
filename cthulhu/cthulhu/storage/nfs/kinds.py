"""The kind of UserRequest of this package."""

from __future__ import annotations

from ...requests.collection import RequestCollection
from ...requests.kind import Kind
from ...requests.separate_runner import SeparateRunner


class ExportChange(Kind):
    """Complete when its commands have been executed."""

    name = "nfs"


class ExportRunner(SeparateRunner):
    resources = ("nfs_cluster", "nfs_export")


def register(requests: RequestCollection) -> None:
    requests.register(ExportChange(), ExportRunner)
