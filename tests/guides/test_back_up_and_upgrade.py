"""The guide "Back up and upgrade Calamari", from the last release to this code and back.

The last release is its commit's source on PYTHONPATH, with today's libraries. That stands in for
its archive. tests/packages and tests/container cover the packages and the image.
"""

from __future__ import annotations

import os
import sys
from contextlib import contextmanager
from pathlib import Path

import pytest

from calamari_demo import processes
from calamari_demo.api_client import ApiClient
from cthulhu import __version__
from tests.fixtures.served import served
from tests.tiers.git import last_release

from .guide import WRITE, following
from .page import shortened

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(1800)]

ROOT = Path(__file__).resolve().parents[2]
PYTHON_ROOTS = "api", "client", "rest-api", "webapp", "cthulhu", "minion"
READY = "Calamari is ready"


def unpack_last_release(directory):
    """Return the PYTHONPATH that selects it."""
    directory.mkdir()
    archive = directory / "source.tar"
    parts = *PYTHON_ROOTS, "salt", "conf"
    processes.run(["git", "-C", ROOT, "archive", "-o", archive, last_release(ROOT), *parts])
    processes.run(["tar", "-C", directory, "-xf", archive])
    return os.pathsep.join(str(directory / root) for root in PYTHON_ROOTS)


@contextmanager
def serving(guide, python_path, *options):
    """Run a release's server, and make the operator's commands those of that release."""
    guide.environment["PYTHONPATH"] = python_path
    variables = [f"{name}={guide.environment[name]}" for name in ("PYTHONPATH", "XDG_DATA_HOME")]
    words = ["env", *variables, f"{sys.prefix}/bin/calamari", "serve", *options]
    with served(guide.home, words, timeout=600) as server:
        yield server
        assert server.end() == 0


def show_start(guide, server):
    """Take the page's `calamari serve` from this server, because that command does not end."""
    example = guide.unrun.pop(0)
    assert example.command == "calamari serve"
    if WRITE:
        printed = server.printed.replace(server.url, "http://127.0.0.1:8000")
        example.output = shortened(printed, READY)
    assert READY in example.output


def user_names(admin):
    return {user["username"] for user in admin.get("user").json()}


def logged_in(server, password):
    admin = ApiClient(server.url)
    admin.login("admin", password)
    return admin


def wait_until_ceph_answers(guide, ceph):
    def answers():
        return ceph.fsid in guide.type("calamari-ctl ceph fsid").screen

    assert processes.wait_until(answers, 300, 3)


@pytest.fixture
def without_noout_afterwards(ceph):
    yield
    ceph.command("osd unset", key="noout")


@pytest.mark.usefixtures("without_noout_afterwards")
def test_the_guide_leads_to_this_release_and_back(new_path, port, ceph):
    (home := new_path("operator")).mkdir()
    new = os.environ.get("PYTHONPATH", "")
    old = os.pathsep.join(filter(None, [unpack_last_release(home / "old"), new]))

    with following("back-up-and-upgrade.md", home, None) as guide:
        guide.environment["CALAMARI_CONFIG"] = f"{home}/.local/share/calamari/calamari.conf"
        guide.shown_as[str(home)] = "/home/calamari"
        with serving(guide, old, f"--port={port}") as server:
            assert "/old/" in guide.type("python -c 'import cthulhu; print(cthulhu)'").screen
            password = server.password
            server.connect(ceph)
            # A flag with an expiry is work, which the restore pauses
            flag = guide.type("calamari-ctl flag set noout --expires-in 2h", {"[y/N] ": "y"})
            assert flag.status == 0, flag.screen
            guide.run("calamari-ctl backup", "^Wrote")

        with serving(guide, new) as server:
            show_start(guide, server)
            wait_until_ceph_answers(guide, ceph)
            status = guide.run("calamari-ctl status", r"\Acthulhu \d", keep="^cthulhu")
            assert status.startswith(f"cthulhu {__version__},")
            admin = logged_in(server, password)
            later = {"username": "later", "password": password, "role": "superuser"}
            assert (made := admin.post("user", later)).status_code == 201, made

        guide.environment["PYTHONPATH"] = old
        guide.run(
            "calamari-ctl restore",
            r"(?s)is paused.*Restored\. Now start",
            keep="^(All work|Restored)",
        )
        with serving(guide, old) as server:
            wait_until_ceph_answers(guide, ceph)
            assert user_names(logged_in(server, password)) == {"admin"}
            guide.run("calamari-ctl work", "(?s)noout.*is paused", keep="^ *(prod|needs)")
            guide.run("calamari-ctl work resume", "The work in prod goes on")
            guide.run("calamari-ctl connection list", "^prod .* connected", within=120)
            assert "noout" in ceph.command("osd dump")["flags"]
