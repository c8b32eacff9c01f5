"""Run: what one pass of an operation knows, and how it submits requests."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from uuid import uuid4

from calamari_agent.protocol.rbd import CHANGE_MANY

from ..requests.caller import Caller
from ..requests.collection import RequestCollection
from ..requests.plan import Plan
from ..storage.rbd import mirror_batches
from ..storage.rbd.kinds import ImageChange
from ..storage.rbd.mirror_batches import Entry
from ..storage.rbd.mirror_sites import Site
from .operation import Operation, Turn
from .reading import Reading

READ_TIMEOUT_SECONDS = 110.0


@dataclass
class Run:
    """The reading is newer than the end of every request that is not in `operation.requests`."""

    operation: Operation
    reading: Reading
    requests: RequestCollection
    save: Callable[[], None]
    """Stores the plan and the operation."""

    def is_busy(self, turn: Turn) -> bool:
        return turn.request in self.operation.requests

    def submit(self, site: Site, plan: Plan, turns: Sequence[Turn] = ()) -> None:
        """Store the operation and then its request, so that a crash leaves no untracked change."""
        if self.operation.ended_at:  # a failover has replaced it during this pass
            return
        identifier = str(uuid4())
        self.operation.requests = [*self.operation.requests, identifier]
        for turn in turns:
            turn.request = identifier
        self.save()
        self.requests.submit(site.fsid, plan, Caller(user=self.operation.user), identifier)


def change_many(site: Site, action: str, headline: str, entries: Sequence[Entry]) -> Plan:
    """Return the plan that applies one of the agent's actions to many images. It can be repeated."""
    return Plan(
        kind=ImageChange.name,
        headline=f"{headline} {count_images(len(entries))} in {site.name}",
        commands=[(CHANGE_MANY, mirror_batches.arguments(site.pools, action, entries))],
        note={"images": [image.id for image, _ in entries]},
        about=["rbd_image"],
    )


def read_many(site: Site, action: str, entries: Sequence[Entry]) -> list[list[str] | None]:
    """Return the result for each image; None for one that cannot be read. Raises as `view.ask`."""
    return mirror_batches.read(site.view, site.pools, action, entries, READ_TIMEOUT_SECONDS)


def count_images(count: int) -> str:
    return "1 image" if count == 1 else f"{count} images"
