"""Sealing: encryption of secrets for one minion, on their way between hosts.

They pass through the server, its database and Salt's job cache, but only that minion's private key
opens them. The payload is encrypted with Fernet, and the Fernet key with RSA.
"""

from __future__ import annotations

import base64
import errno
import json
from collections.abc import Mapping
from typing import Any

from .problems import invalid, refusal

SEALED = "sealed_argument"


def seal(secrets: Mapping[str, str], public_key: str) -> str:
    """For the owner of `public_key` (PEM). Raises AgentError (`invalid`)."""
    from cryptography.fernet import Fernet
    from cryptography.hazmat.primitives.asymmetric.rsa import RSAPublicKey
    from cryptography.hazmat.primitives.serialization import load_pem_public_key

    try:
        receiver = load_pem_public_key(public_key.encode())
    except ValueError:
        receiver = None
    if not isinstance(receiver, RSAPublicKey):
        raise invalid(
            "public_key", "must be an RSA public key in PEM format, as in the host's report"
        )
    key = Fernet.generate_key()
    text = Fernet(key).encrypt(json.dumps(dict(secrets)).encode())
    return base64.b64encode(receiver.encrypt(key, _padding()) + text).decode()


def seal_argument(argument: Any, public_key: str) -> dict[str, str]:
    return {SEALED: seal({"json": json.dumps(argument)}, public_key)}


class OneTimeKey:
    """A key pair that exists only in memory, so what is stored on the way can never be opened."""

    def __init__(self) -> None:
        from cryptography.hazmat.primitives.asymmetric import rsa
        from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

        self._private = rsa.generate_private_key(public_exponent=65537, key_size=2048)
        public = self._private.public_key()
        self.public = public.public_bytes(Encoding.PEM, PublicFormat.SubjectPublicKeyInfo).decode()

    def unseal(self, sealed: str) -> dict[str, str]:
        return unseal_with(sealed, self._private)


def unseal_with(sealed: str, ours: Any) -> dict[str, str]:
    from cryptography.fernet import Fernet, InvalidToken

    size = ours.key_size // 8
    try:
        data = base64.b64decode(sealed, validate=True)
        key = ours.decrypt(data[:size], _padding())
        secrets: dict[str, str] = json.loads(Fernet(key).decrypt(data[size:]))
    except (ValueError, InvalidToken):
        raise refusal(
            "sealed_for_another",
            "These secrets were encrypted for another host, or for a previous minion key",
            "Request them again with the public_key in this host's current report",
            errno.EBADMSG,
        ) from None
    return secrets


def _padding() -> Any:
    from cryptography.hazmat.primitives import hashes
    from cryptography.hazmat.primitives.asymmetric import padding

    digest = hashes.SHA256()
    return padding.OAEP(padding.MGF1(digest), digest, None)
