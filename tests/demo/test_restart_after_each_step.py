"""After each step of the tutorial, Ctrl-C and `make run` bring the demo back at once.

The steps are read from the pages. Those on managed hosts leave nothing to start again:
test_tutorial_storage.py runs them.
"""

from __future__ import annotations

import re
import signal
import subprocess
import sys
from contextlib import contextmanager

import pytest

from calamari_demo import ports, processes
from calamari_demo.rack.__main__ import MARKER
from tests.declared.test_tutorial_storage import commands_of
from tests.fixtures.sandbox import BAND

from .test_demo import Demo

pytestmark = [pytest.mark.slow, pytest.mark.rotating, pytest.mark.timeout(1200)]


@pytest.fixture
def demo(new_path):
    band = ports.claim_band(BAND)
    yield Demo(new_path("x") / "var", band.start)
    band.release()


@contextmanager
def until_ctrl_c(argv):
    """Gives what the program has said before it was ready."""
    with subprocess.Popen(argv, stdout=subprocess.PIPE, text=True) as program:
        try:
            said = ""
            while "Calamari is ready" not in said:
                line = program.stdout.readline()
                assert line, said
                said += line
            print(said)
            yield said
        finally:
            program.send_signal(signal.SIGINT)
            program.communicate(timeout=120)
    assert program.returncode == 0


def test_the_demo_starts_in_the_state_that_each_step_has_left(demo):
    run = demo.words("run", "--hosts", "1")

    def typed(script):
        argv = ["env", "-C", str(demo.directory.parent), "bash", "-ec", script]
        return processes.run(argv, timeout=120, environment={"no_proxy": "*"}).stdout

    def ceph(*commands):
        return typed("\n".join(f"ceph -c var/ceph/ceph.conf {words}" for words in commands))

    def osds(state):
        return [row["id"] for row in demo.rows("osd") if row[state]]

    step = commands_of("2. Change the cluster from a shell")
    with until_ctrl_c(run):
        typed(step)

    with until_ctrl_c(run) as said:
        assert "not healthy" in said
        assert osds("in") == [1, 2]
        assert "vm-101-disk-0" in {row["name"] for row in demo.rows("rbd_image")}
        # The stream has no end
        step = re.sub(r"(?m)^api -N .*", "", commands_of("3. Call the API"))
        assert typed(step).count('"request_id"') == 2

    with until_ctrl_c(run):
        assert processes.wait_until(lambda: osds("in") == [0, 1, 2], 30, 0.5)
        assert processes.wait_until(lambda: "photos" in str(demo.rows("pool")), 30, 0.5)
        assert demo("daemon", "kill", "osd.2").returncode == 0
        ceph("osd down 2", "osd purge 2 --force", "osd set noout", "osd pause", "mon rm c")

    with until_ctrl_c(run) as said:
        assert "undersized" in said
        assert {"noout", "pauserd"} <= set(re.split(r"\W", ceph("osd dump")))
        assert processes.wait_until(lambda: osds("up") == [0, 1], 30, 0.5)
        ceph("osd set noup")

    # Step 4, over the files of a run that ended with the machine
    hosts = demo.directory / "hosts"
    (hosts / "n1").mkdir(parents=True)
    (hosts / MARKER).touch()
    rack = [sys.executable, "-m", "calamari_demo.rack", "--dir", str(hosts), "run", "--empty"]
    with until_ctrl_c([*rack, "--hosts", "1", "--port", str(demo.port)]):
        pass
    assert not hosts.exists()

    with until_ctrl_c(run) as said:
        assert "OSDs not up: [0, 1]" in said
    assert demo.processes() == []
