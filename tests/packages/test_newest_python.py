"""A clone on the Python of .python-version, which has newer libraries than the other tests use."""

from __future__ import annotations

import shutil
import sys

import pytest

from calamari_demo import processes
from calamari_demo.api_client import ApiClient
from calamari_demo.salt_conf import REPOSITORY
from tests.fixtures.optional import needs_programs
from tests.fixtures.served import served

from . import first_steps
from .default_ceph import default_ceph

VERSION = (REPOSITORY / ".python-version").read_text().strip()

pytestmark = [
    pytest.mark.slow,
    pytest.mark.blocking,
    pytest.mark.timeout(1800),
    needs_programs(f"python{VERSION}"),
]


@pytest.fixture(scope="module")
def clone(tmp_path_factory):
    place = tmp_path_factory.mktemp("newest") / "calamari"
    processes.run(["git", "clone", "--quiet", REPOSITORY, place], timeout=300)
    yield place
    shutil.rmtree(place)


def make(clone, *words):
    """Return the command line for make, without the variables of this test run."""
    unset = ("PYTHONPATH", "MAKEFLAGS", "PYTEST_XDIST_WORKER", "CALAMARI_BASE_PYTHON")
    return ["env", *(f"--unset={name}" for name in unset), "make", "-C", str(clone), *words]


def test_the_quick_tests_and_the_linters_pass(clone):
    words = make(clone, "test-fast", "lint", "ARGS=--disable-warnings")
    done = processes.run(words, timeout=1500, check=False)
    assert done.returncode == 0, done.stdout[-6000:] + done.stderr
    assert (clone / f".venv/lib/python{VERSION}").is_dir()


def test_the_server_manages_ceph_20_and_an_older_python_opens_its_data(clone, new_path, port):
    home = new_path("home") / "calamari"

    def ctl(words):
        program = clone / ".venv/bin/calamari-ctl"
        given = {"CALAMARI_CONFIG": f"{home}/calamari.conf"}
        return processes.run([program, *words.split()], environment=given, timeout=240).stdout

    with default_ceph(new_path("new")) as cluster:
        cluster.add_file_system("shared")
        words = make(clone, "serve", f"PORT={port}", f"ARGS=--dir {home}")
        with served(new_path("serve"), words, 1200) as server:
            assert (clone / f".venv/lib/python{VERSION}").is_dir()
            admin = first_steps.connect_and_mark_out(server, cluster, "/proc/self/ns/net")
            first_steps.allow_storage(admin, cluster)
            first_steps.use_images_and_files(ctl, cluster, "newest")
            graph = "/graphite/render?from=-1h&target=ceph.cluster.*.df.*"
            assert processes.wait_until(lambda: admin.rows(f"{graph}&format=json"), 180, 2)
            assert admin.get(graph).headers["Content-Type"] == "image/png"

    older = [f"{sys.prefix}/bin/calamari", "serve", "--dir", str(home)]
    with served(new_path("older"), older) as again:
        admin = ApiClient(again.url)
        admin.login("admin", server.password)
        assert len(admin.rows("connection")) == 1
        assert admin.rows(f"{graph}&format=json")
