"""The demonstration, by the commands one types: it starts, survives what happens to it, and ends."""

from __future__ import annotations

import json
import os
import re
import signal
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest

from calamari_demo import mon_commands, ports, processes, reaper
from calamari_demo.api_client import ApiClient
from tests.fixtures.ceph import CARBON_OFFSET, SALT_OFFSET, WEB_OFFSET
from tests.fixtures.sandbox import BAND

pytestmark = [pytest.mark.slow, pytest.mark.rotating, pytest.mark.timeout(900)]


@dataclass(frozen=True)
class Demo:
    """A demonstration in a directory of its own, driven by its command line."""

    directory: Path
    port: int

    def words(self, command: str, *more: str) -> list[str]:
        options = ["--dir", str(self.directory), "--port", str(self.port + WEB_OFFSET)]
        options += ["--ceph-port", str(self.port), "--salt-port", str(self.port + SALT_OFFSET)]
        options += ["--carbon-port", str(self.port + CARBON_OFFSET)]
        return [sys.executable, "-m", "calamari_demo", command, *options, *more]

    def __call__(self, command: str, *more: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run(
            self.words(command, *more), capture_output=True, text=True, timeout=600, check=False
        )

    def processes(self) -> list[processes.Process]:
        return list(processes.find(self.directory))

    def described(self) -> dict[str, Any]:
        content: dict[str, Any] = json.loads((self.directory / "demo.json").read_text())
        return content

    def client(self) -> ApiClient:
        known = self.described()
        client = ApiClient(known["url"])
        client.login(known["username"], known["password"])
        return client

    def rows(self, resource: str) -> list[dict[str, Any]]:
        reply = self.client().get(f"cluster/{self.described()['fsids'][0]}/{resource}")
        assert reply.status_code == 200, reply.text
        return list(reply.json())

    def log(self) -> str:
        return (self.directory / "log/demo.log").read_text()


@pytest.fixture(scope="module")
def demo() -> Iterator[Demo]:
    directory = Path(tempfile.mkdtemp(prefix="cald-", dir="/tmp"))
    guard = reaper.guard(directory)
    band = ports.claim_band(BAND)
    demonstration = Demo(directory, band.start)
    yield demonstration
    demonstration("stop")
    guard.communicate(timeout=60)
    band.release()


@pytest.fixture
def running(demo: Demo) -> Demo:
    done = demo("start")
    assert done.returncode == 0, done.stdout + done.stderr
    return demo


@pytest.mark.smoke
def test_start_prints_the_address_and_a_login_that_works(running: Demo) -> None:
    announced = re.search(r"Calamari is ready: (http\S+)/  (\S+) / (\S+)", running.log())
    assert announced
    client = ApiClient(announced[1])
    client.login(announced[2], announced[3])
    clusters = client.get("cluster").json()
    assert [row["id"] for row in clusters] == running.described()["fsids"]


def test_ceph_orch_answers_at_once(running: Demo) -> None:
    words = ["ceph", "-c", running.described()["ceph_conf"][0], "orch"]
    assert "Reports only" in processes.run([*words, "host", "ls"]).stdout
    assert "3/3" in processes.run([*words, "ls"]).stdout
    assert (
        "is not managed" in processes.run([*words, "daemon", "stop", "osd.0"], check=False).stderr
    )


def test_a_new_cluster_has_example_images(running: Demo) -> None:
    rows = running.rows("rbd_image")
    owners = {row["owner"]["kind"] for row in rows if row["owner"]}
    assert owners == {"proxmox", "kubernetes", "cinder"}
    assert not any(row["error"] for row in rows)
    assert [row["name"] for row in running.rows("rbd_image?unused_days=90")] == ["old-fileserver"]
    assert [(row["name"], row["clones"]) for row in running.rows("rbd_trash")] == [("debian-12", 1)]


def test_the_agents_key_may_read_the_example_users(running: Demo) -> None:
    conf = running.directory / "ceph/hosts/node1/etc/ceph/ceph.conf"
    with mon_commands.connect(conf, "client.calamari") as command:
        names = {user["entity"] for user in command("auth export")}
    assert {"client.proxmox", "client.kubernetes", "client.backup"} <= names


def test_deleted_examples_do_not_come_back_after_a_restart(running: Demo) -> None:
    conf = running.described()["ceph_conf"][0]
    processes.run(["rbd", "-c", conf, "rm", "vm-103-disk-0"])
    processes.run(["ceph", "-c", conf, "auth", "rm", "client.monitoring"])
    running("stop")
    done = running("start")
    assert done.returncode == 0, done.stdout + done.stderr
    names = {row["name"] for row in running.rows("rbd_image")}
    assert "vm-102-disk-0" in names
    assert "vm-103-disk-0" not in names
    assert processes.run(
        ["ceph", "-c", conf, "auth", "get", "client.monitoring"], check=False
    ).returncode


def test_the_description_is_private_and_names_every_process(running: Demo) -> None:
    path = running.directory / "demo.json"
    assert path.stat().st_mode & 0o777 == 0o600
    pids = running.described()["pids"]
    ours = {"demo", "salt-gateway", "carbon-cache", "cthulhu", "web", "diamond.node1"}
    assert {*ours, "salt-master", "mon.a", "osd.2"} <= set(pids)
    assert all(processes.is_alive(pid) for pid in pids.values())
    assert running.described().keys() == {
        "url",
        "username",
        "password",
        "fsids",
        "ceph_conf",
        "salt_config",
        "calamari_config",
        "pids",
    }


def test_a_second_start_says_that_it_runs_and_starts_nothing(running: Demo) -> None:
    before = running.described()["pids"]
    again = running("start")
    assert again.returncode == 0
    assert "already running" in again.stdout
    assert running.described()["pids"] == before


def test_a_second_run_in_the_same_directory_is_refused(running: Demo) -> None:
    refused = running("run")
    assert refused.returncode == 1
    assert "already running (pid" in refused.stderr
    assert running("status").returncode == 0


def test_a_killed_cthulhu_is_started_again_and_that_is_said(running: Demo) -> None:
    killed = running.described()["pids"]["cthulhu"]
    os.kill(killed, signal.SIGKILL)
    assert processes.wait_until(
        lambda: running.described()["pids"]["cthulhu"] not in (killed, None), 20
    )
    assert "cthulhu has exited; restarting" in running.log()
    fsid = running.described()["fsids"][0]
    client = running.client()
    assert processes.wait_until(
        lambda: client.get(f"cluster/{fsid}/osd").status_code == 200, 60, 0.5
    )


def test_a_stopped_osd_stays_down_until_it_is_started(running: Demo) -> None:
    assert running("daemon", "kill", "osd.1").returncode == 0
    assert processes.wait_until(lambda: "osd.1 has exited" in running.log(), 10)
    assert re.search(r"osd\.1 +not running", running("status").stdout)
    assert running("daemon", "start", "osd.1").returncode == 0
    assert re.search(r"osd\.1 +pid \d+", running("status").stdout)


def test_an_unknown_daemon_is_an_error_that_names_the_known_ones(running: Demo) -> None:
    refused = running("daemon", "stop", "osd.77")
    assert refused.returncode == 1
    assert "There is no daemon osd.77; there are mon.a" in refused.stderr


@pytest.mark.smoke
def test_stop_leaves_no_process_and_no_description(running: Demo) -> None:
    assert running("stop").returncode == 0
    assert running.processes() == []
    assert not (running.directory / "demo.json").exists()
    assert ports.is_free(running.port + WEB_OFFSET)
    assert running("status").returncode == 3


def test_stopping_what_does_not_run_is_no_error(demo: Demo) -> None:
    demo("stop")
    assert demo("stop").returncode == 0


def test_stop_also_ends_what_a_killed_supervisor_left(running: Demo) -> None:
    os.kill(running.described()["pids"]["demo"], signal.SIGKILL)
    time.sleep(0.5)
    assert len(running.processes()) > 10, "nobody has ended the daemons yet"
    assert running("stop").returncode == 0
    assert running.processes() == []


def test_a_start_after_a_crash_of_everything_has_the_same_cluster(running: Demo) -> None:
    fsid = running.described()["fsids"]
    os.kill(running.described()["pids"]["demo"], signal.SIGKILL)
    processes.sweep(running.directory)
    done = running("start")
    assert done.returncode == 0, done.stdout + done.stderr
    assert running.described()["fsids"] == fsid, "it is the same cluster"


def test_ready_after_a_restart_means_that_a_change_is_accepted(running: Demo) -> None:
    assert running("stop").returncode == 0
    done = running("start")
    assert done.returncode == 0, done.stdout + done.stderr
    (fsid,) = running.described()["fsids"]
    reply = running.client().post(f"cluster/{fsid}/pool", {"name": "at-once", "pg_num": 8})
    assert reply.status_code == 202, reply.text


def test_it_starts_with_a_changed_password_and_does_not_print_the_old_one(running: Demo) -> None:
    known, new = running.described(), "another long password"

    def change_to(password: str) -> None:
        words = [sys.executable, "-m", "calamari_ctl.main", "change_password", "admin"]
        given = {"CALAMARI_CONFIG": known["calamari_config"], "CALAMARI_PASSWORD": password}
        processes.run(words, environment=given)

    change_to(new)
    try:
        assert known["password"] not in running("status").stdout
        running("stop")
        done = running("start")
        assert done.returncode == 0, done.stdout + done.stderr
        assert "admin / (the password that you have set)" in done.stdout
        assert running.described()["password"] is None
        ApiClient(known["url"]).login("admin", new)
    finally:
        change_to(known["password"])
        running("stop")


def test_a_start_over_a_crashs_leftovers_ends_them_first(running: Demo) -> None:
    old = running.described()["pids"]
    os.kill(old["demo"], signal.SIGKILL)
    done = running("start")
    assert done.returncode == 0, done.stdout + done.stderr
    assert "left behind" in done.stdout
    assert not set(old.values()) & set(running.described()["pids"].values())


def test_ctrl_c_ends_everything_cleanly(demo: Demo) -> None:
    demo("stop")
    runner = subprocess.Popen(demo.words("run"), stdout=subprocess.PIPE, text=True)
    assert runner.stdout
    for line in runner.stdout:
        if "Calamari is ready" in line:
            break
    runner.send_signal(signal.SIGINT)
    rest = runner.stdout.read()
    assert runner.wait(60) == 0
    assert rest.rstrip().endswith("Stopped")
    assert demo.processes() == []


def test_ctrl_c_in_the_middle_of_the_start_leaves_nothing(demo: Demo) -> None:
    demo("stop")
    runner = subprocess.Popen(demo.words("run"), stdout=subprocess.PIPE, text=True)
    assert runner.stdout
    for line in runner.stdout:
        if "preparing the database" in line:
            break
    runner.send_signal(signal.SIGINT)
    runner.communicate(timeout=60)
    assert runner.returncode == 0
    assert demo.processes() == []


@pytest.mark.parametrize(
    ("offset", "option"),
    [
        (WEB_OFFSET, "--port"),
        (SALT_OFFSET + 1, "--salt-port"),
        (CARBON_OFFSET + 2, "--carbon-port"),
    ],
)
def test_a_taken_port_is_named_before_anything_starts(demo: Demo, offset: int, option: str) -> None:
    demo("stop")
    port = demo.port + offset
    with socket.create_server(("127.0.0.1", port)):
        refused = demo("start")
    assert refused.returncode == 1
    assert f"Port {port} on 127.0.0.1 is in use by another program" in refused.stdout
    assert f"choose another with {option}" in refused.stdout
    assert "Ceph: starting" not in refused.stdout
    assert demo.processes() == []


def test_a_directory_too_long_for_sockets_is_refused_in_words(tmp_path: Path) -> None:
    demo = Demo(tmp_path / ("x" * 60), 1)
    refused = demo("run")
    assert refused.returncode == 1
    assert "at most 50 characters" in refused.stderr
