"""Owners as dependents of their images, snapshots and subvolumes."""

from __future__ import annotations

from calamari_api.owners import Owner
from calamari_api.resources.used_by import Dependent

from ...cluster.dependents import Findings, Subject
from ..rbd import cache
from ..rbd.owners import owner_of, owner_of_snapshot
from ..rbd.reports import Image, Snapshot
from ..rbd.specs import parse_snapshot
from ..subvolumes import inventory


def of_image(subject: Subject) -> Findings:
    image = cache.listed(subject.view, in_background=False).inventory.by_id.get(subject.id)
    return _findings(owner_of(image) if image else None)


def of_snapshot(subject: Subject) -> Findings:
    found = snapshot_of(subject)
    return _findings(owner_of_snapshot(*found) if found else None)


def of_subvolume(subject: Subject) -> Findings:
    return _findings(inventory.one(subject.view, subject.id).owner)


def snapshot_of(subject: Subject) -> tuple[Image, Snapshot] | None:
    spec = parse_snapshot(subject.id)
    images = cache.readable(subject.view, in_background=False).inventory.by_id
    image = images.get(str(spec._replace(snapshot="")))
    snapshot = image.snapshot(spec.snapshot) if image else None
    return (image, snapshot) if image and snapshot else None


def _findings(owner: Owner | None) -> Findings:
    if owner:
        yield Dependent("owner", owner.label, "owned")
