"""SeparateRunner: drives the requests of a kind that has job slots of its own."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, ClassVar

from gevent.lock import Semaphore

from ..cluster.monitor import ClusterMonitor
from .kind import Kind
from .runner import Runner
from .user_request import State, UserRequest

MAX_CONCURRENT = 4
"""Of each kind, in a cluster."""


class _Slots(dict[str, Semaphore]):
    """By the name of the kind."""


class SeparateRunner(Runner):
    """A queue of long operations must not hold up a short one, nor a pool, MDS or gateway that does
    not answer the request that would repair it."""

    resources: ClassVar[Sequence[str]] = ()
    """Announced to the stream when a request has ended."""

    def __init__(
        self, request: UserRequest, kind: Kind, cluster: ClusterMonitor, _: Semaphore, *more: Any
    ) -> None:
        slots = cluster.view.state(_Slots).setdefault(kind.name, Semaphore(MAX_CONCURRENT))
        super().__init__(request, kind, cluster, slots, *more)

    def _move(self, state: State, **changes: Any) -> None:
        super()._move(state, **changes)
        if self.request.finished:
            self._cluster.view.announce(self.resources)
