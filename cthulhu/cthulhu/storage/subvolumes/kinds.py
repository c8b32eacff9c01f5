"""The kind of UserRequest of this package."""

from __future__ import annotations

from typing import Any

from ...requests.collection import RequestCollection
from ...requests.kind import Kind
from ...requests.separate_runner import SeparateRunner
from ...requests.user_request import State
from . import inventory


class SubvolumeChange(Kind):
    """Complete when its commands have been executed."""

    name = "subvolumes"


class SubvolumeRunner(SeparateRunner):
    resources = inventory.RESOURCES

    def _move(self, state: State, **changes: Any) -> None:
        if state not in (State.NEW, State.SUBMITTED):
            changed = self.request.plan.commands[0][1]["id"]
            self._cluster.view.state(inventory.SubvolumeInventory).touch([changed])
        super()._move(state, **changes)


def register(requests: RequestCollection) -> None:
    requests.register(SubvolumeChange(), SubvolumeRunner)
