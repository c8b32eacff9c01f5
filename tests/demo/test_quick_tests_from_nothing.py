"""`make test-fast` of the last commit, as an ordinary user, without Ceph, a compiler or dpkg."""

from __future__ import annotations

import pytest

from calamari_demo import processes
from tests.packages.fresh_debian import WITHOUT_DISKS, fresh_debian

pytestmark = [pytest.mark.slow, pytest.mark.rotating, pytest.mark.timeout(2400)]

WITH_TERMINALS = """
mkdir /dev/pts
mount -t devpts -o newinstance,ptmxmode=666 none /dev/pts
ln -s pts/ptmx /dev/ptmx
"""
COMMANDS = "git clone -q file:///srv/calamari && MAKEFLAGS= make -C calamari test-fast"


def test_they_pass_and_list_what_needs_ceph(tmp_path):
    with fresh_debian("bookworm", tmp_path / "root") as debian:
        debian.as_root("apt-get install -qq git ca-certificates make python3-venv")
        debian.as_root("rm /usr/bin/dpkg* /usr/bin/apt* /etc/os-release /usr/lib/os-release")
        *entrance, script = debian.words_for_ann(COMMANDS)
        script = script.replace(WITHOUT_DISKS, WITHOUT_DISKS + WITH_TERMINALS)
        done = processes.run([*entrance, script], check=False, timeout=1200)
    print(done.stdout, done.stderr)
    assert done.returncode == 0
    assert "This machine has no ceph-conf\n  tests/requests/test_programs.py" in done.stdout
