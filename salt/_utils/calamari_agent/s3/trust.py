"""Which gateways the agent may call with its key, since their replies have users' secrets.

A gateway's certificate is for a public name, and Ceph reports only its address. So the agent pins
the first certificate that it sees at an address.
"""

from __future__ import annotations

import contextlib
import errno
import ipaddress
import json
import socket
import ssl
from dataclasses import replace
from pathlib import Path
from typing import NamedTuple

from .. import programs
from ..mon_client import MonClient
from ..protocol.problems import CommandError
from .endpoints import Endpoint
from .signed import NoAnswer, fingerprint_of, tls_context

TIMEOUT = 4.0


class Untrusted(CommandError):
    def __init__(self, message: str) -> None:
        super().__init__(errno.EHOSTDOWN, message)


class _Pin(NamedTuple):
    fingerprint: str
    names: list[str]


def trusted(client: MonClient, endpoint: Endpoint) -> Endpoint:
    """Return the endpoint with the certificate that it must present. Raises Untrusted or NoAnswer."""
    try:
        if endpoint.tls:
            return replace(endpoint, fingerprint=_pinned(client, endpoint))
        if client.settings.s3_plain_http or is_on_this_host(endpoint):
            return endpoint
    except OSError as error:
        raise NoAnswer(endpoint, error) from None
    where = "`s3_plain_http: true` under `calamari:` in the configuration of the agents' minions"
    if client.settings.connections:
        where = "`s3_plain_http = true` under [cthulhu] in calamari.conf"
    raise Untrusted(
        f"{endpoint.url} would send S3 secrets to {client.settings.hostname} unencrypted (fix: "
        f"give the gateway a TLS certificate, or on a private network set {where})"
    )


def is_on_this_host(endpoint: Endpoint) -> bool:
    """Tell whether calls stay on this host. Connecting a UDP socket sends nothing, and unlike
    binding one, it is not misled by `ip_nonlocal_bind`. Raises OSError."""
    for family, kind, _, _, address in socket.getaddrinfo(
        endpoint.host, endpoint.port, type=socket.SOCK_DGRAM
    ):
        if ipaddress.ip_address(address[0]).is_loopback:
            continue
        with socket.socket(family, kind) as probe:
            probe.connect(address)
            if probe.getsockname()[0] != address[0]:
                return False
    return True


def _pinned(client: MonClient, endpoint: Endpoint) -> str:
    name = f"s3-pin-{client.conf.fsid}-{endpoint.host}-{endpoint.port}.json"
    path = client.settings.make_state_dir() / name
    presented, _ = _handshake(endpoint, tls_context())
    pin = _read_pin(path)
    if pin and pin.fingerprint == presented:
        return presented
    names = _vouched_names(endpoint, presented)
    if pin and set(pin.names).isdisjoint(names):
        raise Untrusted(
            f"The certificate of {endpoint.url} has changed, and now has the SHA-256 fingerprint "
            f"{presented} (fix: if you have replaced it, delete {path} on "
            f"{client.settings.hostname})"
        )
    programs.replace(path, json.dumps(_Pin(presented, names)._asdict()))
    return presented


def _read_pin(path: Path) -> _Pin | None:
    """Return None if there is none yet. A damaged one matches no certificate."""
    try:
        return _Pin(**json.loads(path.read_text()))
    except FileNotFoundError:
        return None
    except (ValueError, TypeError):
        return _Pin("", [])


def _vouched_names(endpoint: Endpoint, fingerprint: str) -> list[str]:
    """Return the certificate's names if this host trusts its issuer. They identify a renewal."""
    context = ssl.create_default_context()
    context.check_hostname = False
    with contextlib.suppress(ssl.SSLError):
        presented, names = _handshake(endpoint, context)
        if presented == fingerprint:
            return names
    return []


def _handshake(endpoint: Endpoint, context: ssl.SSLContext) -> tuple[str, list[str]]:
    """Return the certificate's fingerprint, and its names if the context verifies it."""
    with (
        socket.create_connection((endpoint.host, endpoint.port), TIMEOUT) as plain,
        context.wrap_socket(plain) as connection,
    ):
        names = (connection.getpeercert() or {}).get("subjectAltName", ())
        return fingerprint_of(connection), sorted(str(each[1]) for each in names)
