"""The labels that this Ceph writes are all read, and all wiped. Ceph 20 also writes copies."""

from __future__ import annotations

import os

import pytest

from calamari_agent.managing.standalone.start_osd import read_labels, rebuild
from calamari_agent.managing.storage import writes
from calamari_demo.processes import run
from tests.fixtures.release import ceph_release

from .test_disk_labels import FSID, OSD

pytestmark = [pytest.mark.slow, pytest.mark.smoke, pytest.mark.blocking("ceph20")]


@pytest.fixture
def disk(tmp_path):
    path = tmp_path / "disk"
    path.touch()
    os.truncate(path, 12 << 30)
    (tmp_path / "osd").mkdir()
    run(
        f"ceph-osd --mkfs -i 3 -c /dev/null --no-mon-config --log-file= --fsid {FSID} --osd-uuid {OSD}"
        f" --osd-objectstore bluestore --osd-data {tmp_path}/osd --bluestore-block-path {path}".split()
    )
    return str(path)


def is_seen_by_ceph(disk):
    shown = run(["ceph-bluestore-tool", "show-label", "--dev", disk], check=False)
    return OSD in shown.stdout


def test_each_label_names_the_osd_and_its_cluster(disk):
    found = {
        at: (it["osd_uuid"], it["ceph_fsid"], it["whoami"]) for at, it in read_labels(disk).items()
    }
    offsets = (0, 1 << 30, 10 << 30) if ceph_release() >= 19 else (0,)
    assert found == dict.fromkeys(offsets, (OSD, FSID, "3"))


def test_a_directory_of_empty_and_wrong_files_becomes_what_ceph_would_write(disk, tmp_path):
    ours, cephs = tmp_path / "ours", tmp_path / "cephs"
    ours.mkdir()
    cephs.mkdir()
    for name, text in {"type": "", "fsid": "", "whoami": "4711\n", "ready": "\0" * 6}.items():
        (ours / name).write_text(text)
    rebuild(str(ours), disk, OSD)
    run(f"ceph-bluestore-tool prime-osd-dir --no-mon-config --dev {disk} --path {cephs}".split())
    written = {it.name: it.read_text() for it in ours.iterdir() if not it.is_symlink()}
    assert written == {it.name: it.read_text() for it in cephs.iterdir()}
    assert str((ours / "block").readlink()) == disk


def test_ceph_finds_none_after_a_wipe(disk):
    assert is_seen_by_ceph(disk)
    writes._zero(disk)
    assert (is_seen_by_ceph(disk), read_labels(disk)) == (False, {})
