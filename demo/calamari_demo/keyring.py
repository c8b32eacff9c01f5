"""Cephx keys and keyring files, written without running ceph-authtool."""

from __future__ import annotations

import base64
import os
import struct
import time
from collections.abc import Iterable
from dataclasses import dataclass, field
from pathlib import Path

from cthulhu.base import private_file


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
    path.parent.mkdir(parents=True, exist_ok=True)
    private_file.write_private(path, text)


def write_keyring(path: Path, entities: Iterable[Entity]) -> None:
    write_private(path, "".join(entity.section() for entity in entities))
