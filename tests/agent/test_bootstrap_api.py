"""The bootstrap script, run for real on a pretended system: a directory as root, fake programs.

tests/agent/test_bootstrap.py runs it with the real ones.
"""

from __future__ import annotations

import ast
import os
import py_compile
import subprocess
import sys
from importlib.metadata import version
from pathlib import Path

import pytest
import yaml
from django.test import Client

from tests.fixtures.web.fake_cthulhu import FakeCthulhu

pytestmark = [pytest.mark.thorough, pytest.mark.usefixtures("web_in_process")]

FINGER = ":".join(["ab"] * 32)
OS_RELEASE = {
    "debian": 'ID=debian\nVERSION_ID="12"\n',
    "ubuntu": "ID=ubuntu\nID_LIKE=debian\n",
    "rhel": 'ID="rhel"\nID_LIKE="fedora"\n',
    "centos": 'ID="centos"\nID_LIKE="rhel fedora"\n',
    "rocky": 'ID="rocky"\nID_LIKE="rhel centos fedora"\n',
    "almalinux": 'ID="almalinux"\nID_LIKE="rhel centos fedora"\n',
    "fedora": "ID=fedora\n",
    "mint": 'NAME="Linux Mint"\nID=linuxmint\nID_LIKE="ubuntu debian"\n',
}
DEBIAN_LIKE = ("debian", "ubuntu", "mint")
needs_root = pytest.mark.skipif(os.geteuid() != 0, reason="the script wants to be run as root")


@pytest.fixture
def script(db: None, cthulhu: FakeCthulhu, tmp_path: Path) -> Path:
    """As an anonymous host gets it."""
    status(cthulhu, {"fingerprint": FINGER, "publish_port": 4505, "ret_port": 4506})
    reply = Client().get("/bootstrap", headers={"Host": "localhost:8000"})
    assert reply.status_code == 200
    assert reply["Content-Type"].startswith("text/plain")
    path = tmp_path / "bootstrap.py"
    path.write_bytes(reply.content)
    return path


def status(cthulhu: FakeCthulhu, master: dict[str, object] | None) -> None:
    body = {
        "version": "2",
        "started": "",
        "instance": "",
        "gateway": {"connected": master is not None, "error": None},
        "resources": [],
        "master": master,
    }
    cthulhu.script("GET", "/v1/status", body)


class System:
    """A root directory with an os-release, and a PATH whose programs write down how they are called.

    The system's Python says that it is of version `python`, and does nothing else; a salt-minion that
    is there says that it is `minion`.
    """

    def __init__(
        self, directory: Path, distribution: str, python: str = "3.11", minion: str = "3007.4"
    ) -> None:
        self.root = directory / "root"
        self.bin = directory / "bin"
        self.calls = directory / "calls"
        (self.root / "etc").mkdir(parents=True)
        (self.root / "etc/os-release").write_text(OS_RELEASE[distribution])
        (self.root / "usr/bin").mkdir(parents=True)
        self.bin.mkdir()
        asked = f"*version_info*) echo {python}; exit;; *ensurepip*) exit 1;;"
        asked += f" *--version) echo salt-minion {minion}; exit;;"
        asked += f" *--versions-report) echo '  Python: {python}.1 (default)'; exit;;"
        questions = f'case "$*" in {asked} esac'
        absolute = 'case "$1" in /*) exit;; esac'
        note = f'echo "$@" >>{self.calls}'
        self.program("chroot", f'shift; {questions}; {note}; {absolute}; exec "$@"')
        for name in ("systemctl", "apt-get", "dnf", "yum"):
            self.program(name, "exit 0")
        manager = "apt-get" if distribution in DEBIAN_LIKE else "dnf"
        for name in (manager, "systemctl"):
            (self.root / "usr/bin" / name).touch()

    def program(self, name: str, text: str) -> None:
        path = self.bin / name
        path.write_text(f"#!/bin/sh\n{text}\n")
        path.chmod(0o755)

    def run(self, script: Path, *arguments: str) -> subprocess.CompletedProcess[str]:
        argv = [sys.executable, "-", "--root", str(self.root), "--id", "ceph1.example.com"]
        path = f"{self.bin}:/usr/bin:/bin"
        with script.open() as source:  # as it comes out of the pipe from curl
            return subprocess.run(
                [*argv, *arguments],
                stdin=source,
                env={"PATH": path},
                capture_output=True,
                text=True,
                check=False,
            )

    @property
    def commands(self) -> list[str]:
        return self.calls.read_text().splitlines() if self.calls.exists() else []

    @property
    def unit(self) -> Path:
        return self.root / "etc/systemd/system/salt-minion.service"

    @property
    def settings(self) -> Path:
        return self.root / "etc/salt/minion.d/calamari.conf"


@needs_root
@pytest.mark.parametrize("distribution", OS_RELEASE)
def test_a_host_of_each_family_is_installed_and_knows_its_master(
    script: Path, tmp_path: Path, distribution: str
) -> None:
    system = System(tmp_path, distribution)
    done = system.run(script)
    assert done.returncode == 0, done.stderr
    settings = yaml.safe_load(system.settings.read_text())
    assert settings["master"] == "localhost"
    assert settings["id"] == "ceph1.example.com"
    assert settings["master_finger"] == FINGER
    assert (settings["publish_port"], settings["master_port"]) == (4505, 4506)
    assert settings["whitelist_modules"]  # what we ship for minions is in it
    installed = [line for line in system.commands if line.endswith(" python3-rados")]
    assert len(installed) == 1
    if distribution in DEBIAN_LIKE:
        assert "AllowUnauthenticated=false" in installed[0]
    else:
        assert installed[0].startswith("dnf -y --setopt=gpgcheck=1 ")
    assert system.commands[-2].endswith(f"--no-deps salt=={version('salt')}")
    assert system.commands[-1] == "systemctl enable salt-minion"
    assert f"salt-{version('salt')}-python3.11/bin/salt-minion" in system.unit.read_text()


@needs_root
@pytest.mark.parametrize(("python", "has_minion"), [("3.6", False), ("3.8", False), ("3.8", True)])
def test_a_python_that_is_too_old_is_refused_before_anything_is_changed(
    script: Path, tmp_path: Path, python: str, has_minion: bool
) -> None:
    system = System(tmp_path, "centos", python=python)
    if has_minion:
        (system.root / "usr/bin/salt-minion").touch()
    done = system.run(script)
    assert done.returncode == 2
    assert f"Python {python}, but the agent needs 3.9" in done.stderr
    assert (system.commands, system.settings.exists()) == ([], False)


@needs_root
def test_a_host_with_an_older_python_than_the_servers_lets_pip_choose_versions(
    script: Path, tmp_path: Path
) -> None:
    system = System(tmp_path, "rocky", python="3.9")
    assert system.run(script).returncode == 0
    assert " tornado " in next(line for line in system.commands if "pyzmq" in line)


@needs_root
def test_a_salt_minion_of_somebody_elses_is_kept(script: Path, tmp_path: Path) -> None:
    system = System(tmp_path, "debian")
    (system.root / "usr/bin/salt-minion").touch()
    done = system.run(script)
    assert "is kept" in done.stdout
    assert system.commands == ["systemctl enable salt-minion"]


@needs_root
@pytest.mark.parametrize("version", ["3006.9", "3007.3", "2019.2.8"])
def test_a_salt_minion_whose_login_is_refused_is_named(
    script: Path, tmp_path: Path, version: str
) -> None:
    system = System(tmp_path, "debian", minion=version)
    (system.root / "usr/bin/salt-minion").touch()
    done = system.run(script)
    assert done.returncode == 3
    assert version in done.stderr
    assert "3006.12" in done.stderr
    assert system.commands == []


@needs_root
def test_a_second_run_installs_nothing_and_changes_nothing(script: Path, tmp_path: Path) -> None:
    system = System(tmp_path, "debian")
    system.run(script)
    before = system.settings.read_text()
    system.calls.unlink()
    assert system.run(script).returncode == 0
    assert system.settings.read_text() == before
    assert system.commands == ["systemctl enable salt-minion"]


@needs_root
def test_a_host_is_managed_only_if_its_own_root_says_so(script: Path, tmp_path: Path) -> None:
    system = System(tmp_path, "debian")
    system.run(script)
    managed = system.settings.with_name("calamari-manage.conf")
    assert not managed.exists()
    assert system.run(script, "--manage").returncode == 0
    assert yaml.safe_load(managed.read_text()) == {"calamari": {"manage": True}}
    managed.write_text("calamari: {manage: true, devices: [/dev/sdb]}\n")
    system.run(script, "--manage")
    assert "sdb" in managed.read_text()


def test_a_dry_run_only_talks(script: Path, tmp_path: Path) -> None:
    system = System(tmp_path, "rocky")
    done = system.run(script, "--dry-run")
    assert done.returncode == 0, done.stderr
    assert "would run" in done.stdout
    assert FINGER in done.stdout
    assert not system.commands
    assert not system.settings.exists()


@needs_root
def test_packages_that_are_not_there_end_with_status_3_and_what_to_do(
    script: Path, tmp_path: Path
) -> None:
    system = System(tmp_path, "debian")
    system.program("apt-get", 'case "$*" in *install*) exit 100;; esac')
    done = system.run(script)
    assert done.returncode == 3
    assert "could not install Python's venv module" in done.stderr
    assert not system.unit.exists()


@needs_root
def test_a_host_without_librados_is_installed_and_told_so(script: Path, tmp_path: Path) -> None:
    system = System(tmp_path, "debian")
    system.program("apt-get", 'case "$*" in *rados*) exit 100;; esac')
    done = system.run(script)
    assert done.returncode == 0
    assert "no package python3-rados" in done.stdout


@needs_root
def test_an_unknown_distribution_ends_with_status_2_and_touches_nothing(
    script: Path, tmp_path: Path
) -> None:
    system = System(tmp_path, "debian")
    (system.root / "etc/os-release").write_text("ID=slackware\n")
    assert system.run(script).returncode == 2
    assert not system.settings.exists()


@needs_root
def test_a_host_of_another_master_is_left_alone_unless_told_so(
    script: Path, tmp_path: Path
) -> None:
    system = System(tmp_path, "debian")
    known = system.root / "etc/salt/pki/minion/minion_master.pub"
    known.parent.mkdir(parents=True)
    known.write_text("-----BEGIN PUBLIC KEY-----\nMIIB\n-----END PUBLIC KEY-----\n")
    other = system.root / "etc/salt/minion"
    other.write_text("# master: salt\nmaster: salt.example.com  # old\n")
    done = system.run(script)
    assert done.returncode == 4
    assert "salt.example.com" in done.stderr
    assert "minion_master.pub" in done.stderr
    assert not system.settings.exists()
    assert not system.commands
    assert system.run(script, "--replace").returncode == 0
    assert not known.exists()
    assert known.with_name("minion_master.pub.old").exists()


@needs_root
def test_a_name_that_cannot_be_a_minions_is_refused(script: Path, tmp_path: Path) -> None:
    done = System(tmp_path, "debian").run(script, "--id", "../x")
    assert done.returncode == 1
    assert "--id" in done.stderr


def test_it_is_python_that_old_hosts_understand(script: Path) -> None:
    py_compile.compile(str(script), doraise=True)
    ast.parse(script.read_text(), feature_version=(3, 6))


def test_it_names_no_source_of_packages(script: Path) -> None:
    text = script.read_text()
    assert text.count("://") == text.count("http://localhost:8000")


def test_without_the_masters_fingerprint_nothing_is_given_out(
    db: None, cthulhu: FakeCthulhu
) -> None:
    status(cthulhu, None)
    reply = Client().get("/bootstrap")
    assert reply.status_code == 503
    done = subprocess.run([sys.executable, "-"], input=reply.content, capture_output=True)
    assert done.returncode == 1
    assert b"try again" in done.stderr


def test_info_says_how_to_get_it(db: None, cthulhu: FakeCthulhu) -> None:
    info = Client().get("/api/v2/info", headers={"Host": "localhost:8000"}).json()
    url = "http://localhost:8000/bootstrap"
    assert info["bootstrap_url"] == url
    assert info["bootstrap_rhel"] == f"curl -fsS {url} | sudo python3 -"
    assert info["bootstrap_ubuntu"] == f"wget -q -O - {url} | sudo python3 -"
    assert (info["license"], info["registered"]) == ("N/A", "N/A")
    fields = ["version", "hostname", "fqdn", "ipaddr", "license", "registered"]
    assert all(isinstance(info[name], str) and info[name] for name in fields)
