"""CRUSH buckets."""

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
        help_text="Of an OSD; without it, it keeps its own. A bucket's follows from what it holds",
    )
    pos = WholeNumber(max_value=MAX_INT32, required=False, help_text="Without effect")


class CrushNodeUpdate(InputSerializer):
    name = serializers.RegexField(CRUSH_NAME, max_length=255, required=False)
    bucket_type = serializers.CharField(max_length=255, required=False)
    items = CrushItemInput(
        many=True,
        required=False,
        help_text="All that it shall hold: others are moved here from where they are, and an OSD that "
        "is not named leaves the CRUSH map. A bucket that is not named becomes a root of its own, or "
        "is removed when it is empty",
    )
    id = WholeNumber(
        min_value=-MAX_INT32, max_value=MAX_INT32, required=False, help_text="Ceph chooses it"
    )


class CrushNodeCreate(CrushNodeUpdate):
    name = serializers.RegexField(CRUSH_NAME, max_length=255)
    bucket_type = serializers.CharField(max_length=255)
    items = CrushItemInput(many=True, help_text="Moved here from where they are")
    parent = WholeNumber(  # type: ignore[assignment]
        min_value=-MAX_INT32,
        max_value=-1,
        required=False,
        help_text="Id of the bucket to put it into; without it, it is a root of its own",
    )


class MoveSerializer(InputSerializer):
    to = Place(help_text="The bucket to put it into, with all that it holds")


class RenameSerializer(InputSerializer):
    name = serializers.RegexField(CRUSH_NAME, max_length=255)


class ReweightSerializer(InputSerializer):
    weight = FiniteNumber(
        min_value=0.0, max_value=MAX_WEIGHT, help_text="CRUSH weight of each OSD below it"
    )


FACE = ResourceFace(
    name="crush_node",
    scope=Scope.CRUSH,
    help="CRUSH buckets: racks, hosts and the like, and what they hold. OSDs that are moved stay where "
    "they were put when they restart. Only an empty bucket that no rule takes can be deleted.",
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
