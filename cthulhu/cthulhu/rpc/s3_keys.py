"""Fetches the secret of an S3 key for the web process or calamari-ctl."""

from __future__ import annotations

from typing import TYPE_CHECKING, Unpack

from calamari_api.resources.s3_key import S3Key

from .sealed import Sealed, fetch_sealed

if TYPE_CHECKING:  # cthulhu imports the type of the reply, and needs no HTTP client
    from .client import Options, RpcClient


class SealedS3Key(Sealed):
    access_key: str
    endpoints: list[str]


def fetch_key(
    client: RpcClient, user: str, access_key: str | None = None, **options: Unpack[Options]
) -> S3Key:
    """The default is the user's first own key. Raises what `client.create` raises."""
    body = {"user": user} | ({"access_key": access_key} if access_key else {})
    found, opened = fetch_sealed(client, "s3_key", body, SealedS3Key, **options)
    return S3Key.of(user, found.access_key, opened["secret_key"], found.endpoints)
