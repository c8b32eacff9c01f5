"""tools/install.sh: what it says and does about Debian packages. apt and dpkg are stood in for: a test
must not install packages on the machine that runs it."""

from __future__ import annotations

import os
import shutil
import signal
import subprocess
import tempfile
from pathlib import Path

import pytest

REPOSITORY = Path(__file__).resolve().parents[2]


@pytest.fixture
def tree(tmp_path: Path) -> Path:
    """A tree with the script alone, where dpkg knows nothing and apt-get writes down its words."""
    (tmp_path / "tools").mkdir()
    shutil.copy(REPOSITORY / "tools/install.sh", tmp_path / "tools")
    programs = tmp_path / "bin"
    programs.mkdir()
    (programs / "dpkg-query").write_text("#!/bin/sh\nexit 1\n")
    (programs / "apt-get").write_text(
        f'#!/bin/sh\necho "$@" >>{tmp_path}/apt\n'
        f"cat /etc/postgresql-common/createcluster.d/calamari.conf >{tmp_path}/no-cluster || true\n"
    )
    for program in programs.iterdir():
        program.chmod(0o755)
    tmp_path.chmod(0o755)
    return tmp_path


def install(tree: Path, kind: str, user: int | None = None) -> subprocess.CompletedProcess[str]:
    return subprocess.run(
        [str(tree / "tools/install.sh"), kind],
        env={**os.environ, "PATH": f"{tree}/bin:{os.environ['PATH']}"},
        capture_output=True,
        text=True,
        check=False,
        user=user,
    )


def test_an_ordinary_user_is_told_which_packages_are_missing(
    tree: Path,
) -> None:
    for directory in tree.parents:
        if Path(tempfile.gettempdir()) in directory.parents:
            directory.chmod(0o755)
    refused = install(tree, "run", user=65534)
    assert refused.returncode == 1
    told, advice = refused.stderr.strip().splitlines()
    missing = told.partition("these Debian packages are missing: ")[2]
    assert {"gcc", "ceph-mon", "ceph-mgr", "ceph-osd"} <= set(missing.split())
    assert advice.endswith(f"apt-get install --no-install-recommends {missing}")
    assert "chromium" not in refused.stderr, "only the tests need a browser"
    assert not (tree / "apt").exists()


@pytest.mark.skipif(os.geteuid() != 0, reason="only root installs packages")
def test_root_installs_them_without_services_and_leaves_no_setting_behind(tree: Path) -> None:
    policy = Path("/usr/sbin/policy-rc.d")
    before = policy.exists()
    install(tree, "test")
    updated, *installed = (tree / "apt").read_text().splitlines()[:3]
    assert updated == "update -qq"
    assert all(line.startswith("install -y -q --no-install-recommends") for line in installed)
    assert {"gcc", "libcairo2", "ceph-mds", "chromium-headless-shell", "postgresql"} <= set(
        " ".join(installed).split()
    )
    assert (tree / "no-cluster").read_text() == "create_main_cluster = false\n"
    assert policy.exists() == before
    assert not Path("/etc/postgresql-common/createcluster.d/calamari.conf").exists()


def test_ctrl_c_ends_what_it_does_in_the_background_too(tree: Path) -> None:
    (tree / "bin/dpkg-query").write_text("#!/bin/sh\necho installed\n")
    # Without it, cat's complaint could share a line with the one that is waited for
    (tree / "requirements").mkdir()
    (tree / "requirements/build.txt").touch()
    # The first program that the work in the background calls
    slow = tree / "bin/sha256sum"
    slow.write_text("#!/bin/sh\necho working >&2\nexec sleep 100\n")
    slow.chmod(0o755)
    with subprocess.Popen(
        ["env", "--default-signal=INT", tree / "tools/install.sh", "run"],
        env={**os.environ, "PATH": f"{tree}/bin:{os.environ['PATH']}"},
        stderr=subprocess.PIPE,
        text=True,
        start_new_session=True,
    ) as script:
        assert "working\n" in script.stderr
        os.killpg(script.pid, signal.SIGINT)
        script.communicate(timeout=30)
    assert script.returncode == -signal.SIGINT
