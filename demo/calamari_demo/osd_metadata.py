"""Metadata for the OSDs that exist only in a map.

Without it, the manager asks the monitor for each of them after every new map, which keeps both busy
for seconds. Only a booting OSD can send its metadata, and ceph-kvstore-tool writes one key in a run.
So the keys are put into a write-ahead log of the stopped monitor's RocksDB.
"""

from __future__ import annotations

import struct
from pathlib import Path

from calamari_demo.osd_map import Shape, crc32c

RECORD, HEADER = 128, 7
"""Bytes. With this size, no record crosses a block of the log."""
FULL_RECORD = PUT = b"\x01"
FIRST_SEQUENCE = 1 << 32


def write(store: Path, shape: Shape) -> None:
    """`store` is the monitor's `store.db`."""
    number = max(int(file.stem) for file in store.glob("[0-9]*.*")) + 100
    records = (_record(osd, f"host{osd // shape.osds_per_host:04d}") for osd in range(shape.osds))
    (store / f"{number:06d}.log").write_bytes(b"".join(records))


def _record(osd: int, host: str) -> bytes:
    def batch(padding: int) -> bytes:
        key = f"osd_metadata\0{osd}".encode()
        texts = b"hostname", host.encode(), b"osd_data", b"/" * padding
        value = struct.pack("<I", 2) + b"".join(struct.pack("<I", len(t)) + t for t in texts)
        head = struct.pack("<QI", FIRST_SEQUENCE + osd, 1)
        return head + PUT + bytes([len(key)]) + key + bytes([len(value)]) + value

    data = batch(RECORD - HEADER - len(batch(0)))
    checksum = crc32c(FULL_RECORD + data) ^ 0xFFFFFFFF
    masked = ((checksum >> 15 | checksum << 17) + 0xA282EAD8) & 0xFFFFFFFF
    return struct.pack("<IH", masked, len(data)) + FULL_RECORD + data
