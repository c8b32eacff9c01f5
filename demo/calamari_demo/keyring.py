"""Cephx keys and keyring files, written without running ceph-authtool."""

from __future__ import annotations

import base64
import os
import struct
import time
from collections.abc import Iterable
from dataclasses import dataclass, field
from pathlib import Path


def new_secret() -> str:
    """A fresh cephx secret: AES (type 1), creation time, 16 random bytes, in base64."""
    seconds, fraction = divmod(time.time(), 1)
    header = struct.pack("<hiih", 1, int(seconds), int(fraction * 1e9), 16)
    return base64.b64encode(header + os.urandom(16)).decode()


@dataclass(frozen=True)
class Entity:
    """A cephx user, with its caps by service."""

    name: str
    caps: dict[str, str]
    secret: str = field(default_factory=new_secret, repr=False)

    def section(self) -> str:
        lines = [f"[{self.name}]", f"\tkey = {self.secret}"]
        lines += [f'\tcaps {service} = "{caps}"' for service, caps in self.caps.items()]
        return "\n".join(lines) + "\n"


def write_private(path: Path, text: str) -> None:
    """Write a file atomically, with mode 0600 from the start."""
    path.parent.mkdir(parents=True, exist_ok=True)
    fresh = path.with_name(f"{path.name}.new")
    fresh.unlink(missing_ok=True)
    descriptor = os.open(fresh, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600)
    with os.fdopen(descriptor, "w") as file:
        file.write(text)
    fresh.replace(path)


def write_keyring(path: Path, entities: Iterable[Entity]) -> None:
    write_private(path, "".join(entity.section() for entity in entities))
