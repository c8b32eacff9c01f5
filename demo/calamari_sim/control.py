"""The client side of a simulation: its size and its control socket. Does not import Salt."""

from __future__ import annotations

import asyncio
import json
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

CONTROL = "control.sock"
"""In the simulation's directory: one JSON object per line, `{"do": "status"}` or an action."""


@dataclass(frozen=True)
class Shape:
    """`hosts` in total, divided among `clusters`. `answer_after`: response delay in seconds."""

    hosts: int = 300
    clusters: int = 3
    osds_per_host: int = 4
    answer_after: float = 0.0
    manage: bool = False
    """Calamari may create OSDs."""


async def tell(directory: Path, asked: Mapping[str, Any]) -> dict[str, Any]:
    """Send a request to the control socket. Raises OSError when no simulation is running."""
    reader, writer = await asyncio.open_unix_connection(directory / CONTROL, limit=2**24)
    try:
        writer.write(json.dumps(dict(asked)).encode() + b"\n")
        answer: dict[str, Any] = json.loads(await reader.readline())
        return answer
    finally:
        writer.close()
