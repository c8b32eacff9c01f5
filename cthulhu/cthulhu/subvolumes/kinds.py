"""The kind of UserRequest of this package."""

from __future__ import annotations

from ..requests.collection import RequestCollection
from ..requests.kind import Kind
from ..requests.separate_runner import SeparateRunner

RESOURCES = ("subvolume",)


class SubvolumeChange(Kind):
    """Complete when its commands have been executed."""

    name = "subvolumes"


class SubvolumeRunner(SeparateRunner):
    resources = RESOURCES


def register(requests: RequestCollection) -> None:
    requests.register(SubvolumeChange(), SubvolumeRunner)
