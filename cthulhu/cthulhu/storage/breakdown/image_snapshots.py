"""What only the snapshots of each image hold, and how sparse the trash is, from a measurement."""

from __future__ import annotations

import time
from collections.abc import Sequence

import msgspec

from calamari_agent.protocol import space as agent

from ...cluster import agent_commands
from ...cluster.command_output import typed
from ..rbd.reports import Image
from . import listing
from .claims import UNCOUNTED
from .listing import JOB_SECONDS, KEPT_SECONDS
from .subject import Progress, Steps, Subject

DEFAULT_ORDER = 22
IMAGES_IN_JOB = 100
SAMPLES = 16
"""How many objects are read of an image's snapshots, and of an image in the trash."""


class Held(msgspec.Struct):
    objects: int
    """Those that only its snapshots hold."""
    bytes: int | None
    """An estimate of what is written of them; None if the pool has no sparse objects."""
    own_bytes: int | None
    """The same for the objects of an image in the trash."""
    snapshots: frozenset[int] = frozenset()
    """Their ids. The figures are void once one of them has been deleted."""
    when: float = 0.0


class _Measured(dict[str, Held]):
    """By `Image.key`."""


def object_size(image: Image) -> int:
    return 1 << (DEFAULT_ORDER if image.order is None else image.order)


def held_by(subject: Subject, images: Sequence[Image]) -> dict[str, Held]:
    """Return the figures by `Image.key`, for those images that were measured."""
    measured = subject.view.state(_Measured)
    oldest = time.time() - KEPT_SECONDS
    return {
        image.key: held
        for image in images
        if (image.snapshots or image.trash) and (held := measured.get(image.key))
        if held.when > oldest and held.snapshots <= {each.id for each in image.snapshots}
    }


def measure(subject: Subject, images: Sequence[Image]) -> Steps:
    """Compare the snapshots of each image with each other, the largest images first."""
    measured = subject.view.state(_Measured)
    for key in [key for key, held in measured.items() if held.when < time.time() - KEPT_SECONDS]:
        del measured[key]
    samples = SAMPLES if _may_be_sparse(subject, images) else 0
    waiting = [
        image
        for image in images
        if image.id and not image.error
        if (subject.figures.clones and _own(image)) or (samples and image.trash)
    ]
    waiting.sort(key=lambda image: image.used or image.size or 0, reverse=True)
    total = len(waiting)
    while waiting:
        yield Progress(1 - len(waiting) / total, "Comparing the snapshots of images")
        some, began = waiting[:IMAGES_IN_JOB], time.time()
        answer = agent_commands.ask(
            subject.view,
            agent.COMPARE_IMAGES,
            agent.COMPARE_LIMIT + 10,
            images=[_described(image) for image in some],
            samples=samples,
            seconds=JOB_SECONDS,
        )
        # The agent answers for the first ones, and with null for one that it cannot read
        results = typed(answer, list[Held | None]) or [None]
        for image, held in zip(some, results, strict=False):
            if held is not None:
                held.snapshots = frozenset(snapshot.id for snapshot in image.snapshots)
                held.when = began
                measured[image.key] = held
        del waiting[: len(results)]


def _may_be_sparse(subject: Subject, images: Sequence[Image]) -> bool:
    """Return False if the sizes of the listed objects and whole clones fit into the pool."""
    listed = listing.last(subject.view, subject.pool.id)
    if listed is None:
        return False
    figures = subject.figures
    clone_size = max((object_size(image) for image in images if image.snapshots), default=0)
    most = sum(map(listed.bytes_of, listed.sizes)) + figures.clones * clone_size
    return most > figures.stored_data * (1 + UNCOUNTED)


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
        "in_trash": image.trash is not None,
    }
