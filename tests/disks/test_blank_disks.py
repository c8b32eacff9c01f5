"""A disk is blank only if its samples are. Files stand for the disks; `test_rack_disk_swap.py` has real ones."""

from __future__ import annotations

import os
from pathlib import Path

import pytest

from calamari_agent.managing.storage import samples, writes

MIB, SIZE = 1024**2, 6 * 1024**3


def disk_with(directory: Path, offset: int, data: bytes) -> str:
    with (directory / "disk").open("wb") as file:
        file.truncate(SIZE)
        os.pwrite(file.fileno(), data, offset)
    return file.name


@pytest.mark.parametrize(
    ("offset", "length"),
    [(0, 1), (4096, 512), (2 * MIB, 4096), (SIZE // 3, SIZE // 60), (SIZE - 512, 512)],
)
def test_data_without_a_signature_is_found_until_the_disk_is_wiped(tmp_path, offset, length):
    disk = disk_with(tmp_path, offset, b"x" * length)
    assert samples.first_data(disk) is not None
    writes._zero(disk)
    assert samples.first_data(disk) is None
    assert Path(disk).stat().st_size == SIZE


@pytest.mark.parametrize("byte", [b"\x00", b"\xff"])
def test_a_disk_that_was_never_written_is_blank(tmp_path, byte):
    (tmp_path / "disk").write_bytes(byte * 20 * MIB)
    assert samples.first_data(str(tmp_path / "disk")) is None
