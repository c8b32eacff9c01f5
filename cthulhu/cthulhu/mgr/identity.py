"""The server's identity for mgr modules: a private key, its certificate and derived tokens."""

from __future__ import annotations

import hmac
import os
from datetime import timedelta
from pathlib import Path

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec

from ..base.clock import now


class Identity:
    """Stored in one private file, created if missing. Raises OSError, ValueError."""

    def __init__(self, path: Path) -> None:
        if not path.exists():
            new = path.with_suffix(".new")
            with open(os.open(new, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600), "wb") as file:
                file.write(_generate())
                file.flush()
                os.fsync(file.fileno())
            new.replace(path)
        self.path = path
        self._secret = path.read_bytes()
        certificate = x509.load_pem_x509_certificate(self._secret)
        self.fingerprint = certificate.fingerprint(hashes.SHA256()).hex()

    def token(self, fsid: str, nonce: str) -> str:
        """The token of a cluster's module. It cannot be derived from the database alone."""
        return hmac.new(self._secret, f"{fsid} {nonce}".encode(), "sha256").hexdigest()


def _generate() -> bytes:
    key = ec.generate_private_key(ec.SECP256R1())
    name = x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, "Calamari")])
    certificate = x509.CertificateBuilder(
        name,
        name,
        key.public_key(),
        x509.random_serial_number(),
        now(),
        now() + timedelta(days=36500),
    ).sign(key, hashes.SHA256())
    pem = serialization.Encoding.PEM
    secret = key.private_bytes(pem, serialization.PrivateFormat.PKCS8, serialization.NoEncryption())
    return certificate.public_bytes(pem) + secret
