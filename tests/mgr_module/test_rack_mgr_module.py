"""Calamari's module in ceph-mgr: its own commands, what it tells Ceph, and how it fails."""

from __future__ import annotations

import json
import signal
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest
import urllib3

from calamari_demo import processes
from tests.fixtures.deployed import Deployed

pytestmark = [pytest.mark.slow, pytest.mark.rotating("installed", "ceph20")]

TIMED = """
import json, sys, time, rados
with rados.Rados(conffile="/etc/ceph/ceph.conf") as cluster:
    cluster.mgr_command('{"prefix": "pg stat"}', b"")
    began = time.monotonic()
    code, out, said = cluster.mgr_command(sys.argv[1], b"")
    print(json.dumps([time.monotonic() - began, out.decode() + said]))
"""
FETCH = "import sys, urllib.request as r; print(r.urlopen(sys.argv[1], timeout=5).read().decode())"


def timed(orch: Deployed, prefix: str, **arguments: object) -> tuple[float, str]:
    """Seconds that the manager takes for a command, without the start of `ceph`; and its words."""
    command = json.dumps({"prefix": prefix, **arguments})
    seconds, words = json.loads(orch.hosts["n1"].run("python3", "-c", TIMED, command).stdout)
    return seconds, words


def checks(orch: Deployed) -> set[str]:
    return {row["id"] for row in orch.get("health_check") if row["active"]}


@contextmanager
def standing_still(directory: Path, name: str) -> Iterator[None]:
    pids = [process.pid for process in processes.find(directory) if process.name == name]
    assert pids
    try:
        for pid in pids:
            processes.send(pid, signal.SIGSTOP)
        yield
    finally:
        for pid in pids:
            processes.send(pid, signal.SIGCONT)


def test_it_tells_how_calamari_is(orch: Deployed) -> None:
    told = orch.ceph("calamari", "status")
    assert (told["hosts"], told["paused"], told["url"]) == (4, False, orch.managed.url)


def test_a_pause_is_a_health_check(orch: Deployed) -> None:
    orch.says("orch pause")
    try:
        orch.until(lambda: "CALAMARI_PAUSED" in checks(orch))
    finally:
        orch.admin.patch(f"orchestrator/{orch.fsid}", {"paused": False})
    orch.until(lambda: "CALAMARI_PAUSED" not in checks(orch))


def test_an_address_lets_one_browser_in_that_may_only_read(orch: Deployed) -> None:
    url = orch.says("calamari login osds/1").strip()
    first = urllib3.request("GET", url, redirect=False)
    assert first.headers["Location"] == f"/cluster/{orch.fsid}/osds/1"
    cookies = "; ".join(each.split(";")[0] for each in first.headers.getlist("Set-Cookie"))
    me = urllib3.request("GET", f"{orch.managed.url}/api/v2/user/me", headers={"Cookie": cookies})
    assert (me.json()["username"], me.json()["role"]) == ("ceph-mgr", "readonly")
    assert urllib3.request("GET", url, redirect=False).status == 403
    assert url.rpartition("=")[2] not in orch.admin.get("audit").text


def test_its_token_is_in_the_key_value_store_and_nowhere_else(orch: Deployed) -> None:
    token = json.loads(orch.says("config-key get mgr/calamari/link"))["token"]
    assert token not in orch.says("config dump")
    places = [orch.managed.server.directory, orch.managed.rack.salt.directory]
    places += [host.home / "upper/var/log" for host in orch.hosts.values()]
    found = processes.run(["grep", "-rlsF", token, *map(str, places)], check=False)
    assert found.stdout == ""


@pytest.mark.parametrize(
    ("wrong", "words"),
    [
        ("fingerprint", "does not have Calamari's certificate"),
        ("token", "does not know this token"),
    ],
)
def test_both_ends_must_be_who_they_say(orch: Deployed, wrong: str, words: str) -> None:
    link = json.loads(orch.says("config-key get mgr/calamari/link"))
    assert words in orch.refuses("calamari connect -i -", json.dumps({**link, wrong: "0" * 64}))
    assert "Available: Yes" in orch.says("orch status")


def test_the_status_can_be_watched(orch: Deployed) -> None:
    words = ("timeout", "-s", "INT", "5", "ceph", "calamari", "status", "watch", "--period", "1")
    assert orch.hosts["n1"].run(*words, check=False).stdout.count("Hosts:") > 1


def test_the_self_test_passes(orch: Deployed) -> None:
    orch.enable("selftest")
    assert (
        "Self-test OK"
        in orch.hosts["n1"].run("ceph", "mgr", "self-test", "module", "calamari").stderr
    )


def test_without_calamari_commands_say_so_within_two_seconds(orch: Deployed) -> None:
    orch.says("config set mgr mgr/calamari/warn_after 1")
    with standing_still(orch.managed.server.directory, "cthulhu"):
        for prefix in ("orch status", "orch ps", "orch host ls", "calamari hosts"):
            seconds, words = timed(orch, prefix)
            assert seconds < 2
            assert "calamari-ctl status" in words
        orch.managed.wait_for(lambda: "CALAMARI_UNREACHABLE" in orch.says("health detail"))
    orch.says("config rm mgr mgr/calamari/warn_after")
    orch.wait_until_settled()


def test_without_salt_commands_say_so_and_changes_still_arrive(orch: Deployed) -> None:
    with standing_still(orch.managed.rack.salt.directory, "salt-master"):
        seconds, words = timed(orch, "orch host ok-to-stop", hostname="n4")
        assert (seconds < 2, "salt-master" in words) == (True, True)
        seconds, words = timed(orch, "orch device ls", refresh=True)
        assert (seconds < 2, "/dev/loop" in words) == (True, True)
        orch.says("osd set noscrub")
        orch.until(lambda: orch.get("osd_config")["noscrub"] and "OSDMAP_FLAGS" in checks(orch))
        orch.says("osd unset noscrub")
        orch.until(lambda: "salt-master" in orch.says("orch status"))
        orch.until(lambda: "CALAMARI_HOST_SILENT" in checks(orch))
        assert "No report since" in orch.says("calamari hosts")
    orch.wait_until_settled()


def test_a_standby_leads_to_the_active_manager_and_takes_over(orch: Deployed) -> None:
    managers = orch.ceph("mgr", "dump")
    active, standby = (
        orch.hosts[name] for name in (managers["active_name"], managers["standbys"][0]["name"])
    )
    for host in (active, standby):
        orch.says(f"config set mgr mgr/calamari/{host.name}/server_addr {host.address}")
    orch.says("config set mgr mgr/calamari/server_port 8004")
    fetch = ("python3", "-c", FETCH, f"http://{standby.address}:8004/")
    orch.until(lambda: f"http://{active.address}:8004/" in active.run(*fetch, check=False).stdout)
    active.run("kill", "-9", *active.run("pgrep", "ceph-mgr").stdout.split())
    orch.says(f"mgr fail {active.name}")
    orch.until(lambda: orch.ceph("mgr", "stat")["available"])
    began = time.monotonic()
    assert "n4" in orch.says("orch host ls")
    assert time.monotonic() - began < 3
    orch.wait_until_settled()


def test_it_replaces_another_backend_on_request_and_leaves_all_as_it_was(orch: Deployed) -> None:
    ctl = orch.managed.server.ctl
    ctl("mgr-module", "remove")
    assert "calamari" not in orch.says("config dump")
    assert "mgr/calamari/link" not in orch.says("config-key ls")
    assert all(
        "calamari" not in host.run("ls", "/usr/share/ceph/mgr").stdout
        for host in orch.hosts.values()
    )
    orch.says("config set mgr mgr/orchestrator/orchestrator rook")
    assert "--replace-backend" in ctl("mgr-module", "install", check=False).stderr
    ctl("mgr-module", "install", "--replace-backend")
    assert "Backend: calamari" in orch.says("orch status")
    ctl("mgr-module", "remove")
    assert orch.says("config get mgr mgr/orchestrator/orchestrator").strip() == "rook"
    orch.says("config rm mgr mgr/orchestrator/orchestrator")
    orch.wait_until_settled()
