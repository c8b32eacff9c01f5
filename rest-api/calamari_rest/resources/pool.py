from __future__ import annotations

from typing import Any

from rest_framework import serializers

from calamari_rest.faces import ResourceFace, Scope
from calamari_rest.inputs import FiniteNumber, InputSerializer, Parameter, WholeNumber
from cthulhu.resources.pool import PoolContents, PoolRow, UsedBy

MAX_PG_NUM = 2**31 - 1
TYPES = ("replicated", "erasure")
AUTOSCALE_MODES = ("on", "warn", "off")
COMPRESSION_MODES = ("none", "passive", "aggressive", "force", "unset")
COMPRESSION_ALGORITHMS = ("none", "lz4", "snappy", "zlib", "zstd", "unset")
SWITCHES = (
    *("hashpspool", "allow_ec_overwrites", "allow_ec_optimizations", "fast_read", "bulk"),
    *("nodelete", "nopgchange", "nosizechange", "noscrub", "nodeep-scrub"),
)


class PoolUpdate(InputSerializer):
    name = serializers.CharField(max_length=255, required=False)
    pg_num = WholeNumber(
        min_value=1,
        max_value=MAX_PG_NUM,
        required=False,
        help_text="Can be increased and, since Nautilus, decreased",
    )
    pgp_num = WholeNumber(
        min_value=1, max_value=MAX_PG_NUM, required=False, help_text="Follows pg_num automatically"
    )
    size = WholeNumber(min_value=1, max_value=255, required=False)
    min_size = WholeNumber(
        max_value=255, required=False, help_text="At most size; 0: Ceph's default"
    )
    crash_replay_interval = WholeNumber(
        max_value=2**31 - 1, required=False, help_text="Accepted, but ignored since Luminous"
    )
    crush_ruleset = WholeNumber(max_value=2**31 - 1, required=False)
    crush_rule = serializers.CharField(max_length=255, required=False)
    quota_max_objects = WholeNumber(required=False)
    quota_max_bytes = WholeNumber(required=False)
    pg_autoscale_mode = serializers.ChoiceField(
        AUTOSCALE_MODES,
        required=False,
        help_text="`on`: the autoscaler chooses pg_num. Setting pg_num without this field changes "
        "`on` to `warn`",
    )
    target_size_ratio = FiniteNumber(min_value=0, required=False)
    target_size_bytes = WholeNumber(required=False)
    pg_num_min = WholeNumber(max_value=MAX_PG_NUM, required=False, help_text="0: unset")
    pg_num_max = WholeNumber(max_value=MAX_PG_NUM, required=False, help_text="0: unset")
    applications = serializers.ListField(
        child=serializers.CharField(max_length=128),
        max_length=64,
        required=False,
        help_text="Enabled applications, such as rbd, cephfs or rgw. The complete list: omitted "
        "ones are disabled",
    )
    compression_mode = serializers.ChoiceField(COMPRESSION_MODES, required=False)
    compression_algorithm = serializers.ChoiceField(COMPRESSION_ALGORITHMS, required=False)
    compression_required_ratio = FiniteNumber(min_value=0, max_value=1, required=False)

    def get_fields(self) -> dict[str, Any]:
        return super().get_fields() | {
            name: serializers.BooleanField(required=False) for name in SWITCHES
        }

    def validate(self, attrs: dict[str, Any]) -> dict[str, Any]:
        if attrs.get("pgp_num", 0) > attrs.get("pg_num", MAX_PG_NUM):
            raise serializers.ValidationError({"pgp_num": ["Must be less than or equal to pg_num"]})
        return attrs


class PoolCreate(PoolUpdate):
    name = serializers.CharField(max_length=255)
    pg_num = WholeNumber(min_value=1, max_value=MAX_PG_NUM)
    type = serializers.ChoiceField(TYPES, required=False)
    erasure_code_profile = serializers.CharField(
        max_length=255,
        required=False,
        allow_blank=True,
        allow_null=True,
        help_text="For an erasure-coded pool; `default` if omitted",
    )

    def validate(self, attrs: dict[str, Any]) -> dict[str, Any]:
        attrs = super().validate(attrs)
        if attrs.get("type") == "erasure" and "size" in attrs:
            raise serializers.ValidationError(
                {"size": ["Not allowed for an erasure-coded pool: its profile decides"]}
            )
        return attrs


class PoolRemove(InputSerializer):
    force = serializers.BooleanField(
        required=False, help_text="Delete it even if it is in use (see `used_by`), or may be"
    )


FACE = ResourceFace(
    name="pool",
    scope=Scope.POOL,
    help="Pools of the cluster. With `?defaults` the list returns the default values of a new "
    "pool instead.",
    row=PoolRow,
    in_cluster=True,
    create=PoolCreate,
    update=PoolUpdate,
    delete=True,
    commands=True,
    arguments={"remove": PoolRemove},
    timeout=80.0,
    details={"contents": PoolContents, "deletion": UsedBy},
    combines=(Scope.RBD, Scope.CEPHFS, Scope.NFS, Scope.S3, Scope.CEPHX),
    query=(
        Parameter(
            "defaults",
            serializers.CharField(),
            "Return the defaults of a new pool instead of the list",
            flag=True,
        ),
    ),
)
