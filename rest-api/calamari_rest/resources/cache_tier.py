from __future__ import annotations

from rest_framework import serializers

from calamari_rest.faces import ResourceFace, Scope
from calamari_rest.inputs import InputSerializer, WholeNumber
from cthulhu.resources.cache_tier import CacheTierRow

MODES = ("writeback", "readproxy", "proxy", "readonly", "none")
HIT_SETS = ("bloom", "explicit_hash", "explicit_object", "none")


class CacheTierUpdate(InputSerializer):
    mode = serializers.ChoiceField(MODES, required=False)
    overlay = serializers.BooleanField(required=False)
    hit_set_type = serializers.ChoiceField(HIT_SETS, required=False)
    hit_set_period = WholeNumber(max_value=2**31 - 1, required=False)
    hit_set_count = WholeNumber(max_value=2**31 - 1, required=False)
    target_max_bytes = WholeNumber(required=False)
    target_max_objects = WholeNumber(required=False)
    force = serializers.BooleanField(
        required=False, help_text="Needed for readonly, and to add a cache pool that is not empty"
    )


class CacheTierCreate(CacheTierUpdate):
    pool = serializers.CharField(max_length=255)
    cache_pool = serializers.CharField(max_length=255)


FACE = ResourceFace(
    name="cache_tier",
    scope=Scope.POOL,
    help="Cache tiers. POST adds the tier and sets its hit set (by default bloom, 4 of 1200 s), "
    "its mode (writeback) and the overlay. DELETE sets the mode to proxy, flushes and evicts the "
    "cache (which may take long), and only then removes the overlay and the tier.",
    row=CacheTierRow,
    in_cluster=True,
    create=CacheTierCreate,
    update=CacheTierUpdate,
    delete=True,
)
