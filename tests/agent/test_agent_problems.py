"""Whatever is wrong on a host reaches the server in words: the original stayed silent."""

from __future__ import annotations

import re
import sys
import time
from pathlib import Path
from types import ModuleType
from typing import Any

import pytest

from calamari_demo import ports
from calamari_demo.ceph_cluster import CephCluster
from tests.fixtures.agent import LoadAgent
from tests.fixtures.pasting import paste

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]


def told(agent: ModuleType) -> dict[str, dict[str, str]]:
    """Problems of a heartbeat by code; the host itself is always reported."""
    agent.heartbeat()
    tag, server = agent.sent[0]
    assert tag == "ceph/server"
    assert server["fqdn"]
    assert all(item["message"] and item["fix"] for item in server["problems"])
    return {item["code"]: item for item in server["problems"]}


def failed(agent: ModuleType) -> list[dict[str, Any]]:
    return [check for check in agent.diagnose() if not check["ok"]]


def test_a_healthy_host_passes_every_check(load_agent: LoadAgent) -> None:
    checks = load_agent().diagnose()
    assert [check["check"] for check in checks if not check["ok"]] == []
    names = {check["check"] for check in checks}
    assert names >= {"ceph.conf", "keyring", "monitors", "capabilities", "admin sockets"}


def test_a_missing_keyring(load_agent: LoadAgent, tmp_path: Path) -> None:
    agent = load_agent(keyring=str(tmp_path / "nothing"))
    found = told(agent)["no_keyring"]
    assert str(tmp_path / "nothing") in found["message"]
    assert "ceph auth get-or-create client.calamari" in found["fix"]
    assert [tag for tag, _data in agent.sent] == ["ceph/server"]
    assert failed(agent)[0]["check"] == "keyring"


def test_a_wrong_key(load_agent: LoadAgent, tmp_path: Path) -> None:
    keyring = tmp_path / "keyring"
    keyring.write_text("[client.calamari]\nkey = AQAAAAAAAAAAABAAAAAAAAAAAAAAAAAAAAAAAA==\n")
    agent = load_agent(keyring=str(keyring))
    found = told(agent)["authentication_failed"]
    assert "client.calamari" in found["message"]
    assert str(keyring) in found["fix"]
    assert [check["check"] for check in failed(agent)] == ["authentication"]


def test_a_missing_ceph_conf(load_agent: LoadAgent, tmp_path: Path) -> None:
    agent = load_agent(ceph_conf=[str(tmp_path / "*.conf")])
    assert str(tmp_path) in told(agent)["no_ceph_conf"]["message"]
    assert failed(agent)[0]["check"] == "ceph.conf"


def test_a_ceph_conf_of_another_cluster(
    ceph: CephCluster, load_agent: LoadAgent, tmp_path: Path
) -> None:
    text = ceph.hosts[0].conf.read_text()
    (tmp_path / "ceph.conf").write_text(text.replace(ceph.fsid, ceph.fsid[::-1]))
    assert (
        ceph.fsid
        in told(load_agent(ceph_conf=[str(tmp_path / "ceph.conf")]))["fsid_mismatch"]["message"]
    )


def test_monitors_that_nobody_can_reach(
    ceph: CephCluster, load_agent: LoadAgent, tmp_path: Path
) -> None:
    band = ports.claim_band(2)
    nobody = f"mon_host = [v2:127.0.0.1:{band.start},v1:127.0.0.1:{band.start + 1}]"
    text = re.sub(r"mon.host = .*", nobody, ceph.hosts[0].conf.read_text())
    (tmp_path / "ceph.conf").write_text(text)
    agent = load_agent(ceph_conf=[str(tmp_path / "ceph.conf")], command_timeout=2)
    began = time.monotonic()
    found = told(agent)["monitors_unreachable"]
    assert time.monotonic() - began < 10
    assert str(band.start) in found["message"]
    assert [check["check"] for check in failed(agent)] == ["monitors"]
    answer = agent.rados_commands(ceph.fsid, "ceph", [["osd out", {"ids": ["0"]}]])
    assert answer["error"] is True
    assert "No monitor of ceph answered" in answer["error_status"]
    band.release()


def test_capabilities_that_are_too_small(
    ceph: CephCluster, load_agent: LoadAgent, tmp_path: Path
) -> None:
    made = ceph.ceph("auth", "get-or-create", "client.narrow", "mon", "allow command status")
    keyring = tmp_path / "keyring"
    keyring.write_text(made)
    try:
        agent = load_agent(client_name="client.narrow", keyring=str(keyring))
        found = told(agent)["command_failed"]
        assert "ceph auth get client.narrow | sed" in found["fix"]
        assert [check["check"] for check in failed(agent)] == ["capabilities"]
    finally:
        ceph.ceph("auth", "rm", "client.narrow")


def test_a_run_directory_without_sockets(load_agent: LoadAgent, tmp_path: Path) -> None:
    agent = load_agent(run_dir=str(tmp_path / "run"))
    assert str(tmp_path / "run") in told(agent)["no_daemons"]["message"]
    assert [check["check"] for check in failed(agent)] == ["admin sockets"]


def test_an_agent_that_breaks_still_reports_its_host(
    load_agent: LoadAgent, monkeypatch: pytest.MonkeyPatch
) -> None:

    agent = load_agent()

    def broken(*_given: Any, **_named: Any) -> None:
        raise RuntimeError("unforeseen")

    monkeypatch.setattr(sys.modules["calamari_agent.heartbeat"], "gather", broken)
    assert "unforeseen" in told(agent)["agent_failed"]["message"]
    assert agent.sent[0][1]["services"] is None  # not looked at is not the same as none


def test_a_keyring_that_cannot_be_read(load_agent: LoadAgent, tmp_path: Path) -> None:
    keyring = tmp_path / "keyring"
    keyring.mkdir()  # root may read every file, but nobody a directory
    found = told(load_agent(keyring=str(keyring)))["keyring_unreadable"]
    assert "Is a directory" in found["message"]


def test_running_as_the_admin_is_shown_and_the_cluster_is_still_reported(
    ceph: CephCluster, load_agent: LoadAgent, tmp_path: Path
) -> None:
    (tmp_path / "keyring").write_text(ceph.ceph("auth", "get", "client.admin"))
    agent = load_agent(keyring=str(tmp_path / "keyring"))
    assert list(told(agent)) == ["runs_as_admin"]
    assert f"ceph/cluster/{ceph.fsid}" in [tag for tag, _data in agent.sent]
    assert [check["check"] for check in failed(agent)] == ["keyring"]
    assert not told(load_agent(keyring=str(tmp_path / "keyring"), client_name="client.admin"))


def test_a_host_of_osds_needs_no_keyring(
    ceph: CephCluster, load_agent: LoadAgent, tmp_path: Path
) -> None:
    (run := tmp_path / "run").mkdir()
    socket = next(ceph.hosts[0].run_dir.glob("*osd*.asok"))
    (run / socket.name).symlink_to(socket)
    agent = load_agent(run_dir=str(run), keyring=str(tmp_path / "nothing"))
    assert (told(agent), failed(agent)) == ({}, [])


def test_a_host_without_any_client_does_not_claim_to_have_reached_the_monitors(
    load_agent: LoadAgent, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    agent = load_agent(run_dir=str(tmp_path / "run"))
    monkeypatch.setattr(sys.modules["calamari_agent.mon_client"], "HAS_RADOS", False)
    monkeypatch.setenv("PATH", str(tmp_path))
    checks = {check["check"]: check for check in agent.diagnose()}
    assert not checks.keys() & {"authentication", "capabilities"}
    assert not checks["monitors"]["ok"]
    assert "monitor's host" in checks["monitors"]["fix"]


def test_the_ceph_program_tells_a_wrong_key_which_the_fix_replaces(
    ceph: CephCluster, load_agent: LoadAgent, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    keyring = tmp_path / "keyring"
    keyring.write_text("[client.calamari]\nkey = AQAAAAAAAAAAABAAAAAAAAAAAAAAAAAAAAAAAA==\n")
    agent = load_agent(run_dir=str(tmp_path / "run"), keyring=str(keyring))
    monkeypatch.setattr(sys.modules["calamari_agent.mon_client"], "HAS_RADOS", False)
    (refused,) = (check for check in failed(agent) if check["check"] == "authentication")
    paste(ceph, refused["fix"])
    assert [check["check"] for check in failed(agent)] == ["rados binding", "admin sockets"]
