"""Snapshot schedules of RBD images."""

from __future__ import annotations

from rest_framework import serializers

from calamari_rest.faces import WORD, ResourceFace, Scope
from calamari_rest.inputs import InputSerializer, WholeNumber
from cthulhu.resources.rbd_schedule import RbdScheduleRow


class _Settings(InputSerializer):
    start = serializers.CharField(
        max_length=40,
        required=False,
        help_text="ISO 8601 with a zone; it runs then plus any number of intervals. By default "
        "the time of its creation",
    )
    enabled = serializers.BooleanField(required=False)
    include_owned = serializers.BooleanField(required=False)


class RbdScheduleCreate(_Settings):
    """Needs either `image` or `pool`."""

    image = serializers.CharField(max_length=1024, required=False, help_text="Id of an image")
    pool = serializers.CharField(max_length=1024, required=False)
    namespace = serializers.CharField(
        max_length=255, required=False, allow_blank=True, allow_null=True
    )
    interval = WholeNumber()
    keep = WholeNumber()


class RbdScheduleUpdate(_Settings):
    interval = WholeNumber(required=False)
    keep = WholeNumber(required=False)
    allow_deletion = serializers.BooleanField(
        required=False,
        help_text="It may keep fewer snapshots, run more often or run next at an earlier time, "
        "all of which delete old snapshots earlier. Needs the permission to delete",
    )


FACE = ResourceFace(
    name="rbd_schedule",
    scope=Scope.RBD,
    help="Schedules that make snapshots of RBD images and delete their own old ones. Deleting a "
    "schedule leaves its snapshots.",
    row=RbdScheduleRow,
    in_cluster=True,
    id_pattern=WORD,
    create=RbdScheduleCreate,
    update=RbdScheduleUpdate,
    delete=True,
    bulk=False,
    replies={"create": {"201": RbdScheduleRow}, "partial_update": {"200": RbdScheduleRow}},
    deleting=("allow_deletion",),
)
