from __future__ import annotations

from typing import Any

from rest_framework import serializers
from rest_framework.request import Request

from calamari_rest.faces import FSID, ResourceFace, Scope
from calamari_rest.fields import SpecField
from calamari_rest.inputs import InputSerializer, WholeNumber
from calamari_rest.openapi import EMPTY
from calamari_rest.permissions import permits
from calamari_rest.roles import GrantedRole, role_of_request
from calamari_rest.scopes import Permission
from calamari_rest.viewsets import ResourceViewSet
from cthulhu.resources.cluster_spec import ClusterDraftRow, ClusterSpecRow


def _plan_id() -> serializers.CharField:
    return serializers.CharField(
        required=False,
        max_length=64,
        help_text="Apply only if the spec and its steps are still those of this plan; otherwise "
        "409 `plan_changed`",
    )


class ClusterDocument(InputSerializer):
    document = SpecField(help_text="The cluster spec: an object, or a YAML string")


class ClusterDeclaration(ClusterDocument):
    version = WholeNumber(
        required=False,
        max_value=2**31 - 1,
        help_text="Apply only if this is the current version; 0: only if there is no spec yet",
    )
    plan_id = _plan_id()


class ClusterAdoption(InputSerializer):
    fsid = serializers.RegexField(
        rf"^{FSID}\Z", help_text="fsid of a cluster that reports to Calamari"
    )
    storage = serializers.BooleanField(
        required=False, help_text="Also declare its pools, file systems, buckets and their users"
    )


class ClusterVersion(InputSerializer):
    version = WholeNumber(max_value=2**31 - 1, help_text="The version to restore")


class ClusterReversion(ClusterVersion):
    plan_id = _plan_id()


class ClusterDestruction(InputSerializer):
    confirm = serializers.CharField(max_length=64, help_text="The cluster's name")


class ClusterSpecViewSet(ResourceViewSet):
    def initial(self, request: Request, *args: Any, **kwargs: Any) -> None:
        """A job that plans on pull requests must not need a token that can change the cluster."""
        request.only_plans = kwargs.get("command") == "plan"  # type: ignore[attr-defined]
        super().initial(request, *args, **kwargs)

    def validated(
        self, request: Request, serializer_class: type[InputSerializer] | None
    ) -> dict[str, Any]:
        """Only cthulhu knows what a spec changes, and only this process knows the role."""
        body = super().validated(request, serializer_class)
        role = role_of_request(request)
        if isinstance(role, GrantedRole):
            body["lacking"] = [
                f"{scope}:{permission}"
                for scope in Scope
                for permission in Permission
                if permission not in role.grants.get(scope, ())
            ]
        return body if permits(role, self, "DELETE") else {**body, "may_delete": False}


FACE = ResourceFace(
    name="cluster_spec",
    scope=Scope.ORCHESTRATOR,
    help="Declared clusters: Calamari creates each from its cluster spec and keeps it in that "
    "state. `plan` shows what a spec would change, `plan_revert` what `revert` would. DELETE "
    "removes a cluster without data, `purge` one with data; `release` only deletes the spec. "
    "`adopt` generates a spec for an existing cluster.",
    row=ClusterSpecRow,
    is_global=True,
    serves_limited=True,
    id_pattern=r"[a-zA-Z0-9][a-zA-Z0-9_-]{0,63}",
    replace=ClusterDeclaration,
    delete=True,
    bulk=False,
    details={"history": list[ClusterDraftRow]},
    posts=("plan", "adopt", "plan_revert", "revert", "purge", "release"),
    arguments={
        "plan": ClusterDocument,
        "adopt": ClusterAdoption,
        "plan_revert": ClusterVersion,
        "revert": ClusterReversion,
        "purge": ClusterDestruction,
    },
    replies={
        "replace": {"200": ClusterSpecRow, "201": ClusterSpecRow},
        "plan": {"200": ClusterDraftRow},
        "adopt": {"201": ClusterDraftRow},
        "plan_revert": {"200": ClusterDraftRow},
        "revert": {"200": ClusterSpecRow},
        "purge": {"204": EMPTY},
        "destroy": {"204": EMPTY},
        "release": {"204": EMPTY},
    },
    view=ClusterSpecViewSet,
)
