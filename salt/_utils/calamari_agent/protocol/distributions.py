"""Advice on installing a package that fits this machine's distribution."""

from __future__ import annotations

import shutil

RENAMED_PACKAGES: dict[str, dict[str, str]] = {
    "apt-get": {},
    "dnf": {"libcairo2": "cairo", "postgresql-client": "postgresql"},
    "zypper": {"postgresql-client": "postgresql"},
}
"""For each package manager, the names that differ from Debian's."""


def install_command(*debian_names: str) -> str:
    """Return the command that installs these packages, or a sentence if none is known."""
    for manager, renamed in RENAMED_PACKAGES.items():
        if shutil.which(manager):
            names = [renamed.get(name, name) for name in debian_names]
            return f"{manager} install {' '.join(names)}"
    return f"Install what Debian calls {' '.join(debian_names)}"
