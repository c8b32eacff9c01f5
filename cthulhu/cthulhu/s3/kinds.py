"""The kind of UserRequest of this package."""

from __future__ import annotations

from ..requests.collection import RequestCollection
from ..requests.kind import Kind
from ..requests.separate_runner import SeparateRunner

RESOURCES = ("s3_user", "bucket")


class S3Change(Kind):
    """Complete when its commands have been executed."""

    name = "s3"


class S3Runner(SeparateRunner):
    resources = RESOURCES


def register(requests: RequestCollection) -> None:
    requests.register(S3Change(), S3Runner)
