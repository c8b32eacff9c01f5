from __future__ import annotations

from typing import Any

from django.http.response import HttpResponseBase
from rest_framework import serializers
from rest_framework.exceptions import ValidationError
from rest_framework.request import Request

from calamari_rest.faces import ResourceFace, Route, Scope
from calamari_rest.fields import Place
from calamari_rest.inputs import (
    FiniteNumber,
    InputSerializer,
    Parameter,
    WholeNumber,
    read_parameters,
)
from calamari_rest.viewsets import ResourceViewSet
from cthulhu.resources.osd import CountersRow, OkToStopRow, OsdRow, SafeToDestroyRow

MAX_IDS = 1000


class OsdUpdate(InputSerializer):
    up = serializers.BooleanField(
        required=False, help_text="false marks it down; a running OSD comes back up automatically"
    )
    reweight = FiniteNumber(min_value=0.0, max_value=1.0, required=False)
    crush_weight = FiniteNumber(min_value=0.0, max_value=10_000.0, required=False)
    device_class = serializers.RegexField(
        r"\A[A-Za-z0-9_.-]{1,64}\Z",
        required=False,
        allow_null=True,
        help_text="Overrides the detected device class; null removes the class",
    )
    primary_affinity = FiniteNumber(min_value=0.0, max_value=1.0, required=False)

    def get_fields(self) -> dict[str, Any]:
        return super().get_fields() | {"in": serializers.BooleanField(required=False)}


class OsdLostSerializer(InputSerializer):
    confirm = serializers.BooleanField(
        help_text="Must be true: data stored only on this OSD is lost"
    )


class OsdEndSerializer(InputSerializer):
    force = serializers.BooleanField(
        required=False, help_text="Proceed even if Ceph reports that data would be lost"
    )


class OsdMoveSerializer(InputSerializer):
    to = Place(
        help_text="The destination CRUSH bucket. The OSD keeps its weight, and stays there when "
        "it restarts"
    )


class OsdViewSet(ResourceViewSet):
    """Adds `safe_to_destroy` and `ok_to_stop` for several OSDs at once."""

    def of_several(self, request: Request, fsid: str, question: str) -> HttpResponseBase:
        query = dict(read_parameters(request, (IDS,)))
        if "ids" not in query:
            raise ValidationError({"ids": ["Required"]})
        ids = query["ids"].split(",")
        if len(ids) > MAX_IDS:
            raise ValidationError({"ids": [f"At most {MAX_IDS} at once"]})
        return self.named_view(request, ",".join(dict.fromkeys(ids)), question, fsid)


IDS = Parameter(
    "ids",
    serializers.RegexField(r"\A[0-9]{1,10}(,[0-9]{1,10})*\Z"),
    "Comma-separated OSD ids, such as 1,2; they are checked as a group",
)

FACE = ResourceFace(
    name="osd",
    scope=Scope.OSD,
    help="OSDs of the cluster, from its OSD map.",
    row=OsdRow,
    in_cluster=True,
    update=OsdUpdate,
    commands=True,
    arguments={
        "lost": OsdLostSerializer,
        "destroy": OsdEndSerializer,
        "purge": OsdEndSerializer,
        "move": OsdMoveSerializer,
    },
    details={
        "metadata": dict[str, Any],
        "counters": CountersRow,
        "safe_to_destroy": SafeToDestroyRow,
        "ok_to_stop": OkToStopRow,
    },
    replies={
        "safe_to_destroy": {"200": SafeToDestroyRow},
        "ok_to_stop": {"200": OkToStopRow},
    },
    detail_query={"of_several": (IDS,)},
    more_routes=tuple(
        Route(f"/{question}", {"get": "of_several"}, {"question": question})
        for question in ("safe_to_destroy", "ok_to_stop")
    ),
    view=OsdViewSet,
    query=(
        Parameter(
            "pool", WholeNumber(max_value=2**31 - 1), "Only OSDs that this pool's rule can use"
        ),
        Parameter("id__in[]", WholeNumber(max_value=2**31 - 1), "Only these OSDs", many=True),
    ),
)
