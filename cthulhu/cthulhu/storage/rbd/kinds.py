"""The kinds of UserRequest that change images."""

from __future__ import annotations

from typing import Any

from ...requests.collection import RequestCollection
from ...requests.kind import Kind
from ...requests.separate_runner import SeparateRunner
from ...requests.user_request import State
from .cache import RESOURCES, touch


class ImageChange(Kind):
    """Complete when its commands have been executed."""

    name = "rbd"


class LongImageChange(Kind):
    """The same, for those that read or write all of an image."""

    name = "rbd_long"


class ImageRunner(SeparateRunner):
    resources = RESOURCES

    def _move(self, state: State, **changes: Any) -> None:
        touch(self._cluster.view, self.request.plan.note.get("images", []))
        super()._move(state, **changes)


def register(requests: RequestCollection) -> None:
    requests.register(ImageChange(), ImageRunner)
    requests.register(LongImageChange(), ImageRunner)
