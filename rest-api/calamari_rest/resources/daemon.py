"""The daemons of a cluster."""

from __future__ import annotations

from rest_framework import serializers

from calamari_rest.faces import ResourceFace, Scope
from calamari_rest.inputs import InputSerializer
from cthulhu.resources.daemon import AdmissionRow, DaemonRow


class Interruption(InputSerializer):
    force = serializers.BooleanField(
        required=False, help_text="Even if the admission check (`ok_to_stop`) refuses"
    )


FACE = ResourceFace(
    name="daemon",
    scope=Scope.ORCHESTRATOR,
    help="The cluster's daemons; commands need a managed host. `reconfigure` rewrites configuration and keyring, "
    "`redeploy` also the unit. After `remove`, a managed service deploys another daemon.",
    row=DaemonRow,
    in_cluster=True,
    id_pattern=r"[a-z-]{1,32}\.[a-zA-Z0-9_.-]{1,255}",
    details={"ok_to_stop": AdmissionRow},
    posts=("start", "stop", "restart", "reconfigure", "redeploy", "remove"),
    arguments={
        "stop": Interruption,
        "restart": Interruption,
        "reconfigure": Interruption,
        "redeploy": Interruption,
        "remove": Interruption,
    },
)
