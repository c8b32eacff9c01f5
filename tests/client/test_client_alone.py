"""The client, installed with pip into an empty environment, applies the tutorial's document."""

from __future__ import annotations

import json
import os
import shutil
import subprocess
import sys

import pytest

from calamari_demo.rack.initial_cluster import LAB
from calamari_demo.salt_conf import REPOSITORY
from tests.fixtures.rack import own_rack

pytestmark = [pytest.mark.slow, pytest.mark.blocking("ceph20"), pytest.mark.timeout(900)]


@pytest.fixture(scope="module")
def laptop(tmp_path_factory):
    """Runs a program of that environment, outside the checkout."""
    home = tmp_path_factory.mktemp("laptop")
    subprocess.run([sys.executable, "-m", "venv", home / "venv"], check=True)
    subprocess.run([home / "venv/bin/pip", "install", "-q", REPOSITORY / "rest-api"], check=True)
    shutil.copy(LAB, home)

    def run(line, status=0, stdin=""):
        given = {"HOME": str(home), "PATH": f"{home}/venv/bin"}
        done = subprocess.run(
            line.split(), input=stdin, cwd=home, env=given, capture_output=True, text=True
        )
        assert done.returncode == status, done.stderr
        return done.stdout

    return run


def cpu_of_children():
    return os.times().children_user + os.times().children_system


def test_it_needs_one_library_and_shows_its_help_at_once(laptop):
    installed = {row["name"] for row in json.loads(laptop("pip list --format json --no-index"))}
    assert installed - {"pip", "setuptools"} == {"calamari-client", "PyYAML"}
    times = []
    for _ in range(20):
        began = cpu_of_children()  # the elapsed time depends on the other tests that run
        assert "login" in laptop("calamari --help")
        times.append(cpu_of_children() - began)
    print(f"--help, CPU: best {min(times):.3f} s, median {sorted(times)[10]:.3f} s")
    assert min(times) < 0.3


@pytest.mark.rotating("ceph20")
def test_it_plans_and_applies_the_tutorials_document(laptop, new_path):
    with own_rack(new_path("own")) as managed:
        laptop(f"calamari login {managed.url} --username admin", stdin=managed.server.password())
        machine = "-f lab.yaml --format json --detailed-exitcode"
        plan = json.loads(laptop(f"calamari plan {machine}", 3))
        done = laptop(f"calamari apply {machine} --plan-id {plan['plan_id']} --wait 600", 3)
        assert json.loads(done)["results"][0]["state"] == "Ready"
        laptop(f"calamari plan {machine}")
        laptop(f"calamari apply {machine}")
        assert "[client.vms]" in laptop("calamari cephx key client.vms")
        assert "aws_secret_access_key" in laptop("calamari s3 key show backup --format aws")
        assert "photos" in laptop("calamari s3 bucket list")
        assert "home/_nogroup/projects" in laptop("calamari subvolume list --filesystem home")
        assert "/volumes" in laptop("calamari fs dir list home")
        assert "/projects" in laptop("calamari nfs list")
        assert "Completed" in laptop("calamari daemon restart rgw.web.n3 --force")
