from __future__ import annotations

from rest_framework import serializers

from calamari_rest.faces import ResourceFace, Scope
from calamari_rest.fields import CRUSH_NAME, Place
from calamari_rest.inputs import FiniteNumber, InputSerializer, WholeNumber
from cthulhu.resources.crush_node import CrushNodeRow

MAX_INT32 = 2**31 - 1
MAX_WEIGHT = 65535.0


class CrushItemInput(InputSerializer):
    id = WholeNumber(min_value=-MAX_INT32, max_value=MAX_INT32)
    weight = FiniteNumber(
        min_value=0.0,
        max_value=MAX_WEIGHT,
        required=False,
        help_text="CRUSH weight of an OSD; unchanged if omitted. A bucket's weight is the sum of "
        "its items",
    )
    pos = WholeNumber(max_value=MAX_INT32, required=False, help_text="Ignored")


class CrushNodeUpdate(InputSerializer):
    name = serializers.RegexField(CRUSH_NAME, max_length=255, required=False)
    bucket_type = serializers.CharField(max_length=255, required=False)
    items = CrushItemInput(
        many=True,
        required=False,
        help_text="The complete list of items. New items are moved here. An omitted OSD is "
        "removed from the CRUSH map; an omitted bucket becomes a root, or is removed if it is "
        "empty",
    )
    id = WholeNumber(
        min_value=-MAX_INT32, max_value=MAX_INT32, required=False, help_text="Assigned by Ceph"
    )


class CrushNodeCreate(CrushNodeUpdate):
    name = serializers.RegexField(CRUSH_NAME, max_length=255)
    bucket_type = serializers.CharField(max_length=255)
    items = CrushItemInput(many=True, help_text="Items to move into the bucket")
    parent = WholeNumber(  # type: ignore[assignment]
        min_value=-MAX_INT32,
        max_value=-1,
        required=False,
        help_text="Id of the parent bucket; if omitted, the bucket is a root",
    )


class MoveSerializer(InputSerializer):
    to = Place(help_text="The new parent bucket")


class RenameSerializer(InputSerializer):
    name = serializers.RegexField(CRUSH_NAME, max_length=255)


class ReweightSerializer(InputSerializer):
    weight = FiniteNumber(
        min_value=0.0, max_value=MAX_WEIGHT, help_text="CRUSH weight of each OSD below it"
    )


FACE = ResourceFace(
    name="crush_node",
    scope=Scope.CRUSH,
    help="CRUSH buckets (racks, hosts and so on) and their items. A moved OSD keeps its location "
    "when it restarts. Only an empty bucket that no rule uses can be deleted.",
    row=CrushNodeRow,
    in_cluster=True,
    id_pattern=r"-?[0-9]{1,10}",
    create=CrushNodeCreate,
    update=CrushNodeUpdate,
    delete=True,
    commands=True,
    arguments={
        "move": MoveSerializer,
        "rename": RenameSerializer,
        "reweight": ReweightSerializer,
    },
)
