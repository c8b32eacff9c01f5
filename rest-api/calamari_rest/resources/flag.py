from __future__ import annotations

from typing import Any

from rest_framework import serializers

from calamari_rest.faces import ResourceFace, Scope
from calamari_rest.inputs import InputSerializer, WholeNumber
from cthulhu.resources.flag import FlagRow

SCOPES = ("cluster", "host", "bucket", "class", "osd")
TEN_YEARS = 10 * 365 * 86400


class FlagCreate(InputSerializer):
    flag = serializers.CharField(
        max_length=32,
        help_text="For the cluster, any flag of `ceph osd set`; for other scopes noup, nodown, "
        "noin or noout",
    )
    scope = serializers.ChoiceField(SCOPES, required=False)
    target = serializers.CharField(
        max_length=255,
        required=False,
        allow_null=True,
        allow_blank=True,
        help_text="Host (short name or FQDN), CRUSH bucket, device class, or OSD (3 or osd.3)",
    )
    reason = serializers.CharField(max_length=1000, required=False, allow_blank=True)
    expires_in = WholeNumber(
        min_value=1, max_value=TEN_YEARS, required=False, help_text="Seconds until it is unset"
    )
    expires_at = serializers.DateTimeField(required=False, help_text="When it is unset")

    def validate(self, attrs: dict[str, Any]) -> dict[str, Any]:
        if "expires_at" in attrs:
            attrs["expires_at"] = attrs["expires_at"].isoformat()
        return attrs


FACE = ResourceFace(
    name="flag",
    scope=Scope.CONFIG,
    help="OSD flags (noout, norecover, noscrub and so on), with who set them, why and until when. "
    "Calamari unsets a flag automatically when it expires. POST on a flag that is already set "
    "records the given reason and expiry.",
    row=FlagRow,
    in_cluster=True,
    id_pattern=r"[a-z-]{1,32}(?:\.(?:host|bucket|class|osd)\.[A-Za-z0-9_.-]{1,255})?",
    create=FlagCreate,
    delete=True,
)
