from __future__ import annotations

from rest_framework import serializers

from calamari_rest.faces import ResourceFace, Scope
from calamari_rest.fields import CRUSH_NAME
from calamari_rest.inputs import InputSerializer
from cthulhu.resources.device_class import DeviceClassRow


class DeviceClassUpdate(InputSerializer):
    name = serializers.RegexField(CRUSH_NAME, max_length=64, required=False)


class DeviceClassCreate(InputSerializer):
    name = serializers.RegexField(CRUSH_NAME, max_length=64)


FACE = ResourceFace(
    name="device_class",
    scope=Scope.CRUSH,
    help="Device classes, such as hdd and ssd, by which CRUSH rules select OSDs. A class that an "
    "OSD or a rule uses cannot be deleted.",
    row=DeviceClassRow,
    in_cluster=True,
    id_pattern=r"[A-Za-z0-9_.-]{1,64}",
    create=DeviceClassCreate,
    update=DeviceClassUpdate,
    delete=True,
)
