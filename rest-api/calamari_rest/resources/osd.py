from __future__ import annotations

from django.http.response import HttpResponseBase
from rest_framework import serializers
from rest_framework.exceptions import ValidationError
from rest_framework.request import Request

from calamari_api.resources.osd import RESOURCE
from calamari_rest.faces import Route, face_of
from calamari_rest.inputs import Parameter, read_parameters
from calamari_rest.viewsets import ResourceViewSet

MAX_IDS = 1000
QUESTIONS = ("safe_to_destroy", "ok_to_stop")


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


FACE = face_of(
    RESOURCE,
    replies={name: {"200": RESOURCE.details[name].type} for name in QUESTIONS},
    detail_query={"of_several": (IDS,)},
    more_routes=tuple(Route(f"/{it}", {"get": "of_several"}, {"question": it}) for it in QUESTIONS),
    view=OsdViewSet,
)
