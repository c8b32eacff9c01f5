"""The rows of `load`."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

import msgspec

from calamari_api.resources.load import LoadConsumer, LoadFix


class Reading(msgspec.Struct):
    """The result of one round of a source."""

    state: str
    message: str
    consumers: list[LoadConsumer] = []
    fix: LoadFix | None = None


MEASURING = Reading("measuring", "Measuring: the first figures take up to a minute")


def consumer(
    source: str,
    name: str,
    rates: Sequence[float] | None,
    metadata_ops: float | None = None,
    **facts: Any,
) -> LoadConsumer:
    """`rates` are reads, writes, bytes read and bytes written."""
    reads, writes, read, written = [round(it, 2) for it in rates] if rates else [None] * 4
    return LoadConsumer(
        id=f"{source}/{name}",
        source=source,
        object=name,
        ops=round((reads or 0) + (writes or 0) + (metadata_ops or 0), 2),
        bytes=round(rates[2] + rates[3], 2) if rates else None,
        read_ops=reads,
        write_ops=writes,
        metadata_ops=metadata_ops,
        read_bytes=read,
        write_bytes=written,
        **facts,
    )
