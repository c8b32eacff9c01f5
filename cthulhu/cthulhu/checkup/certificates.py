"""Reads the certificates of the S3 gateways through the agent."""

from __future__ import annotations

from collections import defaultdict

import msgspec

from ..cluster import agent_commands
from ..cluster.command_output import typed
from ..cluster.view import ClusterView
from ..errors import listed
from ..storage.s3.gateways import has_gateway
from .facts import Certificate, Certificates


class _Handshake(msgspec.Struct):
    url: str
    pem: str = ""
    error: str = ""


def read(view: ClusterView) -> Certificates:
    """Raises as `agent_commands.ask`."""
    if not has_gateway(view):
        return Certificates([])
    handshakes = typed(agent_commands.ask(view, "calamari s3 certificates"), list[_Handshake])
    if not handshakes:
        return Certificates([], "No running gateway serves TLS itself, and a proxy is not checked")
    return _of_handshakes(handshakes)


def _of_handshakes(handshakes: list[_Handshake]) -> Certificates:
    # Imported late, because it takes 2 MB that most servers do not need
    from cryptography import x509
    from cryptography.hazmat.primitives.hashes import SHA256

    urls: dict[x509.Certificate, list[str]] = defaultdict(list)
    unread = []
    for handshake in handshakes:
        try:
            urls[x509.load_pem_x509_certificate(handshake.pem.encode())].append(handshake.url)
        except (ValueError, x509.InvalidVersion):
            unread.append(f"{handshake.url} ({handshake.error or 'it is malformed'})")
    found = [
        Certificate(
            fingerprint=certificate.fingerprint(SHA256()).hex()[:16],
            urls=sorted(its_urls),
            issued=certificate.not_valid_before_utc.date(),
            expires=certificate.not_valid_after_utc.date(),
        )
        for certificate, its_urls in urls.items()
    ]
    gap = f"The certificate of {listed(unread, 3)} cannot be read" if unread else ""
    return Certificates(found, gap)
