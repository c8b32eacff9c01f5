"""`calamari serve --agents IP`: lets the Ceph hosts reach salt-master and carbon."""

from __future__ import annotations

import ipaddress
from pathlib import Path
from typing import Any

import yaml

from calamari_agent.protocol.hosts import is_loopback
from cthulhu.base.private_file import write_private
from cthulhu.config import Config

from .. import config_file
from ..errors import CommandError
from .addresses import LOOPBACK, Address

SALT_PORTS = 4505, 4506, 4507
"""Salt's two, and that for the mgr module."""
CARBON_PORT = 2003
Ip = ipaddress.IPv4Address | ipaddress.IPv6Address


def require_usable(ip: Ip) -> None:
    """Raise CommandError unless this machine has that address."""
    advice = "--agents takes the address of this machine at which the Ceph hosts reach it"
    if ip.is_unspecified or ip.is_multicast or Address(ip, 0).why_unusable():
        raise CommandError(f"{advice}, and {ip} is none of its addresses")


def store_address(config: Config, ip: Ip) -> Config:
    """Store `ip` as the address of salt-master and carbon, and return the new settings.

    A server that leaves loopback takes the usual ports if they are free. Firewalls may know those
    already, and a server that is restored in another directory then gets the same.
    """
    master = _read(_interface_file(config))
    carbon_port = config.carbon_line[1] if config.carbon_line else None
    if not is_open(config) and not ip.is_loopback and _has_usual_ports_free(ip):
        master |= {"publish_port": SALT_PORTS[0], "ret_port": SALT_PORTS[1]}
        carbon_port = CARBON_PORT
    master |= {"interface": str(ip), "ipv6": ip.version == 6}
    values = {"salt_gateway": {"master_address": str(ip)}}
    if config.carbon_line and carbon_port:
        values["graphite"] = {"carbon_bind": str(ip), "carbon_line": str(Address(ip, carbon_port))}
    text = config_file.with_values(config_file.text_of(config), values)
    config = config_file.replace_file(config, text)
    write_private(_interface_file(config), yaml.safe_dump(master))
    return config


def is_open(config: Config) -> bool:
    """Tell whether other hosts can reach salt-master."""
    return not is_loopback(str(_master_settings(config)["interface"]))


def describe_ports(config: Config) -> str:
    master = _master_settings(config)
    text = (
        f"Agents connect to {master['interface']}. Let only the Ceph hosts reach the ports "
        f"{master['publish_port']} and {master['ret_port']} of Salt"
    )
    if config.carbon_line:
        text += f", and {config.carbon_line[1]} of carbon"
    return text


def _has_usual_ports_free(ip: Ip) -> bool:
    wanted = [Address(ip, port) for port in (*SALT_PORTS, CARBON_PORT)]
    wanted.append(Address.of(f"{LOOPBACK}:{CARBON_PORT + 1}"))  # carbon's pickle receiver
    return not any(address.why_unusable() for address in wanted)


def _interface_file(config: Config) -> Path:
    return config.salt_config.with_name("master.d") / "interface.conf"


def _master_settings(config: Config) -> dict[str, Any]:
    settings = {"interface": LOOPBACK, "publish_port": SALT_PORTS[0], "ret_port": SALT_PORTS[1]}
    for file in sorted(_interface_file(config).parent.glob("*.conf")):
        settings |= _read(file)
    return settings


def _read(file: Path) -> dict[str, Any]:
    try:
        settings = yaml.safe_load(file.read_bytes()) if file.exists() else None
    except yaml.YAMLError as error:
        raise CommandError(f"{file} is not valid YAML: {error}") from error
    if not isinstance(settings, dict | None):
        raise CommandError(f"{file} must have lines like `name: value`")
    return settings or {}
