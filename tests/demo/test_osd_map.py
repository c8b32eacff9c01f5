"""The huge OSD map: written by Ceph's own tools, with each OSD's features filled in by us."""

from __future__ import annotations

from pathlib import Path

import pytest

from calamari_demo import osd_map, processes
from calamari_demo.errors import DemoError
from tests.fixtures.optional import needs_programs


def test_the_checksum_is_crc32c_without_its_final_inversion() -> None:
    assert osd_map.crc32c(b"123456789") == 0xE3069283 ^ 0xFFFFFFFF


@needs_programs("crushtool", "osdmaptool")
def test_ceph_reads_the_map_and_sees_every_osd_up_and_in(tmp_path: Path) -> None:
    path = tmp_path / "osdmap"
    osd_map.build(path, osd_map.Shape(osds=50, osds_per_host=8, hosts_per_rack=3))
    printed = processes.run(["osdmaptool", "--print", path]).stdout
    assert printed.count(" up   in  weight 1 ") == 50
    tree = processes.run(["osdmaptool", "--tree=plain", path]).stdout
    assert [tree.count(f" {kind} ") for kind in ("host", "rack", "root")] == [7, 3, 2]


@needs_programs("crushtool", "osdmaptool")
def test_a_map_laid_out_differently_is_refused(tmp_path: Path) -> None:
    path = tmp_path / "osdmap"
    osd_map.build(path, osd_map.Shape(osds=10))
    with pytest.raises(DemoError, match="no list of blank"):
        osd_map.with_features(path.read_bytes(), 10)  # filled in already
    with pytest.raises(DemoError, match="checksum"):
        osd_map.with_features(path.read_bytes() + b"xxxx", 10)
