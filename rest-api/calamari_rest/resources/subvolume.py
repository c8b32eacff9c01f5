"""CephFS subvolumes."""

from __future__ import annotations

from rest_framework import serializers

from calamari_rest.faces import ResourceFace, Scope
from calamari_rest.inputs import FRESH, ConfirmedRemoval, InputSerializer, Parameter, WholeNumber
from calamari_rest.slashes import PATH
from cthulhu.resources.subvolume import Deletion, SubvolumeMount, SubvolumeRow, SubvolumeUser

MAX_ID = 2**31 - 1


class SubvolumeCreate(InputSerializer):
    """With `clone_of`, the quota and the other settings are those of the snapshot."""

    filesystem = serializers.CharField(max_length=255)
    group = serializers.CharField(max_length=255, required=False, allow_null=True)
    name = serializers.CharField(max_length=255, help_text="ASCII letters, digits and `_ . -`")
    quota_bytes = WholeNumber(required=False, allow_null=True)
    mode = serializers.CharField(max_length=4, required=False)
    uid = WholeNumber(max_value=MAX_ID, required=False)
    gid = WholeNumber(max_value=MAX_ID, required=False)
    data_pool = serializers.CharField(max_length=1024, required=False, allow_null=True)
    namespace_isolated = serializers.BooleanField(
        required=False,
        help_text="By default true. If false, its users' keys reach all objects of the data pool",
    )
    clone_of = serializers.CharField(
        max_length=1024, required=False, help_text="Id of a snapshot, which Ceph then copies"
    )


class SubvolumeUpdate(InputSerializer):
    quota_bytes = WholeNumber(required=False, allow_null=True)
    allow_below_used = serializers.BooleanField(
        required=False, help_text="The quota may be below the used bytes, which stops all writing"
    )


class _User(InputSerializer):
    user = serializers.CharField(max_length=255, help_text="A cephx user, such as client.web")


class SubvolumeDeauthorize(_User):
    evict = serializers.BooleanField(
        required=False,
        help_text="Also evict its clients, which lose what they have not written yet. Otherwise "
        "they keep their access until they unmount",
    )


class SubvolumeAuthorize(_User):
    access = serializers.ChoiceField(("rw", "r"), required=False, help_text="By default `rw`")


FACE = ResourceFace(
    name="subvolume",
    scope=Scope.CEPHFS,
    help="CephFS subvolumes of all file systems and groups. The list has all names at once; "
    "details follow, first for the page that was asked for.",
    row=SubvolumeRow,
    in_cluster=True,
    id_pattern=PATH,
    create=SubvolumeCreate,
    update=SubvolumeUpdate,
    delete=True,
    bulk=False,
    commands=True,
    arguments={
        "authorize": SubvolumeAuthorize,
        "deauthorize": SubvolumeDeauthorize,
        "remove": ConfirmedRemoval,
    },
    details={"deletion": Deletion, "access": list[SubvolumeUser], "mount": list[SubvolumeMount]},
    query=(
        Parameter(
            "search",
            serializers.CharField(max_length=255, allow_blank=True),
            "Only those whose id or owner contains each of these words",
        ),
        Parameter(
            "measure",
            serializers.BooleanField(),
            "Read the details of this page, of at most 200 rows, before answering",
        ),
        FRESH,
    ),
    timeout=70.0,
)
