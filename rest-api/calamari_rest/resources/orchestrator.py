"""What Calamari does with the daemons of each cluster."""

from __future__ import annotations

from rest_framework import serializers

from calamari_rest.faces import FSID, ResourceFace, Scope
from calamari_rest.inputs import InputSerializer
from cthulhu.resources.orchestrator import OrchestratorRow


class OrchestratorUpdate(InputSerializer):
    paused = serializers.BooleanField()


class InstallModule(InputSerializer):
    replace_backend = serializers.BooleanField(
        required=False, help_text="Take the place of cephadm or Rook"
    )


POSTS = ("retry", "install_module", "remove_module")

FACE = ResourceFace(
    name="orchestrator",
    scope=Scope.ORCHESTRATOR,
    help="The clusters whose daemons Calamari runs: what is under way, and why something that is wanted "
    "is not done. `retry` tries again at once what has failed. `install_module` makes Calamari the "
    "backend of `ceph orch`, and `remove_module` undoes that.",
    row=OrchestratorRow,
    is_global=True,
    id_pattern=FSID,
    update=OrchestratorUpdate,
    posts=POSTS,
    arguments={"install_module": InstallModule},
    replies={name: {"200": OrchestratorRow} for name in ("partial_update", *POSTS)},
)
