"""What salt-master serves is all that Diamond needs on a host, besides Python."""

from __future__ import annotations

import subprocess
import sys
import zipfile
from pathlib import Path

import pytest

REPOSITORY = Path(__file__).resolve().parents[2]
LOAD = """
import sys
from pathlib import Path
from calamari_diamond import config, runner
etc = Path(sys.argv[1])
config.write(config.HostConfig("h", spool_dir=etc / "spool"), etc)
print(config.stock_collectors(), len(runner.Runner(etc / "diamond.conf").lanes))
"""


@pytest.mark.thorough
def test_all_collectors_load_without_any_installed_package(tmp_path: Path) -> None:
    archives = [tmp_path / "one.zip", tmp_path / "two.zip"]
    for archive in archives:
        pack = [sys.executable, REPOSITORY / "tools/pack_diamond.py", archive, sys.prefix]
        subprocess.run(pack, check=True)
    assert archives[0].read_bytes() == archives[1].read_bytes()
    with zipfile.ZipFile(archives[0]) as packed:
        packed.extractall(tmp_path / "libraries")
    path = f"{REPOSITORY}/salt/calamari/diamond/files/lib:{tmp_path}/libraries"
    said = subprocess.check_output(
        [sys.executable, "-S", "-c", LOAD, tmp_path / "etc"], env={"PYTHONPATH": path}, text=True
    )
    assert said.split() == [f"{tmp_path}/libraries/share/diamond/collectors", "3"]
