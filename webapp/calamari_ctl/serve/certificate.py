"""The self-signed certificate of the HTTPS port, and the check of an operator's own."""

from __future__ import annotations

import base64
import hashlib
import ipaddress
import re
import ssl
from datetime import timedelta
from pathlib import Path

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec

from cthulhu.base.clock import now
from cthulhu.base.private_file import write_private

from ..errors import CommandError

LIFETIME = timedelta(days=825)
"""Apple's systems refuse a longer one."""
RENEW_BEFORE = timedelta(days=90)
PEM = serialization.Encoding.PEM


def choose(own: Path, generated: Path, more_names: str) -> tuple[Path, Path]:
    """The operator's files if the directory `own` exists. It prints the fingerprint."""
    if own.is_dir():
        public, key = own / "server.crt", own / "server.key"
    else:
        public, key = provide(generated, more_names)
    print(f"The certificate {public} has the SHA-256 fingerprint {check(public, key)}", flush=True)
    return public, key


def provide(directory: Path, more_names: str) -> tuple[Path, Path]:
    """The files of certificate and key. They are kept while they have these names and do not expire
    soon, because clients have been told to trust them. Raises CommandError, OSError."""
    given = ["localhost", "127.0.0.1", "::1", *more_names.lower().replace(",", " ").split()]
    names = x509.SubjectAlternativeName([name_of(it) for it in dict.fromkeys(given)])
    public, key = directory / "server.crt", directory / "server.key"
    if not _is_current(public, key, names):
        directory.mkdir(exist_ok=True)
        _generate(public, key, names)
    return public, key


def check(public: Path, key: Path) -> str:
    """The fingerprint, as browsers show it. Raises CommandError if they cannot be used."""
    try:
        # With a password, OpenSSL does not ask the terminal for that of an encrypted key
        ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER).load_cert_chain(public, key, password="")
        certificate = x509.load_pem_x509_certificate(public.read_bytes())
    except (OSError, ValueError) as error:
        raise CommandError(
            f"{public} and {key} must be a certificate and its unencrypted key, in PEM, "
            f"which Calamari's user can read: {error}"
        ) from error
    return certificate.fingerprint(hashes.SHA256()).hex(":").upper()


def pin_of(public: Path) -> str:
    """Hash the certificate's key, in the form of curl's --pinnedpubkey."""
    key = x509.load_pem_x509_certificate(public.read_bytes()).public_key()
    form = serialization.PublicFormat.SubjectPublicKeyInfo
    digest = hashlib.sha256(key.public_bytes(serialization.Encoding.DER, form)).digest()
    return f"sha256//{base64.b64encode(digest).decode()}"


def name_of(text: str) -> x509.GeneralName:
    try:
        return x509.IPAddress(ipaddress.ip_address(text))
    except ValueError:
        if not re.fullmatch(r"(\*\.)?[a-z\d-]+(\.[a-z\d-]+)*", text, re.ASCII):
            raise CommandError(f"{text!r} is no host name or address for the certificate") from None
        return x509.DNSName(text)


def _is_current(public: Path, key: Path, names: x509.SubjectAlternativeName) -> bool:
    try:
        check(public, key)
        certificate = x509.load_pem_x509_certificate(public.read_bytes())
        has = certificate.extensions.get_extension_for_class(x509.SubjectAlternativeName).value
    except (CommandError, x509.ExtensionNotFound):
        return False
    return set(has) == set(names) and certificate.not_valid_after_utc > now() + RENEW_BEFORE


def _generate(public: Path, key: Path, names: x509.SubjectAlternativeName) -> None:
    secret = ec.generate_private_key(ec.SECP256R1())
    subject = x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, "Calamari")])
    begin = now() - timedelta(days=1)  # for clients whose clock is behind
    serial = x509.random_serial_number()
    certificate = (
        x509.CertificateBuilder(
            subject, subject, secret.public_key(), serial, begin, begin + LIFETIME
        )
        .add_extension(names, critical=False)
        # Whoever trusts it does not thereby trust what its key signs
        .add_extension(x509.BasicConstraints(ca=False, path_length=None), critical=True)
        .add_extension(x509.ExtendedKeyUsage([x509.OID_SERVER_AUTH]), critical=False)
        .sign(secret, hashes.SHA256())
    )
    form = serialization.PrivateFormat.PKCS8
    write_private(key, secret.private_bytes(PEM, form, serialization.NoEncryption()))
    public.write_bytes(certificate.public_bytes(PEM))
