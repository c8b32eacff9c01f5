"""A result holds until one of its inputs changes."""

from __future__ import annotations

import pytest

from .declarations import load
from .inputs import Inputs
from .runner import Runner
from .status import State, Status

pytestmark = pytest.mark.thorough


def test_a_change_alters_the_hashes_of_just_the_tests_that_it_can_affect(project):
    def hashes():
        suites = load(project.tree)
        inputs = Inputs(project.tree, suites)
        return {name: inputs.hash_of(suite.units()[-1]) for name, suite in suites.items()}

    project.write("tests/fixtures/ui/__init__.py", "")
    project.write("tests/fixtures/ui/kit.py", "from . import browser")
    project.write("tests/fixtures/ui/browser.py", "")
    project.add_suite("rbd")
    project.add_suite("mirroring", more='uses = ["rbd"]')
    project.add_suite("secrets", more='uses = ["*"]')
    project.add_suite("pages", tests="from tests.fixtures.ui.kit import browser")
    everything = {"rbd", "mirroring", "secrets", "pages"}
    for path, affected in {
        "rbd.py": {"rbd", "mirroring", "secrets"},
        "mirroring.py": {"mirroring", "secrets"},
        "new_and_undeclared.py": everything,
        "tests/conftest.py": everything,
        "tests/rbd/test_real.py": {"rbd"},
        "tests/rbd/helper.sh": {"rbd"},
        "tests/rbd/test_quick.py": set(),
        "tests/fixtures/ui/browser.py": {"pages"},
        "tests/fixtures/ui/data/axe.js": {"pages"},
        "webapp/ui/style.css": {"pages"},
        "docs/install.md": set(),
        "bench/results/rbd.json": set(),
    }.items():
        before = hashes()
        project.write(path, "changed")
        assert {name for name, now in hashes().items() if now != before[name]} == affected, path


@pytest.mark.slow
def test_the_release_check_repeats_what_has_changed_and_needs_each_rotating_test(project):
    project.add_suite("rbd")
    project.add_suite("s3")
    project.add_suite("pages", "rotating")
    assert project("release-check") == 1
    assert "rotating: 1 never run" in project.said
    assert project("status") == 1
    project.write("s3.py", "fixed")
    assert project("release-check", "--all", "--resume") == 1
    assert "uncommitted changes" in project.said
    project.write("pages.py", "changed")
    project.commit()
    assert project("release-check") == 0, project.said
    assert sorted(project.ran()) == ["test_pages", "test_rbd", "test_s3", "test_s3"]
    assert project("status") == 0
    assert project.said.count("passed on other inputs") == 1


def test_a_release_keeps_its_results_until_their_inputs_change(project, monkeypatch):
    def state():
        status = Status(project.tree)
        return status.state(status.units()[-1])

    project.add_suite("pages", "rotating")
    assert project("run", "--tier=rotating") == 0
    project.write("tests/results/last-release", "next")
    monkeypatch.setattr("tests.suites.status.LAST_RELEASE", "next")
    assert state() == State.PASSED
    project.write("core.py", "changed")
    assert state() == State.BEFORE_RELEASE


@pytest.mark.parametrize("importer", ["nfs.py", "tests/nfs/helper.py"])
def test_an_import_of_another_suites_code_needs_that_suite_in_uses(project, importer):
    project.add_suite("s3")
    project.add_suite("nfs")
    project.add_suite("usage", more='uses = ["s3"]')
    project.write(importer, "import core\nfrom s3 import bucket")
    project.write("usage.py", "import s3")
    inputs = Inputs(project.tree, load(project.tree))
    assert inputs.undeclared_uses("nfs", [project.tree]) == {"s3": f"{importer} imports s3.py"}
    assert inputs.undeclared_uses("usage", [project.tree]) == {}


@pytest.mark.slow
def test_rotating_tests_are_due_after_a_release_with_the_oldest_first(project, monkeypatch):
    project.add_suite("a", "rotating", "def test_a(): time.sleep(1)")
    project.add_suite("b", "rotating")
    for name in "ba":
        assert project("run", name, "--tier=rotating") == 0
    project.add_suite("c", "rotating")
    monkeypatch.setattr("tests.suites.status.LAST_RELEASE", "next")
    project.write("core.py", "the first change after the release")
    project("run", "--tier=rotating", "--minutes=45", "--at-once=1")
    assert project.ran()[2:] == ["test_c", "test_b", "test_a"]


def test_a_test_that_is_interrupted_has_neither_passed_nor_failed(project):
    project.add_suite("rbd", tests="def test_it(): os.kill(os.getppid(), 15); time.sleep(60)")
    assert project("run", "--tier=blocking") == 130
    record = project.record("rbd")
    assert (project.ran(), record.results, record.failures) == (["test_it"], {}, [])


@pytest.mark.slow
def test_at_the_time_limit_only_the_most_urgent_file_may_finish(project, monkeypatch):
    monkeypatch.setattr(Runner, "_seconds_left", lambda _: 0 if len(project.ran()) == 2 else 999)
    waits = "def test_a():\n while not os.path.exists('../ended'): time.sleep(0.05)"
    hangs = "import atexit\ndef test_b(): time.sleep(3600)\n"
    hangs += "atexit.register(lambda: os.path.exists('../ran') and open('../ended', 'w'))"
    project.add_suite("a", "rotating", waits)
    project.add_suite("b", "rotating", hangs)
    assert project("run", "--tier=rotating", "--minutes=45") == 0
    assert (len(project.record("a").results), len(project.record("b").results)) == (1, 0)


def test_the_cpu_time_of_a_test_includes_that_of_its_running_daemons(project):
    tests = """
def test_it():
    reading, writing = os.pipe()
    if not os.fork():
        while time.process_time() < 0.5: pass
        os.write(writing, b".")
        time.sleep(3)
        os._exit(0)
    os.read(reading, 1)
    time.sleep(1)
"""
    project.add_suite("rbd", tests=tests)
    assert project("run", "--tier=blocking") == 0
    assert project("times") == 0
    _, call, _, cpu, test = project.said.splitlines()[1].split()
    assert test == "rbd/test_real.py::test_it"
    assert 0.4 <= float(cpu) < 1.4 < float(call)
