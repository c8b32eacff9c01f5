"""The programs of `make hosts` and `make sim` do what they print, and leave nothing after Ctrl-C."""

from __future__ import annotations

import json
import re
import signal
import subprocess
import sys
from contextlib import contextmanager
from pathlib import Path

import pytest

from calamari_demo import ports, processes
from calamari_demo.api_client import ApiClient
from calamari_demo.rack import unmet_prerequisite
from tests.fixtures.sandbox import BAND

pytestmark = [pytest.mark.slow, pytest.mark.rotating, pytest.mark.timeout(900)]


def typed(*words):
    return processes.run([sys.executable, "-m", *map(str, words)], check=False, timeout=120)


@contextmanager
def running(*words, until):
    """Gives what the groups of `until` find in the program's output."""
    band = ports.claim_band(BAND)
    argv = [sys.executable, "-m", *map(str, words), "--port", str(band.start)]
    with subprocess.Popen(argv, stdout=subprocess.PIPE, text=True) as program:
        try:
            said = ""
            while not (found := re.search(until, said)):
                line = program.stdout.readline()
                assert line, said
                said += line
            yield found.groups()
        finally:
            program.send_signal(signal.SIGINT)
            program.wait(120)
            band.release()
    assert program.returncode == 0


def logged_in(url, password):
    admin = ApiClient(url)
    admin.login("admin", password)
    return admin


def test_pretend_hosts_get_a_cluster_and_a_new_disk_becomes_an_osd(new_path):
    if reason := unmet_prerequisite():
        pytest.skip(reason)
    directory = new_path("tried")
    rack = ("calamari_demo.rack", "--dir", directory)
    assert "make hosts" in typed(*rack, "boot", "n1").stderr
    with running(*rack, "run", "--hosts", 3, until=r"ready: (\S+)/  admin / (\S+)") as login:
        admin = logged_in(*login)
        (cluster,) = admin.get("cluster").json()
        assert typed(*rack, "enter", "n1", "ceph", "fsid").stdout.strip() == cluster["id"]
        images = f"cluster/{cluster['id']}/rbd_image"
        assert processes.wait_until(lambda: "vm-101-disk-0" in admin.get(images).text, 30, 1)
        assert "there are n1, n2, n3" in typed(*rack, "boot", "n4").stderr
        assert typed(*rack, "add-disk", "n2").returncode == 0
        osds = f"cluster/{cluster['id']}/osd"
        assert processes.wait_until(lambda: len(admin.get(osds).json()) == 4, 240, 1)

        def with_points(target):
            found = admin.get(f"/graphite/render?format=json&from=-5min&target={target}").json()
            return sum(any(value for value, _ in series["datapoints"]) for series in found)

        assert processes.wait_until(lambda: with_points("servers.*.memory.MemTotal") == 3, 240, 2)
        assert processes.wait_until(lambda: with_points("ceph.cluster.*.osds.up"), 60, 2)
    assert not list(processes.find(directory))
    assert not directory.exists()


def test_simulated_hosts_are_told_what_happens():
    stage = ("calamari_sim.stack", "--hosts", 3, "--clusters", 1)
    ready = r"(\S+)  user admin, password (\S+)\nSimulator: (\S+)"
    with running(*stage, until=ready) as (url, password, directory):
        admin, tell = logged_in(url, password), ("calamari_sim", "--dir", directory, "--tell")
        (cluster,) = admin.get("cluster").json()
        assert json.loads(typed(*tell, "status").stdout)["connected"] == 3
        images = f"cluster/{cluster['id']}/rbd_image"
        assert admin.get(f"{images}/pool-0/vm-101-disk-0").json()["owner"]["name"] == "101"
        assert "not simulated" in admin.delete(f"{images}/pool-0/vm-101-disk-0").text
        assert "nowhere" in typed(*tell, "osd_fails", "cluster=nowhere", "osd=3").stderr
        assert typed(*tell, "osd_fails", "cluster=cluster0", "osd=3").returncode == 0
        osd = f"cluster/{cluster['id']}/osd/3"
        assert processes.wait_until(lambda: admin.get(osd).json().get("up") is False, 60, 0.5)
    assert not Path(directory).parent.exists()
