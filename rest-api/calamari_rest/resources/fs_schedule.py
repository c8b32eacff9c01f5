"""Snapshot schedules of CephFS directories and subvolumes."""

from __future__ import annotations

from rest_framework import serializers

from calamari_rest.faces import ResourceFace, Scope
from calamari_rest.inputs import InputSerializer, WholeNumber
from calamari_rest.slashes import PATH
from cthulhu.resources.fs_schedule import FsScheduleRow

UNIT = "hours, days, weeks, months (30 days) or years (365 days)"


class _Settings(InputSerializer):
    start = serializers.CharField(
        max_length=40,
        required=False,
        help_text="ISO 8601 with a zone; it runs any number of intervals before and after it. By "
        "default midnight UTC",
    )
    active = serializers.BooleanField(required=False, help_text="false pauses it")
    keep_last = WholeNumber(required=False)
    keep_hourly = WholeNumber(required=False)
    keep_daily = WholeNumber(required=False)
    keep_weekly = WholeNumber(required=False)
    keep_monthly = WholeNumber(required=False)
    keep_yearly = WholeNumber(required=False)


class FsScheduleCreate(_Settings):
    """Needs either `subvolume`, or `filesystem` and `path`."""

    filesystem = serializers.CharField(max_length=255, required=False)
    path = serializers.CharField(max_length=700, required=False, trim_whitespace=False)
    subvolume = serializers.CharField(max_length=700, required=False, trim_whitespace=False)
    every = WholeNumber(help_text="A snapshot is made every so many units")
    unit = serializers.CharField(max_length=10, help_text=UNIT)


class FsScheduleUpdate(_Settings):
    """`every` and `unit` replace all of its intervals; `start` alone moves all of them."""

    every = WholeNumber(required=False, help_text="A snapshot is made every so many units")
    unit = serializers.CharField(max_length=10, required=False, help_text=UNIT)
    allow_deletion = serializers.BooleanField(
        required=False,
        help_text="It may keep fewer snapshots or run more often, both of which delete old "
        "snapshots earlier. Needs the permission to delete",
    )


FACE = ResourceFace(
    name="fs_schedule",
    scope=Scope.CEPHFS,
    help="Schedules that make snapshots of a directory or subvolume and delete their old ones. The "
    "first enables the manager module snap_schedule. Deleting a schedule leaves its snapshots.",
    row=FsScheduleRow,
    in_cluster=True,
    id_pattern=PATH,
    create=FsScheduleCreate,
    update=FsScheduleUpdate,
    delete=True,
    bulk=False,
    deleting=("allow_deletion",),
    timeout=90.0,
)
