"""`calamari-ctl rbd top`: the busiest images."""

from __future__ import annotations

import argparse
import sys
import time
from typing import Any

from cthulhu.config import Config
from cthulhu.wire import AGE, STALE

from .common import Calls, table
from .errors import CommandError
from .output import printable

PAUSE = 2.0
TRIES = 20
NOTHING = {"idle": "No image has I/O", "no_pools": "No pool has the application rbd"}
UNKNOWN = {
    "measuring": "The manager has no figures yet; try again",
    "no_manager": "No manager is active, so the load is not known",
}


def top(options: argparse.Namespace, config: Config) -> None:
    calls = Calls(options, config)
    fsid = calls.cluster()
    load = _load(calls, fsid)
    if load["state"] == "measuring":
        print("Measuring for up to half a minute", file=sys.stderr)
    for _ in range(TRIES):
        if load["state"] != "measuring":
            break
        time.sleep(PAUSE)
        load = _load(calls, fsid)
    if load["state"] in UNKNOWN:
        raise CommandError(UNKNOWN[load["state"]])
    if load["state"] in NOTHING:
        print(NOTHING[load["state"]])
        return
    head = ("IMAGE", "READS/S", "WRITES/S", "READ MIB/S", "WRITE MIB/S", "READ MS", "WRITE MS")
    table(map(_cells, load["images"]), head)


def _load(calls: Calls, fsid: str) -> Any:
    """Raises CommandError: old figures must not pass for the present load."""
    reply = calls.client.list("rbd_load", fsid=fsid, caller=calls.caller)
    if reply.headers.get(STALE) == "true":
        raise CommandError(f"The cluster has not answered for {reply.headers[AGE]} s")
    return reply.decode()


def _cells(row: dict[str, Any]) -> list[str]:
    latencies = (row["read_latency"], row["write_latency"])
    return [
        printable(row["id"]),
        *(f"{row[name]:.1f}" for name in ("read_ops", "write_ops")),
        *(f"{row[name] / 2**20:.2f}" for name in ("read_bytes", "write_bytes")),
        *("-" if seconds is None else f"{seconds * 1000:.2f}" for seconds in latencies),
    ]
