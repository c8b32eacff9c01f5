"""The upper layer of a simulated host's overlay root."""

from __future__ import annotations

import os
import shutil
import sys
import uuid
from collections.abc import Mapping
from pathlib import Path

from calamari_demo.ceph_bootstrap import MGR_MODULES, hide_bcrypt
from calamari_demo.rack.init import LAYER

EMPTY = ("etc/ceph", "var/lib/ceph", "var/log/ceph", "root", "home")
"""Directories that hide what the machine has there."""


def populate_upper(upper: Path, fqdn: str, addresses: Mapping[str, str]) -> None:
    """`addresses`, by FQDN, go into the host's /etc/hosts."""
    upper.mkdir(parents=True, exist_ok=True)
    for place in EMPTY:
        path = upper
        for part in Path(place).parts:
            path /= part
            path.mkdir(exist_ok=True)
            path.chmod(0o755)
        os.setxattr(path, "trusted.overlay.opaque", b"y")
        if place.startswith("var"):
            shutil.chown(path, "ceph", "ceph")
    hide_bcrypt(upper / MGR_MODULES.relative_to("/"))
    known = {"localhost": "127.0.0.1", **addresses}
    lines = [f"{address}\t{name} {name.split('.')[0]}\n" for name, address in known.items()]
    files = {
        "hostname": f"{fqdn.split('.')[0]}\n",
        "hosts": "".join(lines),
        "machine-id": f"{uuid.uuid4().hex}\n",
        # No name server is reachable: lookups must fail at once
        "resolv.conf": "",
    }
    for name, text in files.items():
        path = upper / "etc" / name
        path.write_text(text)
        path.chmod(0o644)


def add_layer(home: Path, image: Path) -> None:
    """Its packages may bring another python3, while the minion still needs ours."""
    (home / LAYER).symlink_to(image)
    python = home / "upper" / Path(sys.prefix, "bin/python3").relative_to("/")
    python.parent.mkdir(parents=True)
    python.symlink_to(os.path.realpath(sys.executable))
