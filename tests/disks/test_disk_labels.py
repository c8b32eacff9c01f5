"""What BlueStore writes at the beginning of a disk, as `ceph-osd --mkfs` has written it."""

from __future__ import annotations

import struct
import uuid
from pathlib import Path

import pytest

from calamari_agent.managing.standalone.start_osd import read_labels
from calamari_agent.managing.storage import scan
from calamari_agent.settings import Settings

OSD, FSID = "1f9a4f0e-5a1c-4f64-8b0e-1f2d3c4b5a69", "0f9a4f0e-5a1c-4f64-8b0e-1f2d3c4b5a69"
FACTS = {"ceph_fsid": FSID, "osd_key": "AQ==", "ready": "ready", "whoami": "3"}


def text(value: str) -> bytes:
    return struct.pack("<I", len(value)) + value.encode()


def label(description: str = "main") -> bytes:
    body = uuid.UUID(OSD).bytes + bytes(16) + text(description) + struct.pack("<I", len(FACTS))
    body += b"".join(text(key) + text(value) for key, value in FACTS.items())
    start = f"bluestore block device\n{OSD}\n".encode()
    return (start + struct.pack("<BBI", 2, 1, len(body)) + body).ljust(4096, b"\0")


def test_a_label_tells_whose_disk_it_is_and_no_key(tmp_path: Path) -> None:
    disk = tmp_path / "disk"
    disk.write_bytes(label())
    found = read_labels(str(disk))[0]
    assert found == {
        "osd_uuid": OSD, "description": "main", "ceph_fsid": FSID, "ready": "ready", "whoami": "3",
    }  # fmt: skip


def test_a_copy_tells_it_where_the_first_label_is_lost(tmp_path: Path) -> None:
    disk = tmp_path / "disk"
    with disk.open("wb") as file:
        file.seek(10 << 30)
        file.write(label())
    assert {at: found["whoami"] for at, found in read_labels(str(disk)).items()} == {10 << 30: "3"}


@pytest.mark.parametrize("content", [b"", b"x" * 4096, bytes(4096)])
def test_a_disk_without_a_label_has_none(tmp_path: Path, content: bytes) -> None:
    disk = tmp_path / "disk"
    disk.write_bytes(content)
    assert read_labels(str(disk)) == {}


def test_of_a_damaged_label_the_uuid_is_known(tmp_path: Path) -> None:
    disk = tmp_path / "disk"
    disk.write_bytes(label()[:100] + b"\xff" * 3996)
    found = read_labels(str(disk))[0]
    assert found["osd_uuid"] == OSD


@pytest.mark.parametrize(
    ("devices", "allowed"),
    [(None, True), ((), False), (("/dev/sd*",), True), (("/dev/sdb", "/dev/sda"), True),
     (("/dev/sdb",), False)],
)  # fmt: skip
def test_only_disks_that_the_host_allows_are_ours(
    devices: tuple[str, ...] | None, allowed: bool
) -> None:
    assert scan.is_allowed(Settings(devices=devices), "/dev/sda") is allowed
