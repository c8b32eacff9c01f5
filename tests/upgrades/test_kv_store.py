"""Which key-value store a daemon has, by the files that Ceph 16 wrote when it made one."""

from __future__ import annotations

import pytest

from calamari_agent.managing import kv_store
from calamari_agent.managing.host import Host

FSID = "5c3aa5c4-d5d4-4d0a-b8a0-b2a6f3a5d001"
SUPERBLOCK = b"\x02\x01\x2f" + bytes(39) + b"\x07\0\0\0"


@pytest.mark.parametrize(
    ("kind", "ours", "path", "content", "store"),
    [
        ("mon", True, f"{FSID}/mon.0/kv_backend", b"rocksdb\n", "rocksdb"),
        ("mon", False, "mon/ceph-0/kv_backend", b"leveldb\n", "leveldb"),
        ("mon", False, f"{FSID}/mon.0/kv_backend", b"rocksdb\n", None),
        ("osd", False, "osd/ceph-0/superblock", SUPERBLOCK + b"leveldb", "leveldb"),
        ("osd", False, "osd/ceph-0/superblock", SUPERBLOCK + b"rocksdb", "rocksdb"),
        ("osd", False, "osd/ceph-0/type", b"bluestore\n", None),
    ],
)
def test_it_is_read_from_the_data_directory_and_never_guessed(
    host: Host, kind: str, ours: bool, path: str, content: bytes, store: str | None
) -> None:
    marker = host.places.lib / path
    marker.parent.mkdir(parents=True)
    marker.write_bytes(content)
    assert kv_store.of(host, {"fsid": FSID, "type": kind, "id": "0", "ours": ours}) == store
