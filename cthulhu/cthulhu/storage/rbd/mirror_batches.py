"""The agent's actions on many images of one cluster at once."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from calamari_agent.protocol.rbd import READ_MANY

from ...cluster.command_output import typed
from ...cluster.view import ClusterView
from .mirror_copies import Listed

Entry = tuple[Listed, Mapping[str, Any]]
"""An image, with the arguments of the agent's action for it."""


def reference(pools: Mapping[int, str], image: Listed) -> dict[str, Any]:
    """Return the image as the agent's commands name it."""
    place = {"pool": pools[image.pool], "pool_id": image.pool, "namespace": image.namespace}
    return {**place, "name": image.name, "id": image.id}


def arguments(pools: Mapping[int, str], action: str, entries: Sequence[Entry]) -> dict[str, Any]:
    images = [reference(pools, image) | {**more} for image, more in entries]
    return {"action": action, "images": images}


def read(
    view: ClusterView,
    pools: Mapping[int, str],
    action: str,
    entries: Sequence[Entry],
    timeout: float,
) -> list[list[str] | None]:
    """Return the result for each image; None for one that cannot be read. Raises as `view.ask`."""
    if not entries:
        return []
    command = READ_MANY, arguments(pools, action, entries)
    answer = view.asker.ask([command], timeout, resume=False)[0]
    results = typed(answer, list[tuple[int, list[str] | str]])
    return [result if isinstance(result, list) else None for _, result in results]
