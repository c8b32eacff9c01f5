"""The kinds of UserRequest that change images."""

from __future__ import annotations

from typing import Any
from weakref import WeakKeyDictionary

from gevent.lock import Semaphore

from ..cluster.monitor import ClusterMonitor
from ..requests.collection import RequestCollection
from ..requests.kind import Kind
from ..requests.runner import Runner
from ..requests.user_request import State, UserRequest
from .cache import RESOURCES, touch

MAX_CONCURRENT = 4
"""Of each kind, in a cluster."""


class ImageChange(Kind):
    """Complete when its commands have been executed."""

    name = "rbd"


class LongImageChange(Kind):
    """The same, for those that read or write all of an image."""

    name = "rbd_long"


class ImageRunner(Runner):
    """Each kind has job slots of its own: a queue of long operations must not hold up a snapshot, nor a
    pool that does not answer the request that would repair it."""

    _slots_of = WeakKeyDictionary[ClusterMonitor, dict[str, Semaphore]]()

    def __init__(
        self, request: UserRequest, kind: Kind, cluster: ClusterMonitor, _: Semaphore, *more: Any
    ) -> None:
        slots = self._slots_of.setdefault(cluster, {}).setdefault(
            kind.name, Semaphore(MAX_CONCURRENT)
        )
        super().__init__(request, kind, cluster, slots, *more)

    def _move(self, state: State, **changes: Any) -> None:
        touch(self._cluster.view, self.request.plan.note.get("images", []))
        super()._move(state, **changes)
        if self.request.finished:
            self._cluster.view.announce(RESOURCES)


def register(requests: RequestCollection) -> None:
    requests.register(ImageChange(), ImageRunner)
    requests.register(LongImageChange(), ImageRunner)
