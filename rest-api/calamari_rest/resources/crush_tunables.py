from __future__ import annotations

from rest_framework import serializers

from calamari_rest.faces import ResourceFace, Scope
from calamari_rest.inputs import InputSerializer, WholeNumber
from cthulhu.resources.crush_tunables import CrushTunablesRow

PROFILES = ("legacy", "argonaut", "bobtail", "firefly", "hammer", "jewel", "optimal", "default")


class CrushTunablesUpdate(InputSerializer):
    profile = serializers.ChoiceField(
        (*PROFILES, "unknown"),
        required=False,
        help_text="Sets all tunables. Only the present profile, which may be `unknown`, can be "
        "combined with other fields",
    )
    choose_local_tries = WholeNumber(max_value=10_000, required=False)
    choose_local_fallback_tries = WholeNumber(max_value=10_000, required=False)
    choose_total_tries = WholeNumber(min_value=1, max_value=10_000, required=False)
    chooseleaf_descend_once = WholeNumber(max_value=1, required=False)
    chooseleaf_vary_r = WholeNumber(max_value=255, required=False)
    chooseleaf_stable = WholeNumber(max_value=1, required=False)
    straw_calc_version = WholeNumber(max_value=1, required=False)
    allowed_bucket_algs = WholeNumber(max_value=2**32 - 1, required=False)


FACE = ResourceFace(
    name="crush_tunables",
    scope=Scope.CRUSH,
    help="CRUSH tunables. Changing them moves data, often most of it.",
    row=CrushTunablesRow,
    in_cluster=True,
    singleton=True,
    update=CrushTunablesUpdate,
)
