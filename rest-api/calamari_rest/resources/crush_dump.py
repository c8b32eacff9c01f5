from __future__ import annotations

from typing import Any

from rest_framework import serializers

from calamari_rest.faces import ResourceFace, Scope


class CrushDumpSerializer(serializers.Serializer[Any]):
    version = serializers.IntegerField(
        help_text="Version of the CRUSH map, for `crush_map?prior_version=`"
    )
    devices = serializers.ListField(child=serializers.DictField())
    types = serializers.ListField(child=serializers.DictField())
    buckets = serializers.ListField(
        child=serializers.DictField(),
        help_text="Includes the shadow buckets of device classes (`default~ssd`)",
    )
    rules = serializers.ListField(child=serializers.DictField())
    tunables = serializers.DictField()
    choose_args = serializers.DictField(help_text="Weight sets, such as the balancer's")


FACE = ResourceFace(
    name="crush_dump",
    scope=Scope.CRUSH,
    help="The CRUSH map as `ceph osd crush dump` prints it; weights are in units of 1/65536.",
    row=CrushDumpSerializer,
    in_cluster=True,
    singleton=True,
)
