"""RBD images."""

from __future__ import annotations

from rest_framework import serializers

from calamari_rest.faces import ResourceFace, Scope
from calamari_rest.inputs import InputSerializer, Parameter, WholeNumber
from calamari_rest.slashes import PATH
from cthulhu.resources.rbd_image import (
    RbdClient,
    RbdImageRow,
    RbdMirrorLoss,
    RbdMirrorSite,
    RbdUsage,
)

IN_USE = "Also if a client has the image open"


class _Settings(InputSerializer):
    features = serializers.ListField(
        child=serializers.CharField(max_length=32),
        max_length=16,
        required=False,
        help_text="All that it is to have, of layering, exclusive-lock, object-map, fast-diff, "
        "deep-flatten and journaling",
    )
    qos = serializers.DictField(
        child=WholeNumber(allow_null=True),
        required=False,
        help_text="Limits to set: `iops_limit`, `bps_limit`, `iops_burst`, `bps_burst`, each also "
        "with `read_` or `write_` in front. 0: no limit; null: that of the pool or cluster",
    )
    metadata = serializers.DictField(
        child=serializers.CharField(allow_null=True, allow_blank=True, trim_whitespace=False),
        required=False,
        help_text="Keys to set; null removes one, and the others stay",
    )


class RbdImageCreate(_Settings):
    """Needs exactly one of `size`, `clone_of` and `copy_of`."""

    pool = serializers.CharField(max_length=1024)
    namespace = serializers.CharField(max_length=255, required=False, allow_blank=True)
    name = serializers.CharField(max_length=255, help_text="Without `/` and `@`")
    size = WholeNumber(required=False, help_text="Bytes")
    clone_of = serializers.CharField(max_length=1024, required=False, help_text="Id of a snapshot")
    copy_of = serializers.CharField(
        max_length=1024, required=False, help_text="Id of an image or a snapshot"
    )
    data_pool = serializers.CharField(
        max_length=1024,
        required=False,
        allow_null=True,
        help_text="Where its data is, if not in `pool`. A copy within a pool has that of its "
        "source, unless this is null",
    )
    object_size = WholeNumber(required=False, help_text="Bytes; Ceph's default is 4 MiB")


class RbdImageUpdate(_Settings):
    name = serializers.CharField(
        max_length=4096, required=False, trim_whitespace=False, help_text="Without `/` and `@`"
    )
    size = WholeNumber(required=False, help_text="Bytes")
    allow_shrink = serializers.BooleanField(
        required=False, help_text="`size` may be smaller, which discards the data beyond it"
    )
    force = serializers.BooleanField(
        required=False,
        help_text="Shrink the image even if a client has it open, or turn off `journaling` even if "
        "the other cluster then deletes its mirrored copy",
    )


class RbdImageRemove(InputSerializer):
    force = serializers.BooleanField(
        required=False,
        help_text=f"{IN_USE}, or if it is mirrored: the other cluster deletes its copy",
    )
    keep_days = WholeNumber(
        required=False,
        help_text="Until then, purging it needs `force`. Without it, only other tools must "
        "wait, for 100 hours",
    )


class RbdBlocklist(InputSerializer):
    address = serializers.CharField(max_length=100, help_text="Of one of the image's `clients`")
    force = serializers.BooleanField(required=False, help_text="Also if it is still watching")


class RbdEnableMirroring(InputSerializer):
    mode = serializers.ChoiceField(
        ("snapshot", "journal"), required=False, help_text="By default `snapshot`"
    )
    interval = WholeNumber(
        required=False,
        help_text="Seconds between mirror snapshots, in whole minutes; also for an image that is "
        "mirrored already. By default a schedule that applies is kept, or else it is 900",
    )


class RbdDisableMirroring(InputSerializer):
    force = serializers.BooleanField(required=False, help_text="Also if it is not the primary")


class RbdPromote(InputSerializer):
    force = serializers.BooleanField(
        required=False, help_text="Also if the other cluster has not demoted it"
    )
    max_loss = WholeNumber(
        required=False,
        help_text="With `force`: refuse if the copy is more seconds old, or its age is not known",
    )


class RbdDemote(InputSerializer):
    force = serializers.BooleanField(required=False, help_text=IN_USE)


FACE = ResourceFace(
    name="rbd_image",
    scope=Scope.RBD,
    help="RBD images of all pools and namespaces. Deleting one moves it to the trash.",
    row=RbdImageRow,
    in_cluster=True,
    id_pattern=PATH,
    create=RbdImageCreate,
    update=RbdImageUpdate,
    delete=True,
    bulk=False,
    commands=True,
    arguments={
        "remove": RbdImageRemove,
        "blocklist": RbdBlocklist,
        "enable_mirroring": RbdEnableMirroring,
        "disable_mirroring": RbdDisableMirroring,
        "promote": RbdPromote,
        "demote": RbdDemote,
    },
    details={
        "clients": list[RbdClient],
        "usage": list[RbdUsage],
        "mirror_status": list[RbdMirrorSite],
        "mirror_loss": RbdMirrorLoss,
    },
    query=(
        Parameter(
            "search",
            serializers.CharField(max_length=255, allow_blank=True),
            "Only those whose id, image id or owner contains each of these words",
        ),
        Parameter(
            "unused_days",
            WholeNumber(max_value=36500),
            "Only those without locks and clones that were last opened more days ago. Images "
            "without the feature exclusive-lock are left out, since their use may leave no trace",
        ),
    ),
    timeout=140.0,
    deleting=("allow_shrink", "force"),
)
