from __future__ import annotations

from rest_framework import serializers

from calamari_rest.faces import FSID, ResourceFace, Scope
from calamari_rest.fields import SpecField
from calamari_rest.inputs import InputSerializer, WholeNumber
from calamari_rest.openapi import EMPTY
from cthulhu.resources.cluster_spec import ClusterDraftRow, ClusterSpecRow


class ClusterDocument(InputSerializer):
    document = SpecField(help_text="The cluster spec: an object, or a YAML string")


class ClusterDeclaration(ClusterDocument):
    version = WholeNumber(
        required=False,
        max_value=2**31 - 1,
        help_text="Apply only if this is the current version; 0: only if there is no spec yet",
    )


class ClusterAdoption(InputSerializer):
    fsid = serializers.RegexField(
        rf"^{FSID}\Z", help_text="fsid of a cluster that reports to Calamari"
    )


class ClusterReversion(InputSerializer):
    version = WholeNumber(max_value=2**31 - 1, help_text="The version to restore")


class ClusterDestruction(InputSerializer):
    confirm = serializers.CharField(max_length=64, help_text="The cluster's name")


FACE = ResourceFace(
    name="cluster_spec",
    scope=Scope.ORCHESTRATOR,
    help="Declared clusters: Calamari creates each from its cluster spec and keeps it in that "
    "state. `plan` shows what a spec would change. DELETE removes a cluster without data, `purge` "
    "one with data; `release` only deletes the spec. `adopt` generates a spec for an existing "
    "cluster.",
    row=ClusterSpecRow,
    is_global=True,
    id_pattern=r"[a-zA-Z0-9][a-zA-Z0-9_-]{0,63}",
    replace=ClusterDeclaration,
    delete=True,
    bulk=False,
    details={"history": list[ClusterDraftRow]},
    posts=("plan", "adopt", "revert", "purge", "release"),
    arguments={
        "plan": ClusterDocument,
        "adopt": ClusterAdoption,
        "revert": ClusterReversion,
        "purge": ClusterDestruction,
    },
    replies={
        "replace": {"200": ClusterSpecRow, "201": ClusterSpecRow},
        "plan": {"200": ClusterDraftRow},
        "adopt": {"201": ClusterDraftRow},
        "revert": {"200": ClusterSpecRow},
        "purge": {"204": EMPTY},
        "destroy": {"204": EMPTY},
        "release": {"204": EMPTY},
    },
)
