"""A daemon's key-value backend. Ceph 17 dropped LevelDB, and no map shows who still uses it."""

from __future__ import annotations

from typing import Any

from .host import Host

MARKERS = {"mon": "kv_backend", "osd": "superblock"}
"""The file that names it. Of the OSDs only those on FileStore have one."""
STORES = ("leveldb", "rocksdb")


def of(host: Host, row: dict[str, Any]) -> str | None:
    """For a daemon in the report; None if it has none or it cannot be read."""
    kind, lib = row["type"], host.places.lib
    if kind not in MARKERS:
        return None
    place = f"{row['fsid']}/{kind}.{row['id']}" if row["ours"] else f"{kind}/ceph-{row['id']}"
    try:
        marker = (lib / place / MARKERS[kind]).read_bytes()
    except OSError:
        return None
    return next((store for store in STORES if store.encode() in marker), None)
