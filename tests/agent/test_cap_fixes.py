"""A fix for missing caps keeps the others, and is written for the host that it is pasted on."""

from __future__ import annotations

import os
import re
import subprocess
from pathlib import Path
from types import SimpleNamespace

import pytest

from calamari_agent import cap_fixes, ceph_conf, cephx
from calamari_agent.cephfs import mount
from calamari_agent.nfs import pool
from calamari_agent.protocol.caps import PROFILES
from calamari_agent.rbd import caps
from calamari_agent.s3 import own_user

FSID = "11111111-2222-3333-4444-555555555555"
CLUSTER = SimpleNamespace(fsid=FSID, stem="ceph")
DOCS = Path(__file__).resolve().parents[2] / "docs"
KEYRING = '[client.a]\n\tkey = A==\n\tcaps mds = ""\n\tcaps mon = "allow r"\n\tcaps osd = "own"\n'


@pytest.fixture(autouse=True)
def lib(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setattr(cap_fixes, "CEPHADM", tmp_path / "ceph")
    monkeypatch.setattr(cap_fixes, "ROOK", tmp_path / "rook")
    return tmp_path


def create(path: Path, text: str = "") -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)
    path.chmod(0o755)


def test_on_a_host_of_cephadm_the_line_needs_no_ceph_and_keeps_the_other_caps(lib: Path) -> None:
    """A script stands for cephadm; tests/cephadm/test_cephadm.py has the real one."""
    create(lib / f"ceph/{FSID}/mon.a/unit.run")
    create(lib / "keyring", KEYRING)
    shell = f"shell --fsid {FSID} -- ceph auth"
    cases = f'"{shell} get client.a") cat {lib}/keyring;; "{shell} import -i -") cat;;'
    create(lib / "bin/cephadm", f'#!/bin/sh\ncase "$*" in {cases} esac\n')
    line = cap_fixes.grant("client.a", CLUSTER, {"osd": own_user.CAP, "mds": "allow r"})
    path = {"PATH": f"{lib}/bin:{os.defpath}"}
    imported = subprocess.check_output(["sh", "-c", line], env=path, text=True)
    assert ceph_conf.parse(imported)["client.a"] == {
        "key": "A==",
        "caps_mon": "allow r",
        "caps_osd": f"own, {own_user.CAP}",
        "caps_mds": "allow r",
    }
    assert "label _admin" in line


def test_with_rook_it_is_for_the_toolbox(lib: Path) -> None:
    create(lib / "rook/rook-ceph/rook-ceph.config")
    assert cap_fixes.grant("client.a", CLUSTER, cap_fixes.MANAGE).endswith("toolbox of Rook")


def test_a_second_cluster_of_a_host_is_named() -> None:
    line = cap_fixes.grant("client.a", SimpleNamespace(fsid=FSID, stem="backup"), {"mds": "x"})
    assert line.count("ceph --cluster backup auth") == 2


def test_the_profiles_of_the_manual_have_the_caps_that_the_agent_asks_for() -> None:
    storage = {
        "mon": f"allow rw, {cephx.CAP}",
        "mgr": "allow rw",
        "mds": mount.TO_SET_QUOTAS,
        "osd": f"{caps.TO_CHANGE}, {own_user.CAP}, {pool.CAP}",
    }

    def profiles(page: str, before: str) -> list[dict[str, str]]:
        lines = re.findall(before + "(mon '[^`\\n]*)", (DOCS / page).read_text())
        return [dict(re.findall(r"(\w+) '(.*?)'", line)) for line in lines]

    assert profiles("connections.md", r"\| `") == [*PROFILES.values(), storage]
    assert profiles("cephadm.md", "client.calamari ") == [storage]
