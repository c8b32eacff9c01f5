"""Fetches the secret of an S3 key for the web process or calamari-ctl."""

from __future__ import annotations

from typing import Unpack

import msgspec

from .client import Options, RpcClient
from .sealed import Sealed, fetch_sealed

REGION = "us-east-1"
"""Every gateway accepts it, because clients then name no location for a new bucket."""


class SealedS3Key(Sealed):
    access_key: str
    endpoints: list[str]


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


def fetch_key(
    client: RpcClient, user: str, access_key: str | None = None, **options: Unpack[Options]
) -> S3Key:
    """By default the user's first own key. Raises what `client.create` raises."""
    body = {"user": user, "access_key": access_key}
    found, opened = fetch_sealed(client, "s3_key", body, SealedS3Key, **options)
    key, secret, endpoint = found.access_key, opened["secret_key"], found.endpoints[0]
    scheme, _, host = endpoint.partition("://")
    aws = (
        f"[default]\naws_access_key_id = {key}\naws_secret_access_key = {secret}\n"
        f"endpoint_url = {endpoint}\nregion = {REGION}\n"
        "request_checksum_calculation = when_required\ns3 =\n  addressing_style = path\n"
    )
    s3cmd = (
        f"[default]\naccess_key = {key}\nsecret_key = {secret}\n"
        f"host_base = {host}\nhost_bucket = {host}\nbucket_location = {REGION}\n"
        f"use_https = {scheme == 'https'}\n"
    )
    return S3Key(user, key, secret, endpoint, found.endpoints, REGION, aws, s3cmd)
