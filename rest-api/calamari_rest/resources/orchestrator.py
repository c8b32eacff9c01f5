from __future__ import annotations

from rest_framework import serializers

from calamari_rest.faces import FSID, ResourceFace, Scope
from calamari_rest.inputs import InputSerializer, WholeNumber
from calamari_rest.openapi import EMPTY
from cthulhu.resources.orchestrator import CephVersionsRow, OrchestratorRow


class OrchestratorUpdate(InputSerializer):
    paused = serializers.BooleanField(required=False)
    max_parallel_osds = WholeNumber(required=False, min_value=1, max_value=1000)


class InstallModule(InputSerializer):
    replace_backend = serializers.BooleanField(
        required=False, help_text="Replace cephadm or Rook as the orchestrator backend"
    )


class ClusterGiveUp(InputSerializer):
    force = serializers.BooleanField(required=False, help_text="Even if a monitor is running")


def _names(text: str) -> serializers.ListField:
    return serializers.ListField(
        child=serializers.CharField(max_length=255), required=False, max_length=1000, help_text=text
    )


class StartUpgrade(InputSerializer):
    version = serializers.CharField(max_length=16, help_text="Target Ceph version, such as 18.2.7")
    types = _names("Only daemons of these types")
    hosts = _names("Only on these hosts, or in these failure domains")
    services = _names("Only daemons of these services")
    limit = WholeNumber(
        required=False, min_value=1, max_value=10**6, help_text="Upgrade at most this many daemons"
    )


POSTS = (
    *(f"{verb}_upgrade" for verb in ("start", "pause", "resume", "stop")),
    "retry",
    "install_module",
    "remove_module",
)

FACE = ResourceFace(
    name="orchestrator",
    scope=Scope.ORCHESTRATOR,
    help="Orchestrator status of each cluster that Calamari manages: operations in progress, and "
    "what blocks the desired state. `retry` retries failed steps immediately. `install_module` "
    "makes Calamari the backend of `ceph orch`, and `remove_module` undoes that. `versions` lists "
    "the Ceph versions in the hosts' package repositories. `give_up` drops the desired state of "
    "a cluster that is gone.",
    row=OrchestratorRow,
    is_global=True,
    serves_limited=True,
    id_pattern=FSID,
    update=OrchestratorUpdate,
    details={"versions": CephVersionsRow},
    posts=(*POSTS, "give_up"),
    arguments={
        "install_module": InstallModule,
        "start_upgrade": StartUpgrade,
        "give_up": ClusterGiveUp,
    },
    replies={
        **{name: {"200": OrchestratorRow} for name in ("partial_update", *POSTS)},
        "give_up": {"204": EMPTY},
    },
)
