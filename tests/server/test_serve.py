"""`calamari serve` through its life. tests/packages installs it as another user on fresh systems."""

from __future__ import annotations

import os
import shutil
import signal
import socket
import sys
from pathlib import Path

import pytest

from calamari_ctl.serve.children import ControlFiles
from calamari_ctl.serve.programs import PROGRAMS
from calamari_demo import processes
from calamari_demo.api_client import ApiClient
from calamari_demo.rack.switch import Switch
from cthulhu.config import Config
from tests.container.running import Browser
from tests.fixtures.served import served

CALAMARI = str(Path(sys.executable).with_name("calamari"))
WITH_FIRST_VARIABLE = (
    sys.executable,
    "-c",
    "import os, sys; os.execve(sys.argv[1], sys.argv[1:], {'PYTHONUNBUFFERED': '', **os.environ})",
)
"""Starts a program whose first variable is one that `calamari serve` changes."""


def refusal(*words):
    done = processes.run([CALAMARI, "serve", *words], check=False)
    assert done.returncode in (1, 2)
    return done.stderr


@pytest.mark.slow
@pytest.mark.smoke
@pytest.mark.rotating("ceph20")
def test_it_starts_replaces_a_process_that_dies_and_leaves_nothing_running(new_path, port):
    place = new_path("serve")
    home = place / "my data"
    words = [*WITH_FIRST_VARIABLE, CALAMARI, "serve", f"--dir={home}", f"--port={port}"]
    with served(place, words) as server:
        ApiClient(server.url).login("admin", server.password)
        assert "Calamari manual" in ApiClient(server.url).get("/manual/").text
        assert "already runs" in refusal(f"--dir={home}")
        run_dir = Config.load(home / "calamari.conf").run_dir
        # Salt knows its running jobs by their titles
        gateway = ControlFiles(run_dir, "salt-gateway").pid()
        assert Path(f"/proc/{gateway}/cmdline").read_text().startswith("salt_gateway")
        cthulhu = ControlFiles(run_dir, "cthulhu").pid()
        assert "librados" not in Path(f"/proc/{cthulhu}/maps").read_text()
        carbon = ControlFiles(run_dir, "carbon-cache")
        os.kill(first := carbon.pid(), signal.SIGKILL)
        assert processes.wait_until(lambda: carbon.pid() not in (None, first), 60)
        assert server.end() == 0
    assert not run_dir.exists()
    assert home.stat().st_mode & 0o077 == 0
    assert processes.run(["grep", "-rlF", server.password, home], check=False).stdout == ""


@pytest.mark.slow
@pytest.mark.rotating("ceph20")
def test_a_connection_outlasts_kills_of_all_processes_and_a_restore(new_path, port, ceph):
    place = new_path("serve")

    def ctl(home, *words):
        settings = {"CALAMARI_CONFIG": str(place / home / "calamari.conf")}
        return processes.run([f"{CALAMARI}-ctl", *words], environment=settings, check=False)

    def wait_until_it_works(home):
        assert processes.wait_until(lambda: ceph.fsid in ctl(home, "ceph", "fsid").stdout, 120, 2)

    words = [CALAMARI, "serve", f"--dir={place}/a"]
    with served(place, [*words, f"--port={port}"]) as server:
        server.connect(ceph)
        run_dir = Config.load(place / "a/calamari.conf").run_dir
        for name in PROGRAMS:
            os.kill(ControlFiles(run_dir, name).pid(), signal.SIGKILL)
        wait_until_it_works("a")
        assert ctl("a", "backup", f"{place}/backup").returncode == 0
        server.end(signal.SIGKILL)
    shutil.rmtree(run_dir)  # as after a reboot
    restored = ctl("a", "restore", f"{place}/backup", "--yes-i-am-sure")
    assert "Now start `calamari serve`" in restored.stdout, restored.stderr
    with served(place, words) as restored_server:
        wait_until_it_works("a")
        restored_server.end(signal.SIGKILL)
    with served(place, words) as again:
        assert (again.url, again.password) == (server.url, "(the password that you have set)")
        wait_until_it_works("a")
    words = [CALAMARI, "serve", f"--dir={place}/b", f"--port={port}"]
    with served(place, words) as new:
        new.end()
    restored = ctl("b", "restore", f"{place}/backup", "--keep-settings", "--yes-i-am-sure")
    assert restored.returncode == 0, restored.stderr
    with served(place, words):
        wait_until_it_works("b")
    assert (
        os.listdir(place / "b/state/salt/pki/minions")
        == (place / "b/state/minion/id").read_text().split()
    )


@pytest.mark.slow
@pytest.mark.rotating("ceph20")
def test_another_address_gets_https(new_path):
    (place := new_path("serve")).mkdir()
    switch = Switch(place)
    switch.start()
    words = [
        CALAMARI,
        "serve",
        f"--dir={place}/a",
        f"--listen={Switch.address}",
        "--port=8443",
        "--name=Ceph.example.com",
        "--name=*.example.org",
    ]
    with served(place, ["nsenter", f"--net={switch.namespace}", *words]) as server:
        assert server.url == f"https://{Switch.address}:8443"
        certificate = (place / "a/state/tls/server.crt").read_text()
        for number, name in enumerate((None, "ceph.example.com", "a.example.org")):
            browser = Browser(switch.namespace, certificate, server.url, name)
            browser.login("admin", server.password)
            assert browser.post("role", {"name": f"by-{number}", "grants": {}}).status_code == 201
        distrusting = processes.run([*switch.entrance, "curl", "-s", server.url], check=False)
        assert distrusting.returncode == 60
        assert "--pinnedpubkey" in browser.get("info").json()["bootstrap_rhel"]
        assert "Traceback" not in (place / "a/log/web.log").read_text()
        sockets = processes.run(["nsenter", f"--net={switch.namespace}", "ss", "-Hltn"]).stdout
        listening = {line.split()[3] for line in sockets.splitlines()}
        assert {each for each in listening if not each.startswith("127.")} == {
            f"{Switch.address}:8443"
        }
    processes.sweep(place)


@pytest.mark.thorough
def test_what_cannot_work_is_refused_with_its_cause(tmp_path, port):
    with socket.create_server(("127.0.0.1", port)):
        assert "Choose another with --port" in refusal(f"--dir={tmp_path}/a", f"--port={port}")
    assert "has other files" in refusal(f"--dir={tmp_path}")
    assert "is no host name" in refusal(f"--dir={tmp_path}/a", f"--port={port}", "--name=https://a")
    assert "Did you mean --port" in refusal("--prot=1")
    assert "none of its addresses" in refusal(f"--dir={tmp_path}/a", "--agents=0.0.0.0")
    shutil.copytree(tmp_path / "a", tmp_path / "copy")
    assert "outside this directory" in refusal(f"--dir={tmp_path}/copy")


@pytest.mark.slow
@pytest.mark.rotating("ceph20")
def test_a_full_disk_is_named_by_backup_and_restore(new_path, port):
    place = new_path("serve")
    with served(place, [CALAMARI, "serve", f"--dir={place}/a", f"--port={port}"]) as server:
        server.end()
    script = """$0 backup good
        mv a/state kept && mkdir a/state && mount -t tmpfs -o size=16m none a/state
        cp -a kept/. a/state && cat /dev/zero >a/state/filler
        $0 restore good --yes-i-am-sure
        truncate -s -300K a/state/filler
        $0 restore good --yes-i-am-sure
        $0 backup a/state/new"""
    words = ["env", "-C", place, "unshare", "--mount", "sh", "-c", script, f"{CALAMARI}-ctl"]
    settings = {"CALAMARI_CONFIG": f"{place}/a/calamari.conf"}
    said = processes.run(words, environment=settings, check=False).stderr
    assert f"The disk of {place}/a/state is full" in said
    assert "has no room to unpack good" in said
    assert "No backup was written to a/state/new: database or disk is full" in said
