"""Which packages are installed, and how: apt's programs write down what they are told."""

from __future__ import annotations

import os
from pathlib import Path

import pytest

from calamari_agent.managing import packages
from calamari_agent.managing.host import Host
from calamari_agent.problems import AgentError

APT_GET = """\
echo "$@" >>{calls}
for word; do case "$word" in Dir::Etc::preferences=*) cat "${{word#*=}}" >>{calls};; esac; done
cat {policy} >>{calls} 2>/dev/null; exit 0
"""
MADISON = """\
echo " ceph-mon | 18.2.7+ds-1 | somewhere"; echo " ceph-mon | 16.2.15+ds-0 | somewhere"
"""


@pytest.fixture
def calls(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """What apt-get was told. The host has ceph-mon 16.2.15, and its sources 18.2.7 as well."""
    calls, policy = tmp_path / "calls", tmp_path / "policy-rc.d"
    monkeypatch.setattr(packages, "POLICY", policy)
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")
    programs = {
        "apt-get": APT_GET.format(calls=calls, policy=policy),
        "apt-cache": MADISON,
        "dpkg-query": 'echo "ceph-mon 16.2.15+ds-0+deb12u2 installed"',
    }
    for name, text in programs.items():
        (tmp_path / name).write_text(f"#!/bin/sh\n{text}\n")
        (tmp_path / name).chmod(0o755)
    calls.touch()
    return calls


def test_the_version_that_is_there_needs_no_sources(host: Host, calls: Path) -> None:
    there = {"packages": {"ceph-mon": "16.2.15"}}
    assert packages.install(host, ["mon"], "16.2.15") == there
    assert calls.read_text() == ""


@pytest.mark.skipif(os.geteuid() != 0, reason="files belong to root")
def test_a_newer_version_is_installed_and_no_service_starts(host: Host, calls: Path) -> None:
    packages.install(host, ["mon"], "18.2.7")
    told = calls.read_text()
    assert "install --no-install-recommends ceph-mon\n" in told
    assert "Package: src:ceph\nPin: version 18.2.7*\nPin-Priority: 995\n" in told
    assert f"[ -d /proc/{os.getpid()} ] && exit 101" in told
    assert not packages.POLICY.exists()


@pytest.mark.parametrize(
    ("version", "code"), [("15.2.17", "version_older"), ("17.2.0", "package_missing")]
)
def test_what_cannot_be_had_is_refused(host: Host, calls: Path, version: str, code: str) -> None:
    with pytest.raises(AgentError) as caught:
        packages.install(host, ["mon"], version)
    assert caught.value.problem["code"] == code
    assert "install" not in calls.read_text()


@pytest.mark.parametrize(
    ("text", "version"),
    [("16.2.15+ds-0+deb12u2", "16.2.15"), ("2:18.2.7-1", "18.2.7"), ("252.39-1~deb12u2", "252.39")],
)
def test_a_package_has_the_version_of_what_is_in_it(text: str, version: str) -> None:
    assert packages.upstream(text) == version


def test_dnf_is_told_the_version_in_the_name(
    host: Host, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Scripts stand for the programs of a Red Hat."""
    offers = "echo ceph-mon 18.2.7; echo ceph-mon 18.2.8"
    for name, text in (("rpm", ""), ("dnf", f'echo "$@" >{tmp_path}/told; {offers}')):
        (tmp_path / name).write_text(f"#!/bin/sh\n{text}\n")
        (tmp_path / name).chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path))
    packages.install(host, ["mon"], "18.2.7")
    assert (tmp_path / "told").read_text() == "-y install ceph-mon-18.2.7\n"
