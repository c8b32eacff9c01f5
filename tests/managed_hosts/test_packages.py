"""Which packages are installed, and how: apt's programs write down what they are told."""

from __future__ import annotations

import os
from pathlib import Path

import pytest

from calamari_agent.managing import packages
from calamari_agent.managing.host import Host
from calamari_agent.protocol.problems import AgentError

pytestmark = pytest.mark.thorough

APT_GET = """\
echo "$@" >>{calls}
for word; do case "$word" in Dir::Etc::preferences=*) cat "${{word#*=}}" >>{calls};; esac; done
echo "needrestart=$NEEDRESTART_SUSPEND" >>{calls}
cat {policy} {preset} >>{calls} 2>/dev/null; exit 0
"""
MADISON = """\
echo " ceph-mon | 18.2.7+ds-1 | somewhere"; echo " ceph-mon | 16.2.15+ds-0 | somewhere"
echo " ceph-base | 18.2.7+ds-1 | somewhere"; echo " logrotate | 3.21.0-1 | somewhere"
"""


@pytest.fixture(autouse=True)
def preset(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(packages, "PRESET", tmp_path / "preset")


@pytest.fixture
def calls(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """What apt-get was told. The host has ceph-mon 16.2.15, and its sources 18.2.7 as well."""
    calls, policy = tmp_path / "calls", tmp_path / "policy-rc.d"
    monkeypatch.setattr(packages, "POLICY", policy)
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")
    programs = {
        "apt-get": APT_GET.format(calls=calls, policy=policy, preset=packages.PRESET),
        "apt-cache": MADISON,
        "dpkg-query": 'printf "%s 16.2.15+ds-0+deb12u2 installed\\n" ceph-mon ceph-base',
    }
    for name, text in programs.items():
        (tmp_path / name).write_text(f"#!/bin/sh\n{text}\n")
        (tmp_path / name).chmod(0o755)
    calls.touch()
    return calls


def test_the_version_that_is_there_needs_no_sources(host: Host, calls: Path) -> None:
    there = {"packages": {"ceph-mon": "16.2.15", "ceph-base": "16.2.15"}}
    assert packages.install(host, ["mon"], "16.2.15") == there
    assert calls.read_text() == ""


@pytest.mark.skipif(os.geteuid() != 0, reason="files belong to root")
def test_a_newer_version_is_installed_and_no_service_starts(host: Host, calls: Path) -> None:
    packages.install(host, ["mon"], "18.2.7")
    told = calls.read_text()
    assert "install --no-install-recommends ceph-mon ceph-base logrotate\n" in told
    assert "Package: src:ceph\nPin: version 18.2.7*\nPin-Priority: 995\n" in told
    assert f"[ -d /proc/{os.getpid()} ] && exit 101" in told
    assert "needrestart=1\n" in told
    assert "needrestart=\n" not in told
    assert "disable *\n" in told
    assert not packages.POLICY.exists()
    assert not packages.PRESET.exists()


def test_apt_is_asked_again_while_its_lists_are_locked(
    host: Host, calls: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    locked = "echo E: Could not get lock /var/lib/apt/lists/lock >&2; exit 100"
    script = f'echo "$@" >>{calls}; [ $(wc -l <{calls}) -gt 2 ] || {{ {locked}; }}'
    calls.with_name("apt-get").write_text(f"#!/bin/sh\n{script}\n")
    monkeypatch.setattr(packages.time, "sleep", lambda _: None)
    packages.install(host, ["mon"])
    assert [line.split()[6] for line in calls.read_text().splitlines()][:3] == ["update"] * 3
    assert " install " in calls.read_text()


def test_ceph_volume_is_missing_only_where_ceph_osd_does_not_have_it(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("PATH", str(tmp_path))
    assert "ceph-volume" not in packages.with_debian_names({"ceph-osd": "18.2.7"})
    (tmp_path / "ceph-volume").touch(0o755)
    assert packages.with_debian_names({"ceph-osd": "16.2.15"})["ceph-volume"] == "16.2.15"


@pytest.mark.parametrize(
    ("version", "code"), [("15.2.17", "version_older"), ("17.2.0", "package_missing")]
)
def test_what_cannot_be_had_is_refused(host: Host, calls: Path, version: str, code: str) -> None:
    with pytest.raises(AgentError) as caught:
        packages.install(host, ["mon"], version)
    assert caught.value.problem["code"] == code
    assert " install " not in calls.read_text()


@pytest.mark.parametrize(
    ("text", "version"),
    [("16.2.15+ds-0+deb12u2", "16.2.15"), ("2:18.2.7-1", "18.2.7"), ("252.39-1~deb12u2", "252.39")],
)
def test_a_package_has_the_version_of_what_is_in_it(text: str, version: str) -> None:
    assert packages.upstream(text) == version


def test_dnf_is_reported_the_version_in_the_name(
    host: Host, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Scripts stand for the programs of a Red Hat."""
    offers = "echo ceph-mon 18.2.7; echo ceph-mon 18.2.8; echo ceph-base 18.2.7"
    for name, text in (("rpm", ""), ("dnf", f'echo "$@" >{tmp_path}/told; {offers}')):
        (tmp_path / name).write_text(f"#!/bin/sh\n{text}\n")
        (tmp_path / name).chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path))
    packages.install(host, ["mon"], "18.2.7")
    assert (tmp_path / "told").read_text() == "-y install ceph-mon-18.2.7 ceph-base-18.2.7\n"
