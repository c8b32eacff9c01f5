"""The secret of an S3 key, with the settings that clients need."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.declaration import ALWAYS, UPDATE, Operation, Resource
from calamari_api.inputs import EXACT, INTERNAL, UNSET, Id, Input, Unset
from calamari_api.scopes import Scope

REGION = "us-east-1"
"""Every gateway accepts it, because clients then name no location for a new bucket."""


class S3Key(msgspec.Struct):
    """What an S3 client needs."""

    user: str
    """The id of the S3 user"""
    access_key: str
    """The public half of the key"""
    secret_key: str
    """The secret half of the key"""
    endpoint: str
    """The URL of a gateway that has just answered"""
    endpoints: list[str]
    """The URLs of all gateways"""
    region: str
    """A region name for clients that need one"""
    aws: str
    """The text for ~/.aws/config"""
    s3cmd: str
    """The text for ~/.s3cfg"""

    @classmethod
    def of(cls, user: str, key: str, secret: str, endpoints: list[str]) -> S3Key:
        scheme, _, host = endpoints[0].partition("://")
        aws = (
            f"[default]\naws_access_key_id = {key}\naws_secret_access_key = {secret}\n"
            f"endpoint_url = {endpoints[0]}\nregion = {REGION}\n"
            "request_checksum_calculation = when_required\ns3 =\n  addressing_style = path\n"
        )
        s3cmd = (
            f"[default]\naccess_key = {key}\nsecret_key = {secret}\n"
            f"host_base = {host}\nhost_bucket = {host}\nbucket_location = {REGION}\n"
            f"use_https = {scheme == 'https'}\n"
        )
        return cls(user, key, secret, endpoints[0], endpoints, REGION, aws, s3cmd)


class S3KeyInput(Input):
    user: Annotated[Id, EXACT]
    access_key: Id | Unset = UNSET
    """The access key whose secret is shown. The default is the user's first own key"""
    public_key: Annotated[str, INTERNAL] = ""
    """The secret is sealed for this key"""


RESOURCE = Resource(
    name="s3_key",
    scope=Scope.S3_KEY,
    help="Show the secret of an S3 key, with the endpoint and settings for aws and s3cmd. It "
    "changes nothing; it is a POST so that it is audited and needs more than read permission.",
    row=S3Key,
    in_cluster=True,
    post_only=True,
    timeout=60,
    create=Operation(
        "Show the secret of an S3 key",
        UPDATE,
        ALWAYS,
        S3KeyInput,
        replies={200: S3Key},
        harmless="It changes nothing, and shows the key only to a caller who may see keys.",
    ),
)
