"""Snapshot schedules of RBD images, with retention."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.declaration import CREATE, DELETE, NEVER, UPDATE, Operation, Resource
from calamari_api.formats import WORD, Time, one_of
from calamari_api.inputs import (
    BLANK,
    DELETES_DATA,
    UNSET,
    Id,
    InvalidInput,
    Name,
    Seconds,
    Unset,
    at_most,
    between,
)
from calamari_api.risks import AcceptsRisks
from calamari_api.scopes import Scope

Interval = Annotated[Seconds, between(300, 366 * 86400)]
Keep = Annotated[int, between(1, 500)]
"""The kernel's client cannot map an image with more than 510 snapshots."""


class RbdScheduleProblem(msgspec.Struct):
    """An image that a run has skipped or failed on."""

    image: str
    """Its id in `rbd_image`"""
    message: str
    failed: bool
    """false: it was skipped"""


class RbdScheduleRow(msgspec.Struct):
    """A snapshot schedule for one image, or for all images of a pool or namespace."""

    id: str
    pool: str
    """Name of the pool"""
    namespace: str | None
    """Empty for the default namespace; null: all namespaces"""
    image: str | None
    """Id in `rbd_image`, which follows a rename; null: all images"""
    image_id: str | None
    """Ceph's id of that image"""
    interval: int
    """Seconds between two runs, from 300 to 366 days"""
    start: Time
    """It runs at this time plus any number of intervals"""
    keep: int
    """How many of its snapshots each image keeps, from 1 to 500. Older ones are deleted unless
    they are protected or have clones"""
    enabled: bool
    """Whether the schedule runs. Set it to false to pause the schedule"""
    include_owned: bool
    """Also cover the volumes of Kubernetes and OpenStack, which cannot delete a volume while
    it has scheduled snapshots"""
    warning: str | None
    """How it affects such volumes; null: the last list of images had none"""
    snapshot_prefix: str
    """The name of each snapshot is this and the time in UTC, such as 20300131T020000Z"""
    created_by: str
    state: Annotated[str, one_of("new", "running", "ok", "failed")]
    """`ok` and `failed` describe the last run"""
    next_run: Time | None
    """In the past while a run is due or running; null while paused"""
    last_run: Time | None
    """The start of the last finished run"""
    created: int
    """The number of snapshots that the last run created"""
    deleted: int
    """The number of snapshots that the last run deleted"""
    error: str | None
    """Why the last run failed"""
    problems: list[RbdScheduleProblem]
    """The first 20 images that it failed on or skipped"""
    problem_count: int


class _Settings(AcceptsRisks):
    start: Annotated[str, at_most(40)] | Unset = UNSET
    """A time in ISO 8601 with a zone. The schedule runs at that time and at every interval before
    and after it. By default it is the time of its creation"""
    enabled: bool | Unset = UNSET
    include_owned: bool | Unset = UNSET


class RbdScheduleCreate(_Settings, kw_only=True):
    """Needs either `image` or `pool`."""

    image: Id | Unset = UNSET
    """Id of an image"""
    pool: Id | Unset = UNSET
    namespace: Annotated[Name, BLANK] | None = None
    interval: Interval
    keep: Keep

    def check(self) -> None:
        super().check()
        if bool(self.image) == bool(self.pool) or (self.image and self.namespace is not None):
            message = "Give either an image, or a pool with or without a namespace"
            raise InvalidInput.of("image", message)


class RbdScheduleUpdate(_Settings):
    interval: Interval | Unset = UNSET
    keep: Keep | Unset = UNSET
    allow_deletion: Annotated[bool, DELETES_DATA] = False
    """Allow keeping fewer snapshots, a shorter interval or an earlier next run, all of which delete
    old snapshots earlier. It accepts the risk `data_lost`, and needs the permission to delete"""


RESOURCE = Resource(
    name="rbd_schedule",
    scope=Scope.RBD,
    help="Schedules that make snapshots of RBD images and delete their own old ones. Deleting a "
    "schedule leaves its snapshots.",
    row=RbdScheduleRow,
    in_cluster=True,
    id_pattern=WORD,
    bulk=False,
    identity="image_id",
    create=Operation(
        "Create a snapshot schedule",
        CREATE,
        NEVER,
        RbdScheduleCreate,
        replies={201: RbdScheduleRow},
    ),
    update=Operation(
        "Change the schedule", UPDATE, NEVER, RbdScheduleUpdate, replies={200: RbdScheduleRow}
    ),
    delete=Operation(
        "Delete the schedule and keep its snapshots",
        DELETE,
        NEVER,
        replies={204: None},
        harmless="The images and all their snapshots stay as they are.",
    ),
)
