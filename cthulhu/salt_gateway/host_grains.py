"""This host's grains, gathered in a subprocess: Salt takes a second for it, and forks."""

from __future__ import annotations

import asyncio
import json
import sys
import time
from typing import Any

from .errors import Refusal

LIMIT = 30.0
"""Seconds. Salt needs ten when the host's own name does not resolve."""
KEEP = 600.0


class HostGrains:
    """The core grains, cached for KEEP seconds."""

    def __init__(self) -> None:
        self._grains: dict[str, Any] = {}
        self._at = -KEEP
        self._gathering = asyncio.Lock()

    async def get(self) -> dict[str, Any]:
        """Raises Refusal (`timeout`, `internal`)."""
        async with self._gathering:
            if time.monotonic() - self._at >= KEEP:
                self._grains = await self._gather()
                self._at = time.monotonic()
            return self._grains

    async def _gather(self) -> dict[str, Any]:
        process = await asyncio.create_subprocess_exec(
            sys.executable,
            "-m",
            "salt_gateway.host_grains",
            stdin=asyncio.subprocess.DEVNULL,
            stdout=asyncio.subprocess.PIPE,
            stderr=asyncio.subprocess.DEVNULL,
        )
        try:
            out, _ = await asyncio.wait_for(process.communicate(), LIMIT)
        except TimeoutError:
            process.kill()
            await process.wait()
            raise Refusal("timeout", f"Salt's grains took longer than {LIMIT:g} s") from None
        try:
            found = json.loads(out)
        except ValueError:
            found = None
        if not isinstance(found, dict):
            raise Refusal(
                "internal", f"Salt's grains could not be read (exit {process.returncode})"
            )
        return found


def main() -> None:
    """Print the grains as JSON."""
    import os

    import salt.config
    import salt.loader

    options = salt.config.minion_config(os.devnull, minion_id=False)
    # These take seconds (reverse DNS, lspci), and no client has missed them.
    options |= {"enable_fqdns_grains": False, "enable_gpu_grains": False, "grains_cache": False}
    print(json.dumps(salt.loader.grains(options), default=str))


if __name__ == "__main__":
    main()
