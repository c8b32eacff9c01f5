"""Fetches the secret of an S3 key for the web process or calamari-ctl."""

from __future__ import annotations

from typing import Unpack

from calamari_api.resources.s3_key import S3Key

from .client import Options, RpcClient
from .sealed import Sealed, fetch_sealed

REGION = "us-east-1"
"""Every gateway accepts it, because clients then name no location for a new bucket."""


class SealedS3Key(Sealed):
    access_key: str
    endpoints: list[str]


def fetch_key(
    client: RpcClient, user: str, access_key: str | None = None, **options: Unpack[Options]
) -> S3Key:
    """By default the user's first own key. Raises what `client.create` raises."""
    body = {"user": user} | ({"access_key": access_key} if access_key else {})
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
