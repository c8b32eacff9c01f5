from __future__ import annotations

from rest_framework import serializers

from calamari_rest.faces import ResourceFace, Scope
from calamari_rest.inputs import InputSerializer, WholeNumber
from cthulhu.resources.osd_removal import OsdRemovalRow


class OsdRemovalCreate(InputSerializer):
    osd = WholeNumber(max_value=2**31 - 1)
    others = serializers.ListField(
        child=WholeNumber(max_value=2**31 - 1),
        required=False,
        max_length=10_000,
        help_text="More OSDs to remove in the same way: all of them, or none",
    )
    replace = serializers.BooleanField(required=False)
    zap = serializers.BooleanField(required=False)
    force = serializers.BooleanField(required=False)


class OsdRemovalUpdate(InputSerializer):
    new_disk = serializers.RegexField(r"^/dev/[!-~]{1,250}\Z", required=False)
    force = serializers.BooleanField(required=False)
    zap = serializers.BooleanField(
        required=False,
        help_text="Only false is allowed: stop trying to zap a disk that cannot be wiped",
    )

    def validate_zap(self, value: bool) -> bool:
        if value:
            raise serializers.ValidationError("To wipe the disk later, use the disk's `zap`")
        return value


FACE = ResourceFace(
    name="osd_removal",
    scope=Scope.ORCHESTRATOR,
    help="OSD removals: the OSD is drained, stopped and removed from the cluster. With `replace` "
    "it keeps its id and is recreated when its host has a new disk, however long that takes. "
    "DELETE cancels a removal and keeps the OSD, if it still exists.",
    row=OsdRemovalRow,
    in_cluster=True,
    create=OsdRemovalCreate,
    update=OsdRemovalUpdate,
    delete=True,
    replies={"create": {"201": OsdRemovalRow}, "partial_update": {"200": OsdRemovalRow}},
)
