"""The programs of the container image (conf/container, docs/container-image.md)."""

from __future__ import annotations

import os
import re
from pathlib import Path

SHIPPED = Path(__file__).resolve().parents[3] / "conf/container"
RUN = Path("/dev/shm/calamari")
"""The image's run_dir. Every engine keeps /dev/shm in memory and writable, without being told to."""
PORT = 8443


def https_address() -> tuple[str, int] | None:
    """What CALAMARI_LISTEN names; None for all addresses. Raises SystemExit."""
    if not (text := os.environ.get("CALAMARI_LISTEN")):
        return None
    found = re.fullmatch(r"(\d{1,3}(?:\.\d{1,3}){3}|\[[\da-f:]+\]):(\d{4,5})", text, re.ASCII)
    if not found or not 1024 <= int(found[2]) < 65536:
        raise SystemExit(
            f"CALAMARI_LISTEN={text} is not like 127.0.0.1:8443, with a port from 1024"
        )
    return found[1], int(found[2])
