"""All copies of Calamari's version agree, and `make version` sets all of them or none."""

from __future__ import annotations

import errno
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

import calamari_agent
import calamari_client
import cthulhu
from tools.set_version import COPIES, ROOT, VersionError, set_version, versions

LAST = list(COPIES)[-1]


@pytest.fixture
def tree(tmp_path: Path) -> Path:
    """Copy the tool and the files that have the version."""
    for name in (*COPIES, "tools/set_version.py"):
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(ROOT / name, tmp_path / name)
    return tmp_path


def contents(tree: Path) -> dict[Path, bytes]:
    return {path: path.read_bytes() for path in tree.rglob("*") if path.is_file()}


def run(tree: Path, *words: str) -> subprocess.CompletedProcess[str]:
    command = [sys.executable, "-B", "-m", "tools.set_version", *words]
    return subprocess.run(command, cwd=tree, capture_output=True, text=True, check=False)


def test_all_copies_of_the_version_agree() -> None:
    version = cthulhu.__version__
    advice = f"make version NAME={version}"
    assert versions(ROOT) == {name: {version} for name in COPIES}, advice
    assert calamari_client.__version__ == version
    assert calamari_agent.__version__.partition("+")[0] == version


@pytest.mark.parametrize("version", ["97.10.0", "97.0.0.dev1"])
def test_the_command_sets_every_copy_and_nothing_else(tree: Path, version: str) -> None:
    before = contents(tree)
    done = run(tree, version)
    assert done.returncode == 0, done.stderr
    assert versions(tree) == {name: {version} for name in COPIES}
    restored = {
        path: content.replace(version.encode(), cthulhu.__version__.encode())
        for path, content in contents(tree).items()
    }
    assert restored == before
    assert set_version(tree, version) == []


@pytest.mark.parametrize(
    "version", ["", "2.5", "v2.5.0", "2.05.0", "2.5.0.1", "2.5.0rc1", "2.5.0+a", "2.5.0\n"]
)
def test_an_invalid_version_changes_nothing(tree: Path, version: str) -> None:
    before = contents(tree)
    with pytest.raises(VersionError, match="is not a version such as"):
        set_version(tree, version)
    assert contents(tree) == before


def test_a_file_without_its_version_is_named_and_nothing_changes(tree: Path) -> None:
    (tree / LAST).write_text("")
    before = contents(tree)
    done = run(tree, "97.0.0")
    assert done.returncode == 1
    assert done.stderr.startswith(f"The version was not changed: {LAST} has no version")
    assert contents(tree) == before


def test_a_failed_write_puts_the_earlier_files_back(
    tree: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """The error is imitated, because root may write to any directory."""
    before = contents(tree)
    replace = Path.replace

    def fail_for_the_last(new: Path, target: Path) -> Path:
        if target == tree / LAST:
            raise OSError(errno.EIO, "Input/output error")
        return replace(new, target)

    monkeypatch.setattr(Path, "replace", fail_for_the_last)
    with pytest.raises(OSError, match="Input/output error"):
        set_version(tree, "97.0.0")
    assert contents(tree) == before
