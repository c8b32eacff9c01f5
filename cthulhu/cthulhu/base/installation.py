"""Advice that depends on whether the packages' units or `calamari serve` run this server.

Each function takes the path of the server's calamari.conf.
"""

from __future__ import annotations

import shlex
import sys
from pathlib import Path
from typing import Literal

SERVE_LOCK = "serve.lock"
"""A directory of `calamari serve` has this file."""
SERVICE_LINK = "service"
"""While its service is installed, it also has this link to the unit."""
SYSTEM_UNITS = Path("/etc/systemd/system")

TLS_PIN = "CALAMARI_TLS_PIN"
"""With this variable, `serve` gives the web process the hash of a self-signed certificate's key."""
SALT_ON_LOOPBACK = "CALAMARI_SALT_ON_LOOPBACK"
"""With this one, it tells the web process that no other host can reach salt-master."""


def is_served(settings: Path) -> bool:
    return settings.with_name(SERVE_LOCK).exists()


def installed_unit(settings: Path) -> Path | None:
    """Find the unit that `calamari serve --install-service` has written."""
    link = settings.with_name(SERVICE_LINK)
    return link.readlink() if link.is_symlink() and link.exists() else None


def systemctl_for(unit: Path) -> list[str]:
    return ["systemctl"] if unit.parent == SYSTEM_UNITS else ["systemctl", "--user"]


def how_to(
    verb: Literal["start", "stop", "restart"], settings: Path, units: str = "calamari.target"
) -> str:
    """Return an instruction such as "run `systemctl stop calamari.target`"."""
    if not is_served(settings):
        return f"run `systemctl {verb} {units}`"
    if unit := installed_unit(settings):
        return f"run `{shlex.join([*systemctl_for(unit), verb, unit.stem])}`"
    return f"{verb} `calamari serve`"


def salt_command(program: Literal["salt", "salt-key"], settings: Path) -> str:
    """Return the first words of a command for this server's salt-master."""
    if not is_served(settings):
        return program
    return shlex.join([f"{sys.prefix}/bin/{program}", "-c", str(settings.with_name("salt"))])
