"""The `calamari:` section of the minion's configuration, and what comes from grains."""

from __future__ import annotations

import os
import socket
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from .protocol.connections import CONF

DEFAULT_CONF = "/etc/ceph/*.conf"
DEFAULT_RUN_DIR = "/var/run/ceph"
CONTAINERS_CONF = (
    "/var/lib/ceph/*-*-*-*-*/config/ceph.conf",
    "/var/lib/ceph/*-*-*-*-*/*.*/config",
    "/var/lib/rook/*/*.config",
)
ROOKS_RUN_DIR = "/var/lib/rook/exporter"
"""Where cephadm and Rook keep these; searched whenever the default paths are."""
DEFAULT_CLIENT = "client.calamari"
FALLBACK_CLIENT = "client.admin"
DEFAULT_RESTART = ("systemctl", "--no-block", "restart", "salt-minion")


@dataclass(frozen=True)
class Settings:
    """Every setting, with its default. Times are in seconds."""

    ceph_conf: tuple[str, ...] = (DEFAULT_CONF,)
    run_dir: Path = Path(DEFAULT_RUN_DIR)
    client_name: str = DEFAULT_CLIENT
    keyring: Path | None = None
    fqdn: str = ""
    hostname: str = ""
    state_dir: Path = Path("/var/cache/salt/minion/calamari")
    heartbeat_period: float = 10.0
    fallback_period: float = 60.0
    pulse_period: float = 5.0
    command_timeout: int = 20
    restart_command: tuple[str, ...] = DEFAULT_RESTART
    manage: bool = False
    """Whether Calamari may run daemons here and use disks."""
    devices: tuple[str, ...] | None = None
    """Paths or globs of the disks that it may use. None: all."""
    log_root: Path = Path("/var/log")
    kernel_log: Path = Path("/dev/kmsg")
    s3_plain_http: bool = False
    """Whether S3 secrets may come unencrypted from a gateway on another host."""
    pki_dir: Path = Path("/etc/salt/pki/minion")
    containers: bool = True
    """Whether the ceph.conf files of cephadm and Rook count; never for code that writes them."""
    master: str = ""
    """Where this host finds salt-master, and so Calamari."""
    connections: Path | None = None
    """Only on the server's own minion: where cthulhu writes each connection's files."""
    metrics: Mapping[str, Any] | None = None
    """Only there too: what `calamari_diamond.connected` needs. None: it collects no series."""

    @classmethod
    def from_salt(cls, opts: Mapping[str, Any], grains: Mapping[str, Any] | None) -> Settings:
        """Read the minion's `opts` and `grains` as Salt hands them to modules and engines."""
        section = opts.get("calamari") or {}
        facts = grains or opts.get("grains") or {}
        connections = section.get("connections")
        if connections:  # daemons that happen to run on the server are not its business
            section = {**section, "ceph_conf": f"{connections}/*/{CONF}", "run_dir": connections}
        patterns = _listed(section.get("ceph_conf") or DEFAULT_CONF)
        keyring = section.get("keyring")
        devices = section.get("devices")
        cachedir = Path(opts.get("cachedir") or "/var/cache/salt/minion")
        return cls(
            ceph_conf=tuple(patterns),
            run_dir=Path(section.get("run_dir") or DEFAULT_RUN_DIR),
            client_name=section.get("client_name") or DEFAULT_CLIENT,
            keyring=Path(keyring) if keyring else None,
            fqdn=str(facts.get("fqdn") or opts.get("id") or socket.getfqdn()),
            hostname=str(facts.get("host") or socket.gethostname().split(".")[0]),
            state_dir=cachedir / "calamari",
            heartbeat_period=float(section.get("heartbeat_period") or 10),
            fallback_period=float(section.get("fallback_period") or 60),
            pulse_period=float(section.get("pulse_period") or 5),
            command_timeout=int(section.get("command_timeout") or 20),
            restart_command=tuple(section.get("restart_command") or DEFAULT_RESTART),
            manage=section.get("manage") is True,
            devices=None if devices is None else tuple(_listed(devices)),
            log_root=Path(section.get("log_root") or "/var/log"),
            kernel_log=Path(section.get("kernel_log") or "/dev/kmsg"),
            s3_plain_http=section.get("s3_plain_http") is True,
            master=_listed(opts.get("master") or "")[0],
            pki_dir=Path(opts.get("pki_dir") or "/etc/salt/pki/minion"),
            connections=Path(connections) if connections else None,
            metrics=section.get("metrics"),
        )

    def make_state_dir(self) -> Path:
        """Our private directory in the minion's cache, made when it is missing."""
        os.makedirs(self.state_dir, mode=0o700, exist_ok=True)
        return self.state_dir


def _listed(value: Any) -> list[str]:
    """A setting that may be one text or a list of them."""
    return [value] if isinstance(value, str) else [str(item) for item in value]
