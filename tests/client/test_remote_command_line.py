"""`calamari` and the Python client in front of a real server and cluster."""

from __future__ import annotations

import io
import json
import re
import shlex
import subprocess
import sys
import threading
from pathlib import Path

import pytest

from calamari_client import Client, Conflict
from calamari_client.main import main

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]


@pytest.fixture
def remote(calamari, tmp_path, monkeypatch):
    """Runs a line of `calamari`, logged in."""

    def run(line, status=0, stdin=""):
        words = [Path(sys.prefix, "bin/calamari"), *shlex.split(line)]
        done = subprocess.run(words, input=stdin, capture_output=True, text=True, timeout=240)
        assert done.returncode == status, done.stderr
        return done.stdout

    monkeypatch.setenv("XDG_CONFIG_HOME", str(tmp_path))
    run(f"login {calamari.url} --username admin", stdin=calamari.server.password())
    yield run
    run("logout")


def test_an_image_is_created_once_however_often_the_call_is_repeated(calamari, images, remote):
    api, path = Client(), calamari.cluster_path("rbd_image")
    body = {"pool": images.pool, "name": "ä b", "size": 2**20}
    first, again = (api.post(path, body, idempotency_key=images.pool) for _ in range(2))
    assert first.data == again.data
    with pytest.raises(Conflict):
        api.post(path, body)

    resize = (
        f"rbd resize '{images.pool}/ä b' --size 2M --cluster {calamari.fsid} --detailed-exitcode"
    )
    assert "Completed successfully" in remote(resize, 3)
    assert json.loads(remote(f"{resize} --format json")) == {"changed": False, "results": []}
    assert len(list(api.rows("event", limit=2, message__contains=f"{images.pool}/ä b"))) > 2


def test_both_programs_print_the_same(calamari, images, remote, cephx_user):
    spec, cluster = images.create("a"), f"--cluster {calamari.fsid}"
    remote(f"cephx create {cephx_user} --template read_only {cluster}")
    remote(f"rbd snap create {spec}@s {cluster}")
    remote(f"rbd du {spec} {cluster}")
    for line in (
        *("pool list", "pool show rbd", f"rbd list --pool {images.pool}", f"rbd show {spec}"),
        *(f"rbd snap list {spec}", "fs list", "cluster list", f"cephx key {cephx_user}"),
    ):
        line = f"{line} {cluster}"
        assert remote(line) == calamari.server.ctl(*line.split()).stdout
    assert len(json.loads(remote(f"api get 'cluster/{{fsid}}/mon?limit=1' --all {cluster}"))) == 3


@pytest.mark.parametrize("victim", ["web", "cthulhu"])
def test_a_change_outlasts_a_killed_server(calamari, remote, pool_name, victim):
    """It is killed before the call, and again while the client waits."""
    starts = []

    def kill():
        for each in starts:
            each.join()
        calamari.kill(victim)
        starts.append(threading.Timer(3, calamari.start, [victim]))
        starts[-1].start()

    def progress(line):
        if pool_name in line and len(starts) == 1:
            kill()

    kill()
    try:
        body = {"name": pool_name, "pg_num": 4}
        result = Client(progress=progress).post(calamari.cluster_path("pool"), body)
    finally:
        starts[-1].join()
    assert (len(starts), result.requests[0]["phase"]) == (2, "complete")
    assert len(list(Client().rows("request", headline__contains=pool_name))) == 1


@pytest.mark.smoke
def test_the_daily_commands_show_and_change_a_real_cluster(calamari, capsys, monkeypatch, tmp_path):
    """In this process, to be quick."""

    def run(line, status=0):
        assert main(shlex.split(line)) == status, capsys.readouterr()
        return capsys.readouterr().out

    monkeypatch.setenv("XDG_CONFIG_HOME", str(tmp_path))
    monkeypatch.setattr("sys.stdin", io.StringIO(calamari.server.password()))
    run(f"login {calamari.url} --username admin")
    run(f"cluster use {calamari.fsid[:8]}")
    assert re.search(r"Monitors +\d of 3 in quorum.*\nOSDs +\d+ of", run("status"), re.DOTALL)
    assert run("health").startswith("HEALTH_")
    assert re.search(r"\n0 +osd\.0 +[\d.]+ +\S+ +up,in", run("osd tree"))
    assert run("osd in osd.0") == "Nothing to change\n"
    run("flag set nodeep-scrub --reason daily --expires-in 5m")
    try:
        assert re.search("nodeep-scrub +set +admin .* daily", run("flag ls"))
        assert "nodeep-scrub" in run("event list --since 5m --filter message~nodeep --limit 1")
    finally:
        run("flag unset nodeep-scrub")
    assert "osd_max_backfills" in run("option get osd_max_backfills")
    assert json.loads(run("ceph osd stat -f json"))["num_osds"] == len(
        json.loads(run("--json osd ls"))
    )
    run("ceph osd treee", status=22)
    run("logout")
