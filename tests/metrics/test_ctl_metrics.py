"""`calamari-ctl metrics`: carbon's files and whisper's, from a shell."""

from __future__ import annotations

import time
from pathlib import Path

import pytest
import whisper

from calamari_ctl import main as ctl
from calamari_rest.models import AuditRecord
from tests.fixtures.web.fake_cthulhu import FakeCthulhu
from tests.server.test_ctl import state

pytestmark = [pytest.mark.usefixtures("web_in_process"), pytest.mark.thorough]

__all__ = ["state"]  # the fixture

SERIES = "ceph.cluster.f.osd.1.osd.op_r"


@pytest.fixture
def whispers(state: Path, db: None) -> Path:
    """Where this server's whisper files are."""
    return state / "graphite" / "whisper"


def metrics(*arguments: str) -> int:
    return ctl.main(["metrics", *arguments])


def make(root: Path, series: str, *archives: tuple[int, int]) -> Path:
    path = root.joinpath(*series.split(".")).with_suffix(".wsp")
    path.parent.mkdir(parents=True)
    whisper.create(str(path), list(archives), 0.5)
    whisper.update(str(path), 4.0, time.time() - 60)
    return path


def test_configure_writes_carbon_s_files_once_and_again_after_a_change(
    whispers: Path, state: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    directory = state.parent / "carbon"
    assert metrics("configure") == 0
    assert {path.name for path in directory.iterdir()} == {
        "carbon.conf",
        "storage-schemas.conf",
        "storage-aggregation.conf",
    }
    assert f"LOCAL_DATA_DIR = {whispers}" in (directory / "carbon.conf").read_text()
    capsys.readouterr()
    assert metrics("configure") == 0
    assert "matches calamari.conf" in capsys.readouterr().out
    with (state.parent / "calamari.conf").open("a") as file:
        file.write("[graphite]\ninterval = 30\n")
    assert metrics("configure") == 0
    assert capsys.readouterr().out.count("Wrote ") == 1
    assert "30s:6h" in (directory / "storage-schemas.conf").read_text()
    assert AuditRecord.objects.filter(path="metrics configure").exists()


def test_check_names_what_is_wrong_and_resize_mends_it(
    whispers: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    path = make(whispers, SERIES, (60, 60))
    assert metrics("check") == 1
    said = capsys.readouterr()
    assert f"retention    {SERIES} has 60s:1h, not 60s:1d,15m:7d" in said.out
    assert "1 of 1 series do not match calamari.conf" in said.err
    assert metrics("resize", "--verbose") == 0
    assert f"resized {SERIES}" in capsys.readouterr().out
    assert 4.0 in whisper.fetch(str(path), time.time() - 600)[1]
    assert metrics("check") == 0
    assert "1 series in" in capsys.readouterr().out


def test_clean_removes_nothing_before_one_is_sure(
    whispers: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    whispers.mkdir(parents=True)
    broken = whispers / "broken.wsp"
    broken.write_bytes(b"")
    kept = make(whispers, "a.b", (60, 60))
    assert metrics("clean") == 0
    assert "1 files would be removed" in capsys.readouterr().out
    assert broken.exists()
    assert metrics("clean", "--yes-i-am-sure") == 0
    assert not broken.exists()
    assert kept.exists()


def test_top_shows_what_takes_the_room(whispers: Path, capsys: pytest.CaptureFixture[str]) -> None:
    make(whispers, SERIES, (60, 10000))
    make(whispers, "servers.h.a", (60, 10))
    assert metrics("top", "--depth", "1") == 0
    lines = capsys.readouterr().out.splitlines()
    assert [line.split()[-1] for line in lines[:2]] == ["ceph", "servers"]
    assert metrics("top", "servers.h") == 0
    assert "ceph" not in capsys.readouterr().out


@pytest.mark.parametrize("prefix", ["/etc", "../..", "a/b", "a..b"])
def test_a_subtree_cannot_lead_out_of_the_store(whispers: Path, prefix: str) -> None:
    with pytest.raises(SystemExit) as ended:
        metrics("top", prefix)
    assert ended.value.code == 2


def test_a_store_without_series_is_no_error(
    whispers: Path, cthulhu: FakeCthulhu, capsys: pytest.CaptureFixture[str]
) -> None:
    for command in ("check", "resize", "top", "clean"):
        assert metrics(command) == 0, command
