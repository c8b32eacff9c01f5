"""OSDs that are being removed or replaced."""

from __future__ import annotations

from rest_framework import serializers

from calamari_rest.faces import ResourceFace, Scope
from calamari_rest.inputs import InputSerializer, WholeNumber
from cthulhu.resources.osd_removal import OsdRemovalRow


class OsdRemovalCreate(InputSerializer):
    osd = WholeNumber(max_value=2**31 - 1)
    replace = serializers.BooleanField(required=False)
    zap = serializers.BooleanField(required=False)
    force = serializers.BooleanField(required=False)


class OsdRemovalUpdate(InputSerializer):
    new_disk = serializers.RegexField(r"^/dev/[!-~]{1,250}\Z", required=False)
    force = serializers.BooleanField(required=False)
    zap = serializers.BooleanField(
        required=False, help_text="Only false: give up wiping a disk that cannot be wiped"
    )

    def validate_zap(self, value: bool) -> bool:
        if value:
            raise serializers.ValidationError("A disk is wiped afterwards with its own `zap`")
        return value


FACE = ResourceFace(
    name="osd_removal",
    scope=Scope.ORCHESTRATOR,
    help="OSDs that are removed: emptied, stopped, and taken out of the cluster. With `replace` an OSD "
    "keeps its id and comes back on the new disk of its host, however long that takes. Deleting a "
    "removal keeps the OSD, as long as it is there.",
    row=OsdRemovalRow,
    in_cluster=True,
    create=OsdRemovalCreate,
    update=OsdRemovalUpdate,
    delete=True,
    replies={"create": {"201": OsdRemovalRow}, "partial_update": {"200": OsdRemovalRow}},
)
