"""What a program that starts or steers a simulation needs to know of it. Imports no salt."""

from __future__ import annotations

import asyncio
import json
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

CONTROL = "control.sock"
"""In the simulation's directory: one JSON object a line, `{"do": "status"}` or a happening."""


@dataclass(frozen=True)
class Shape:
    """How much is simulated: `hosts` in all, divided among `clusters`. `answer_after`: seconds that
    each host needs for an answer, as on a machine that is too busy."""

    hosts: int = 300
    clusters: int = 3
    osds_per_host: int = 4
    answer_after: float = 0.0
    manage: bool = False
    """The hosts let Calamari make OSDs."""


async def tell(directory: Path, asked: Mapping[str, Any]) -> dict[str, Any]:
    """Ask a running simulation over its control socket. Raises OSError when there is none."""
    reader, writer = await asyncio.open_unix_connection(directory / CONTROL, limit=2**24)
    try:
        writer.write(json.dumps(dict(asked)).encode() + b"\n")
        answer: dict[str, Any] = json.loads(await reader.readline())
        return answer
    finally:
        writer.close()
