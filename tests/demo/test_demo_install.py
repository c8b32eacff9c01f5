"""tools/install.sh: what it says and does about Debian packages. apt and dpkg are stood in for: a test
must not install packages on the machine that runs it."""

from __future__ import annotations

import fcntl
import os
import re
import shutil
import signal
import subprocess
import tempfile
from pathlib import Path

import distro
import pytest

pytestmark = pytest.mark.thorough

REPOSITORY = Path(__file__).resolve().parents[2]

needs_debian = pytest.mark.skipif(
    distro.id() != "debian" or distro.major_version() in ("10", "11"),
    reason="The demo's installation needs Debian 12 or later",
)


@pytest.fixture
def tree(tmp_path: Path) -> Path:
    """A tree with the script alone, where dpkg knows nothing and apt-get writes down its words."""
    (tmp_path / "tools").mkdir()
    for script in ("install.sh", "apt.sh"):
        shutil.copy(REPOSITORY / "tools" / script, tmp_path / "tools")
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


@needs_debian
def test_an_ordinary_user_is_told_which_packages_are_missing(
    tree: Path,
) -> None:
    for directory in tree.parents:
        if Path(tempfile.gettempdir()) in directory.parents:
            directory.chmod(0o755)
    refused = install(tree, "run", user=65534 if os.geteuid() == 0 else None)
    assert refused.returncode == 1
    told, advice = refused.stderr.strip().splitlines()
    missing = told.partition("these Debian packages are missing: ")[2]
    assert {"gcc", "ceph-mon", "ceph-mgr", "ceph-osd"} <= set(missing.split())
    assert advice.endswith(f"apt-get install --no-install-recommends {missing}")
    assert "chromium" not in refused.stderr, "only the tests need a browser"
    assert not (tree / "apt").exists()


@pytest.mark.skipif(os.geteuid() != 0, reason="only root installs packages")
@needs_debian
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


@pytest.mark.skipif(os.geteuid() != 0, reason="only root installs packages")
@needs_debian
def test_it_waits_for_another_apt_and_does_not_hinder_its_services_meanwhile(tree: Path) -> None:
    (tree / "bin/apt-get").write_text(
        f"#!/bin/sh\necho $1 >>{tree}/apt\n[ -e {tree}/was-$1 ] && exit 0\ntouch {tree}/was-$1\n"
        "echo 'E: Could not get lock /var/lib/dpkg/lock-frontend' >&2; exit 100\n"
    )
    (tree / "bin/sleep").write_text(
        f"#!/bin/sh\ncat /etc/postgresql-common/createcluster.d/calamari.conf >>{tree}/left\nexit 0\n"
    )
    (tree / "bin/sleep").chmod(0o755)
    said = install(tree, "run").stderr
    assert (tree / "apt").read_text().split() == ["update"] * 2 + ["install"] * 3
    assert said.count("Waiting up to 600 s for another apt: E: Could not get lock") == 2
    assert (tree / "left").read_text() == ""


def when_apt_is_free(command: str, **environment: str) -> subprocess.Popen[str]:
    return subprocess.Popen(
        ["bash", "-euc", f". {REPOSITORY}/tools/apt.sh; when_apt_is_free {command}"],
        env=os.environ | environment,
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        text=True,
    )


def test_the_lock_of_the_real_apt_is_waited_for_up_to_a_limit(tmp_path: Path) -> None:
    """This apt has a root of its own, without any source."""
    for name in ("etc/apt", "var/lib/apt/lists/partial", "var/lib/dpkg", "var/cache/apt"):
        (tmp_path / name).mkdir(parents=True)
    (tmp_path / "apt.conf").write_text(f'Dir "{tmp_path}/";\n')
    own = {"APT_CONFIG": str(tmp_path / "apt.conf")}
    with (tmp_path / "var/lib/apt/lists/lock").open("w") as lock:
        fcntl.lockf(lock, fcntl.LOCK_EX)
        impatient = when_apt_is_free("apt-get update", CALAMARI_APT_WAIT="0", **own)
        assert "Another apt is still running" in impatient.communicate()[1]
        assert impatient.returncode == 100
        waiting = when_apt_is_free("apt-get update", **own)
        assert f"held by process {os.getpid()}" in waiting.stderr.readline()
    assert "Reading package lists" in waiting.communicate()[0]
    assert waiting.returncode == 0


def test_any_other_error_of_apt_ends_it_at_once() -> None:
    failing = when_apt_is_free("sh -c 'echo E: Unable to locate package >&2; exit 100'")
    assert (failing.communicate()[1], failing.returncode) == ("E: Unable to locate package\n", 100)


def test_every_script_that_changes_this_machines_packages_waits() -> None:
    """Those with `in_root`, or with options or a configuration in front, have an apt of their own."""
    call = re.compile(r"(\S+ )?apt-get (update|install) -")
    for script in (REPOSITORY / "tools").rglob("*.sh"):
        text = script.read_text().replace("them: apt-get", "")
        for before, _ in call.findall(text):
            assert re.match("when_apt_is_free|without_services|APT_CONFIG=", before), script


@needs_debian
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
    # Bash dies of the signal, or exits with the status of the command that it has ended
    assert script.returncode in (-signal.SIGINT, 128 + signal.SIGINT)
