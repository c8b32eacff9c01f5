"""The kind of UserRequest of this package."""

from __future__ import annotations

from typing import Any

from ...requests.collection import RequestCollection
from ...requests.kind import Kind
from ...requests.separate_runner import SeparateRunner
from ...requests.user_request import TRANSITIONS, State
from .inventory import touch

RESOURCES = ("s3_user", "bucket")


class S3Change(Kind):
    """Complete when its commands have been executed."""

    name = "s3"


class LongS3Change(Kind):
    """The same, for those that touch each object of a bucket."""

    name = "s3_long"


class S3Runner(SeparateRunner):
    resources = RESOURCES

    def _move(self, state: State, **changes: Any) -> None:
        if not TRANSITIONS[state]:
            for resource in RESOURCES:
                touch(self._cluster.view, resource, self.request.plan.note.get(resource, []))
        super()._move(state, **changes)


def register(requests: RequestCollection) -> None:
    requests.register(S3Change(), S3Runner)
    requests.register(LongS3Change(), S3Runner)
