"""The kind of UserRequest of this package."""

from __future__ import annotations

from ..requests.collection import RequestCollection
from ..requests.kind import Kind
from ..requests.separate_runner import SeparateRunner

RESOURCES = ("filesystem",)


class FilesystemChange(Kind):
    """Complete when its commands have been executed."""

    name = "cephfs"


class FilesystemRunner(SeparateRunner):
    resources = RESOURCES


def register(requests: RequestCollection) -> None:
    requests.register(FilesystemChange(), FilesystemRunner)
