"""Where the gateways listen, from Ceph's service map."""

from __future__ import annotations

import errno
import ipaddress
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from ..mon_client import MonClient
from ..protocol.problems import CommandError
from ..reply_shapes import Descriptive, Omissible, checked

_GATEWAY = {
    "gid": int,
    "addr": str,
    "metadata": {"zone_name": Omissible(str), str: Descriptive(str)},
}
_GATEWAYS = {"daemons": {"summary": Descriptive(str), str: _GATEWAY}}
SERVICE_MAP = {"services": {"rgw": Omissible(_GATEWAYS)}}
_PLACES = ("realm", "zonegroup", "zone")


@dataclass(frozen=True)
class Endpoint:
    host: str
    port: int
    tls: bool
    release: int
    zone: tuple[str, ...]
    """Names of realm, zone group and zone."""
    realm_id: str = ""
    fingerprint: str = ""
    """Of the certificate that it must present; `trust.trusted` sets it."""

    @property
    def authority(self) -> str:
        return f"[{self.host}]:{self.port}" if ":" in self.host else f"{self.host}:{self.port}"

    @property
    def url(self) -> str:
        return f"{'https' if self.tls else 'http'}://{self.authority}"

    @property
    def zone_args(self) -> list[str]:
        """For `radosgw-admin`."""
        return [f"--rgw-{_PLACES[at]}={name}" for at, name in enumerate(self.zone) if name]


def endpoints(client: MonClient) -> list[Endpoint]:
    """The endpoints of one zone, those with TLS first. Raises CommandError if there is none."""
    dump = client.json("service dump")
    found = in_service_map(dump, from_afar=client.settings.connections is not None)
    if not found and (local := in_service_map(dump)):
        raise CommandError(
            errno.EHOSTDOWN,
            f"The S3 gateways listen only on their hosts' loopback interface ({local[0].url}), "
            "which the server cannot reach (fix: add an address of the host to rgw_frontends)",
        )
    zones = sorted({each.zone[-1] for each in found})
    if not zones:
        message = "No S3 gateway is running: the cluster has its pools, but Ceph lists no radosgw"
        raise CommandError(errno.EHOSTDOWN, message)
    if len(zones) > 1 and "default" not in zones:
        message = f"The S3 gateways serve several zones ({', '.join(zones)}); Calamari manages one"
        raise CommandError(errno.EHOSTDOWN, message)
    return [each for each in found if len(zones) == 1 or each.zone[-1] == "default"]


def in_service_map(dump: Mapping[str, Any], from_afar: bool = False) -> list[Endpoint]:
    """`from_afar`: for the server, where a gateway's `localhost` would be the server itself, and
    the name of its host may not resolve."""
    services = checked("service dump", dump, SERVICE_MAP)["services"]
    daemons = services.get("rgw", {}).get("daemons", {}).values()
    # A gateway that was killed stays for a minute beside its successor
    newest = sorted((it for it in daemons if isinstance(it, dict)), key=lambda it: -it["gid"])
    found = dict.fromkeys(each for daemon in newest for each in _of_daemon(daemon, from_afar))
    return sorted(found, key=lambda each: not each.tls)


def _of_daemon(daemon: Mapping[str, Any], from_afar: bool) -> Iterator[Endpoint]:
    facts = daemon["metadata"]
    own = _split(daemon["addr"].partition("/")[0])[0]
    major = facts.get("ceph_version_short", "").partition(".")[0]
    zone = tuple(facts.get(f"{place}_name", "") for place in _PLACES)
    frontends = [text for name, text in facts.items() if name.startswith("frontend_config#")]
    for word in " ".join(frontends).split():
        name, _, value = word.partition("=")
        if name not in ("port", "ssl_port", "endpoint", "ssl_endpoint"):
            continue
        for place in value.split("+"):  # civetweb: port=80+443s
            host, port = _split(place if "endpoint" in name or ":" in place else f":{place}")
            tls = name.startswith("ssl_") or port.endswith("s")
            port = port.rstrip("s") or ("443" if tls else "80")
            if from_afar and _is_loopback(host) and not _is_loopback(own):
                continue
            if port.isdigit():
                release = int(major) if major.isdigit() else 0
                address = _address(host)
                is_own = address.is_unspecified if address else from_afar or not host
                host = own if is_own else host
                yield Endpoint(host, int(port), tls, release, zone, facts.get("realm_id", ""))


def _split(place: str) -> tuple[str, str]:
    """`[::1]:80`, `10.0.0.1:80` or `10.0.0.1`."""
    if place.startswith("["):
        host, _, rest = place[1:].partition("]")
        return host, rest.lstrip(":")
    host, _, port = place.partition(":")
    return host, port


def _address(host: str) -> ipaddress.IPv4Address | ipaddress.IPv6Address | None:
    try:
        return ipaddress.ip_address(host)
    except ValueError:
        return None


def _is_loopback(host: str) -> bool:
    address = _address(host)
    return address.is_loopback if address else host == "localhost"
