"""Recognizing a clone that `rbd encryption format` has given a key of its own.

Its header does not say so. Its data begins with a LUKS header that has librbd's own magic number,
until it is flattened with its passphrases.
"""

from __future__ import annotations

import errno
from collections.abc import Mapping
from typing import Any

from ..mon_client import MonClient
from ..protocol import rbd
from ..protocol.problems import CommandError
from ..protocol.rbd import PASSPHRASE_REASON
from . import program

CLONE_MAGIC = b"RBDL\xba\xbe"


def require_one_key(client: MonClient, image: Mapping[str, Any], snapshot: str | None) -> None:
    """Asks librbd, which unlike the list also reads snapshots and parents. Raises CommandError."""
    place = rbd.place_args(image["pool"], image["namespace"])
    named = [*place, f"--image={image['name']}", *([f"--snap={snapshot}"] if snapshot else [])]
    if program.first_bytes(client, named, len(CLONE_MAGIC)) == CLONE_MAGIC:
        raise CommandError(
            errno.EINVAL, f"Image {image['name']} was left as it is. {PASSPHRASE_REASON}"
        )
