"""`rbd top`: the busiest images."""

from __future__ import annotations

import argparse
import sys
import time
from typing import Any

from ..connection import AGE
from ..errors import CommandError
from .calls import Calls
from .output import table

PAUSE = 2.0
TRIES = 20
NOTHING = {"idle": "No image has I/O", "no_pools": "No pool has the application rbd"}
UNKNOWN = {
    "measuring": "The manager has no figures yet; try again",
    "no_manager": "No manager is active, so the load is not known",
}


def top(options: argparse.Namespace, calls: Calls) -> Any:
    load = _load(calls)
    if load["state"] == "measuring":
        print("Measuring for up to half a minute", file=sys.stderr)
    for _ in range(TRIES):
        if load["state"] != "measuring":
            break
        time.sleep(PAUSE)
        load = _load(calls)
    if load["state"] in UNKNOWN:
        raise CommandError(UNKNOWN[load["state"]])
    if load["state"] in NOTHING:
        print(NOTHING[load["state"]])
        return load
    head = ("IMAGE", "READS/S", "WRITES/S", "READ MIB/S", "WRITE MIB/S", "READ MS", "WRITE MS")
    rows = [_cells(row) for row in load["images"]]
    owners = [row.get("owner") for row in load["images"]]
    if any(owners):
        rows = [[*cells, owner or "-"] for cells, owner in zip(rows, owners)]
    table(rows, (*head, "OWNER") if any(owners) else head)
    return load


def _load(calls: Calls) -> Any:
    """Raises CommandError: old figures must not pass for the present load."""
    reply = calls.send("rbd_load", "list")
    if reply.stale:
        raise CommandError(f"The cluster has not answered for {reply.headers[AGE]} s")
    return reply.data


def _cells(row: dict[str, Any]) -> list[str]:
    latencies = (row["read_latency"], row["write_latency"])
    return [
        row["id"],
        *(f"{row[name]:.1f}" for name in ("read_ops", "write_ops")),
        *(f"{row[name] / 2**20:.2f}" for name in ("read_bytes", "write_bytes")),
        *("-" if seconds is None else f"{seconds * 1000:.2f}" for seconds in latencies),
    ]
