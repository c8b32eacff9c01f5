"""What a host's package sources offer, and what a new daemon gets after a security update.

apt itself reads a source of files, below a root of the test's own. A script stands for the installation.
"""

from __future__ import annotations

import os
import shutil
from pathlib import Path

import pytest

from calamari_agent.managing import packages, sources
from calamari_agent.managing.host import Host
from calamari_agent.protocol import hosts
from calamari_agent.protocol.problems import AgentError

pytestmark = pytest.mark.skipif(
    not shutil.which("apt-get") or os.geteuid() != 0, reason="needs apt, and files belong to root"
)

APT_GET = """\
#!/bin/sh
case " $* " in *" update "*) exec {real} "$@";; esac
for word; do case "$word" in Dir::Etc::preferences=*) grep Pin: "${{word#*=}}" >>{pins};; esac; done
"""
NAMES = ("ceph-base", "ceph-common", "ceph-mon", "ceph-mds", "ceph-osd")
STATUS = "Status: install ok installed\nMaintainer: nobody\nDescription: Ceph\n"


class Apt:
    def __init__(self, root: Path, monkeypatch: pytest.MonkeyPatch) -> None:
        self.root, self.pins = root, root / "pins"
        for name in ("bin", "source", "etc/apt/apt.conf.d", "var/lib/apt/lists", "var/lib/dpkg"):
            (root / name).mkdir(parents=True)
        (root / "apt.conf").write_text(f'Dir "{root}/";\nAPT::Sandbox::User "root";\n')
        (root / "etc/apt/sources.list").write_text(f"deb [trusted=yes] file:{root}/source ./\n")
        script = root / "bin/apt-get"
        script.write_text(APT_GET.format(real=shutil.which("apt-get"), pins=self.pins))
        script.chmod(0o755)
        self.pins.touch()
        monkeypatch.setenv("APT_CONFIG", str(root / "apt.conf"))
        monkeypatch.setenv("DPKG_ADMINDIR", str(root / "var/lib/dpkg"))
        monkeypatch.setenv("PATH", f"{root}/bin:{os.environ['PATH']}")
        monkeypatch.setattr(packages, "POLICY", root / "policy-rc.d")
        monkeypatch.setattr(packages, "PRESET", root / "calamari.preset")

    def has(self, installed: str | None, *offered: str, but: str = "") -> None:
        """A monitor's packages in one version. `but`: a package that the newest offer lacks."""
        rows = [_entry(name, installed, STATUS) for name in NAMES[:3] if installed]
        (self.root / "var/lib/dpkg/status").write_text("\n".join(rows))
        pairs = [(name, it) for name in NAMES for it in offered if (name, it) != (but, offered[-1])]
        rows = [_entry(name, version, "Filename: none.deb\nSize: 1\n") for name, version in pairs]
        (self.root / "source/Packages").write_text("\n".join(rows))


def _entry(name: str, version: str, more: str) -> str:
    return f"Package: {name}\nArchitecture: all\nVersion: {version}+ds-0+deb12u1\n{more}"


@pytest.fixture
def apt(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Apt:
    return Apt(tmp_path / "apt", monkeypatch)


@pytest.mark.parametrize(
    ("installed", "but", "versions"),
    [
        ("16.2.9", "", ["16.2.9", "16.2.15", "18.2.7"]),
        ("16.2.9", "ceph-mon", ["16.2.9", "16.2.15"]),
        (None, "", ["16.2.15", "18.2.7"]),
    ],
)
@pytest.mark.thorough
def test_a_version_is_offered_when_each_package_of_the_host_can_have_it(
    host: Host, apt: Apt, installed: str | None, but: str, versions: list[str]
) -> None:
    apt.has(installed, "16.2.15", "18.2.7", but=but)
    assert sources.versions(host) == {"versions": versions}


def test_a_source_that_cannot_be_read_is_no_empty_one(host: Host, apt: Apt) -> None:
    apt.has("16.2.15", "18.2.7")
    shutil.rmtree(apt.root / "source")
    with pytest.raises(AgentError, match="update` failed"):
        sources.versions(host)


def test_dnf_is_asked_where_there_is_no_apt(
    host: Host, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Scripts stand for the programs of a Red Hat."""
    offers = "echo ceph-mon 18.2.8; echo; echo ceph-mon 18.2.10"
    for name, text in (("rpm", "echo ceph-mon 18.2.7 installed"), ("dnf", offers)):
        (tmp_path / name).write_text(f"#!/bin/sh\n{text}\n")
        (tmp_path / name).chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path))
    assert sources.versions(host) == {"versions": ["18.2.7", "18.2.8", "18.2.10"]}


@pytest.mark.parametrize(
    ("installed", "offered", "taken"),
    [
        (None, ["16.2.11", "16.2.15"], "16.2.11"),
        (None, ["16.2.15", "16.2.16", "18.2.7"], "16.2.15"),
        ("16.2.15", ["16.2.11", "16.2.15"], "16.2.15"),
    ],
)
@pytest.mark.thorough
def test_a_new_daemon_gets_the_monitors_version_or_the_next_of_their_release(
    host: Host, apt: Apt, installed: str | None, offered: list[str], taken: str
) -> None:
    apt.has(installed, *offered)
    sources.install(host, ["mds"], "16.2.11", or_newer=True)
    assert apt.pins.read_text() == f"Pin: version {taken}*\n"


@pytest.mark.parametrize(
    ("installed", "offered"), [("16.2.11", "16.2.15"), (None, "18.2.7"), ("18.2.7", "18.2.7")]
)
@pytest.mark.thorough
def test_another_release_or_other_packages_for_running_daemons_need_an_upgrade(
    host: Host, apt: Apt, installed: str | None, offered: str
) -> None:
    apt.has(installed, offered)
    with pytest.raises(AgentError) as caught:
        sources.install(host, ["mds"], "16.2.11", or_newer=True)
    assert caught.value.problem["code"] == "upgrade_needed"
    assert f"calamari-ctl upgrade start {offered}" in caught.value.problem["fix"]
    assert apt.pins.read_text() == ""


def test_an_upgrade_takes_only_the_version_that_it_asks_for(host: Host, apt: Apt) -> None:
    apt.has(None, "16.2.15")
    with pytest.raises(AgentError) as caught:
        sources.install(host, ["mds"], "16.2.11")
    assert caught.value.problem["code"] == "package_missing"


def test_sources_with_nothing_but_ceph_do_for_a_host_that_has_the_rest(
    host: Host, apt: Apt
) -> None:
    apt.has(None, "18.2.7")
    rest = [name for name in packages.names_of(["osd"]) if not hosts.is_of_ceph(name)]
    (apt.root / "var/lib/dpkg/status").write_text("\n".join(_entry(it, "2", STATUS) for it in rest))
    sources.install(host, ["osd"], "18.2.7")
    assert apt.pins.read_text() == "Pin: version 18.2.7*\n"
