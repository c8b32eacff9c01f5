from __future__ import annotations

from rest_framework import serializers

from calamari_rest.faces import WORD, ResourceFace, Scope
from calamari_rest.inputs import InputSerializer
from cthulhu.resources.mgr_module import MgrModuleRow


class MgrModuleUpdate(InputSerializer):
    enabled = serializers.BooleanField(
        help_text="Every change restarts the active manager: usage and PG statistics are "
        "unavailable for a few seconds"
    )


FACE = ResourceFace(
    name="mgr_module",
    scope=Scope.CONFIG,
    help="Manager (mgr) modules and their options. Set the options through `config_option`.",
    row=MgrModuleRow,
    in_cluster=True,
    id_pattern=WORD,
    update=MgrModuleUpdate,
)
