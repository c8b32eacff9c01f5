"""A dry run of service specs."""

from __future__ import annotations

from rest_framework import serializers

from calamari_rest.faces import HOST, ResourceFace, Route, Scope
from calamari_rest.fields import SpecField
from calamari_rest.inputs import InputSerializer
from cthulhu.resources.service_plan import ServicePlanRow


class PlanInput(InputSerializer):
    specs = serializers.ListField(
        child=SpecField(),
        required=False,
        max_length=100,
        help_text="Specifications as `service` takes them; without any it is about the services that "
        "there are",
    )
    text = serializers.CharField(
        required=False,
        trim_whitespace=False,
        allow_blank=True,
        help_text="In place of `specs`: a file as `service_file` takes it",
    )
    without = serializers.ListField(
        child=serializers.RegexField(rf"^{HOST}\Z"),
        required=False,
        max_length=1000,
        help_text="Hosts to treat as drained",
    )


FACE = ResourceFace(
    name="service_plan",
    scope=Scope.ORCHESTRATOR,
    help="A dry run of service specs: which daemons would be deployed or removed, and which disk "
    "becomes an OSD. Nothing is changed.",
    row=ServicePlanRow,
    in_cluster=True,
    create=PlanInput,
    urls=(Route("/service_plan", {"post": "create"}),),
    replies={"create": {"200": list[ServicePlanRow]}},
)
