"""The kinds of UserRequest of this package."""

from __future__ import annotations

from typing import Any

from ...cluster.view import ClusterView
from ...requests.collection import RequestCollection
from ...requests.kind import Done, Kind, Verdict
from ...requests.separate_runner import SeparateRunner
from ...requests.user_request import TRANSITIONS, State, UserRequest
from . import buckets, users


class S3Change(Kind):
    """Complete when its commands have been executed."""

    name = "s3"


class LongS3Change(Kind):
    """A change that touches each object of a bucket. It has job slots of its own."""

    name = "s3_long"

    def verdict(self, request: UserRequest, view: ClusterView) -> Verdict:
        for result in request.results:
            if isinstance(result, dict) and "aborted" in result:
                kept = f"{result['kept']} kept because of a recent part"
                return Done(f"uploads: {result['aborted']} aborted, {kept}")
        return Done()


class S3Runner(SeparateRunner):
    resources = ("s3_user", "bucket")

    def _move(self, state: State, **changes: Any) -> None:
        if not TRANSITIONS[state]:
            view = self._cluster.view
            for held in (users.inventory(view), buckets.inventory(view)):
                held.touch(self.request.plan.note.get(held.resource, []))
        super()._move(state, **changes)


def register(requests: RequestCollection) -> None:
    requests.register(S3Change(), S3Runner)
    requests.register(LongS3Change(), S3Runner)
