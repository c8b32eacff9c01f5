"""What a pretend host's root has that the machine's has not: the upper layer of its overlay."""

from __future__ import annotations

import os
import shutil
import uuid
from collections.abc import Mapping
from pathlib import Path

from calamari_demo.ceph_birth import MGR_MODULES, hide_bcrypt

EMPTY = ("etc/ceph", "var/lib/ceph", "var/log/ceph", "root", "home")
"""Directories that hide what the machine has there."""


def furnish(upper: Path, fqdn: str, addresses: Mapping[str, str]) -> None:
    """Fill an upper layer. `addresses` has every name that the host is to know, by fqdn."""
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
        # Nobody could be asked: a question is to fail at once
        "resolv.conf": "",
    }
    for name, text in files.items():
        path = upper / "etc" / name
        path.write_text(text)
        path.chmod(0o644)
