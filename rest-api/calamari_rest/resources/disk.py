"""Disks of the hosts that Calamari manages."""

from __future__ import annotations

from rest_framework import serializers

from calamari_rest.faces import ResourceFace, Scope
from calamari_rest.inputs import InputSerializer
from cthulhu.resources.disk import DiskRow


class DiskUpdate(InputSerializer):
    kept_empty = serializers.BooleanField()


class SameDisk(InputSerializer):
    identity = serializers.CharField(
        required=False,
        max_length=1024,
        help_text="The disk's, as you have seen it: refused if its name means another disk now",
    )


class Zap(SameDisk):
    uuid = serializers.UUIDField(
        required=False,
        help_text="Wipe this OSD alone. Needed for one of a cluster that the host does not know",
    )


class MakeOsd(SameDisk):
    device_class = serializers.RegexField(
        r"^[A-Za-z0-9_.-]{1,64}\Z", required=False, help_text="Instead of the one that Ceph sees"
    )
    encrypted = serializers.BooleanField(required=False)


class Light(InputSerializer):
    light = serializers.ChoiceField(("ident", "fault"), help_text="Which light")
    on = serializers.BooleanField(help_text="On or off")


FACE = ResourceFace(
    name="disk",
    scope=Scope.ORCHESTRATOR,
    help="Disks of the hosts that Calamari manages, also of those that are in no cluster yet. `make_osd` creates an OSD on an empty one; `zap` "
    "wipes OSDs that their cluster no longer has, and nothing else; `light` switches the light at its slot.",
    row=DiskRow,
    in_cluster=True,
    listed_globally=True,
    serves_limited=True,
    id_pattern=r"[a-zA-Z0-9_.-]{1,255}:[a-zA-Z0-9_.!-]{1,255}",
    update=DiskUpdate,
    posts=("make_osd", "zap", "light"),
    arguments={"make_osd": MakeOsd, "zap": Zap, "light": Light},
    replies={"partial_update": {"200": DiskRow}},
)
