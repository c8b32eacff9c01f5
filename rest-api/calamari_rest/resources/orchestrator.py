"""What Calamari does with the daemons of each cluster."""

from __future__ import annotations

from rest_framework import serializers

from calamari_rest.faces import FSID, ResourceFace, Scope
from calamari_rest.inputs import InputSerializer, WholeNumber
from cthulhu.resources.orchestrator import CephVersionsRow, OrchestratorRow


class OrchestratorUpdate(InputSerializer):
    paused = serializers.BooleanField()


class InstallModule(InputSerializer):
    replace_backend = serializers.BooleanField(
        required=False, help_text="Take the place of cephadm or Rook"
    )


def _names(text: str) -> serializers.ListField:
    return serializers.ListField(
        child=serializers.CharField(max_length=255), required=False, max_length=1000, help_text=text
    )


class StartUpgrade(InputSerializer):
    version = serializers.CharField(max_length=16, help_text="Of Ceph, such as 18.2.7")
    types = _names("Only daemons of these types")
    hosts = _names("Only on these hosts, or in these failure domains")
    services = _names("Only of these services")
    limit = WholeNumber(
        required=False, min_value=1, max_value=10**6, help_text="Only so many daemons"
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
    help="The clusters whose daemons Calamari runs: what is under way, and why something that is wanted "
    "is not done. `retry` tries again at once what has failed. `install_module` makes Calamari the "
    "backend of `ceph orch`, and `remove_module` undoes that. `versions` asks the hosts which versions of "
    "Ceph their package sources offer.",
    row=OrchestratorRow,
    is_global=True,
    id_pattern=FSID,
    update=OrchestratorUpdate,
    details={"versions": CephVersionsRow},
    posts=POSTS,
    arguments={"install_module": InstallModule, "start_upgrade": StartUpgrade},
    replies={name: {"200": OrchestratorRow} for name in ("partial_update", *POSTS)},
)
