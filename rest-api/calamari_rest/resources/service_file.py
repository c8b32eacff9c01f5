from __future__ import annotations

from rest_framework import serializers

from calamari_rest.faces import ResourceFace, Route, Scope
from calamari_rest.inputs import InputSerializer
from cthulhu.resources.service_file import AppliedSpecRow


class ServiceFileInput(InputSerializer):
    text = serializers.CharField(
        trim_whitespace=False, allow_blank=True, help_text="Host and service specs in YAML or JSON"
    )


FACE = ResourceFace(
    name="service_file",
    scope=Scope.ORCHESTRATOR,
    help="Apply a file of host and service specs, as `ceph orch apply -i` does: all of them, or "
    "none. `service_plan` is its dry run.",
    row=AppliedSpecRow,
    in_cluster=True,
    create=ServiceFileInput,
    urls=(Route("/service_file", {"post": "create"}),),
    replies={"create": {"200": list[AppliedSpecRow]}},
)
