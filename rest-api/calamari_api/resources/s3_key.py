"""The secret of an S3 key, sealed for the process that asks: cthulhu cannot read it."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.declaration import ALWAYS, UPDATE, Operation, Resource
from calamari_api.inputs import EXACT, INTERNAL, UNSET, Id, Input, Unset
from calamari_api.scopes import Scope


class S3Key(msgspec.Struct):
    """What an S3 client needs."""

    user: str
    """Id of the S3 user"""
    access_key: str
    """The public half"""
    secret_key: str
    """The secret"""
    endpoint: str
    """URL of a gateway that has just answered"""
    endpoints: list[str]
    """URLs of all gateways"""
    region: str
    """For clients that need one"""
    aws: str
    """For ~/.aws/config"""
    s3cmd: str
    """For ~/.s3cfg"""


class S3KeyInput(Input):
    user: Annotated[Id, EXACT]
    access_key: Id | Unset = UNSET
    """By default the user's first own key"""
    public_key: Annotated[str, INTERNAL] = ""
    """The secret is sealed for this key"""


RESOURCE = Resource(
    name="s3_key",
    scope=Scope.S3_KEY,
    help="Show the secret of an S3 key, with the endpoint and settings for aws and s3cmd. It "
    "changes nothing; it is a POST so that it is audited and needs more than the right to "
    "read.",
    row=S3Key,
    in_cluster=True,
    post_only=True,
    timeout=60,
    create=Operation(
        "Show the secret of an S3 key", UPDATE, ALWAYS, S3KeyInput, replies={200: S3Key}
    ),
)
