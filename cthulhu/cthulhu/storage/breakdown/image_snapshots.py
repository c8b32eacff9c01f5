"""How many objects only the snapshots of each image hold, from a measurement."""

from __future__ import annotations

import time
from collections.abc import Sequence
from typing import NamedTuple

from calamari_agent.protocol import space as agent

from ...cluster import agent_commands
from ...cluster.command_output import typed
from ..rbd.reports import Image
from .listing import JOB_SECONDS, KEPT_SECONDS
from .subject import Progress, Steps, Subject

DEFAULT_ORDER = 22
IMAGES_IN_JOB = 100


class _Held(NamedTuple):
    snapshots: tuple[int, ...]
    """Their ids. The count is void once one of them has been deleted."""
    objects: int
    when: float


class _Measured(dict[str, _Held]):
    """By `Image.key`."""


def object_size(image: Image) -> int:
    return 1 << (DEFAULT_ORDER if image.order is None else image.order)


def held_by(subject: Subject, images: Sequence[Image]) -> dict[str, int]:
    """Return the number of objects by `Image.key`, for those images that were measured."""
    measured = subject.view.state(_Measured)
    oldest = time.time() - KEPT_SECONDS
    return {
        image.key: held.objects
        for image in images
        if image.snapshots and (held := measured.get(image.key))
        if held.when > oldest and {each.id for each in image.snapshots} >= set(held.snapshots)
    }


def measure(subject: Subject, images: Sequence[Image]) -> Steps:
    """Compare the snapshots of each image with each other, the largest images first."""
    if not subject.figures.clones:
        return
    measured = subject.view.state(_Measured)
    for key in [key for key, held in measured.items() if held.when < time.time() - KEPT_SECONDS]:
        del measured[key]
    waiting = [image for image in images if image.id and not image.error and _own(image)]
    waiting.sort(key=lambda image: image.used or image.size or 0, reverse=True)
    total = len(waiting)
    while waiting:
        yield Progress(1 - len(waiting) / total, "Comparing the snapshots of images")
        some, began = waiting[:IMAGES_IN_JOB], time.time()
        answer = agent_commands.ask(
            subject.view,
            agent.SNAPSHOT_OBJECTS,
            agent.COMPARE_LIMIT + 10,
            images=[_described(image) for image in some],
            seconds=JOB_SECONDS,
        )
        # The agent answers for the first ones, and with null for one that it cannot read
        counts = typed(answer, list[int | None]) or [None]
        for image, objects in zip(some, counts, strict=False):
            if objects is not None:
                ids = tuple(snapshot.id for snapshot in image.snapshots)
                measured[image.key] = _Held(ids, objects, began)
        del waiting[: len(counts)]


def _own(image: Image) -> list[str]:
    """Return the names of the snapshots that librbd can compare, the oldest first."""
    ordered = sorted(image.snapshots, key=lambda snapshot: snapshot.id)
    return [snapshot.name for snapshot in ordered if snapshot.kind == "user"]


def _described(image: Image) -> dict[str, object]:
    return {
        "pool_id": image.pool,
        "namespace": image.namespace,
        "id": image.id,
        "object_size": object_size(image),
        "snapshots": _own(image),
    }
