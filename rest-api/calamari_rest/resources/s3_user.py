"""S3 users."""

from __future__ import annotations

from rest_framework import serializers

from calamari_rest.faces import ResourceFace, Scope
from calamari_rest.inputs import FRESH, InputSerializer, WholeNumber
from calamari_rest.slashes import PATH
from cthulhu.resources.s3_user import S3UserRow


def _limit(text: str) -> WholeNumber:
    return WholeNumber(required=False, allow_null=True, help_text=f"{text}; 0 or null: no limit")


class S3RateLimitInput(InputSerializer):
    # The gateway multiplies them by 1,000
    read_ops, write_ops, read_bytes, write_bytes = (
        WholeNumber(required=False, allow_null=True, max_value=2**50, help_text=text)
        for text in ("GET and HEAD requests", "Other requests", "Downloaded", "Uploaded")
    )


class S3UserUpdate(InputSerializer):
    display_name = serializers.CharField(max_length=255, required=False)
    email = serializers.CharField(max_length=255, required=False, allow_blank=True)
    max_buckets = WholeNumber(min_value=-1, max_value=2**31 - 1, required=False)
    suspended = serializers.BooleanField(required=False)
    quota_bytes = _limit("For all its buckets together")
    quota_objects = _limit("For all its buckets together")
    bucket_quota_bytes = _limit("For each of its buckets")
    bucket_quota_objects = _limit("For each of its buckets")
    rate_limit = S3RateLimitInput(
        required=False,
        allow_null=True,
        help_text="The limits to change, for each minute and each gateway; 0: no limit. Not on "
        "Ceph 16",
    )


class S3UserCreate(S3UserUpdate):
    """It gets one key."""

    name = serializers.CharField(
        max_length=255, trim_whitespace=False, help_text="Its id: a name, or tenant$name"
    )


class S3AddKey(InputSerializer):
    subuser = serializers.CharField(
        max_length=255, required=False, help_text="By default it is the user's own key"
    )


class S3KeyRemoval(InputSerializer):
    force = serializers.BooleanField(required=False, help_text="Even if an NFS export uses the key")


class S3RemoveKey(S3KeyRemoval):
    access_key = serializers.CharField(max_length=1024, help_text="Of one of the user's `keys`")


class S3NamedSubuser(InputSerializer):
    subuser = serializers.CharField(max_length=255, help_text="Its name, without the user's id")


class S3RemoveSubuser(S3NamedSubuser, S3KeyRemoval):
    """Its keys are deleted with it."""


class S3AddSubuser(S3NamedSubuser):
    """It gets one key."""

    access = serializers.ChoiceField(
        ("read", "write", "readwrite", "full"), required=False, help_text="By default `read`"
    )


FACE = ResourceFace(
    name="s3_user",
    scope=Scope.S3,
    help="S3 users with their keys, subusers, quotas and usage. s3_key shows a key's secret. A "
    "user that owns buckets cannot be deleted.",
    row=S3UserRow,
    in_cluster=True,
    id_pattern=PATH,
    create=S3UserCreate,
    update=S3UserUpdate,
    delete=True,
    bulk=False,
    commands=True,
    arguments={
        "add_key": S3AddKey,
        "remove_key": S3RemoveKey,
        "add_subuser": S3AddSubuser,
        "remove_subuser": S3RemoveSubuser,
    },
    query=(FRESH,),
    timeout=75,
)
