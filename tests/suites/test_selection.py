"""Every test is in a suite, and every slow one in a tier."""

from __future__ import annotations

import subprocess
import sys

import pytest

from .__main__ import main
from .conftest import SAMPLE
from .declarations import Suite
from .earlier_names import SUCCESSORS

pytestmark = pytest.mark.thorough


def pytest_in(project, *words):
    command = [sys.executable, "-m", "pytest", *words]
    return subprocess.run(command, cwd=project.tree, capture_output=True, text=True)


def test_a_test_in_no_suite_or_tier_and_a_name_without_a_test_fail_the_collection(project):
    project.add_suite("rbd", more='smoke = ["test_real.py::test_renamed"]')
    project.write("tests/test_stray.py", "def test_it(): pass")
    project.write("tests/rbd/test_new.py", SAMPLE + "def test_it(): pass")
    done = pytest_in(project, "--collect-only")
    assert done.returncode
    assert "tests/test_stray.py is in no suite" in done.stdout
    assert "test_new.py::test_it is marked slow, but" in done.stdout
    assert "test_real.py::test_renamed, which matches no slow test" in done.stdout


def test_a_change_selects_the_smoke_tests_that_it_can_affect_and_all_quick_ones(project):
    project.add_suite("rbd", "smoke")
    project.add_suite("s3", "smoke")
    project.write("s3.py", "changed")
    assert "3 passed, 1 deselected" in pytest_in(project, "--changed-since=HEAD").stdout
    assert project.ran() == ["test_s3"]
    (project.tree / "core.py").unlink()
    assert "4 passed" in pytest_in(project, "--changed-since=HEAD").stdout


def test_the_longer_pattern_decides_the_tier_on_each_ceph():
    suite = Suite(
        "disks",
        smoke=["a.py::test_x"],
        blocking={"ceph20": ["a.py"]},
        rotating={"ceph20": ["a.py::*[trixie]"], "ceph18": ["a.py"]},
    )
    assert suite.tiers_of("a.py::test_x[bookworm]", "ceph20") == {"smoke", "blocking"}
    assert suite.tiers_of("a.py::test_xy[trixie]", "ceph20") == {"rotating"}
    assert suite.tiers_of("a.py::test_xy", "ceph18") == {"rotating"}
    assert suite.tiers_of("a.py::test_xy", "installed") == set()


@pytest.mark.parametrize(
    ("line", "words"),
    [
        ("smok = []", "unknown field `smok`"),
        ('rotating.ceph19 = ["test_real.py"]', "ceph19 is not one of"),
        ('alone = ["test_gone.py"]', "there is no file test_gone.py"),
        ('uses = ["rdb"]', "there is no suite rdb"),
        ("uses = [", "Invalid value"),
    ],
)
def test_a_mistake_in_a_declaration_is_named(project, line, words):
    project.add_suite("rbd", more=line)
    assert project("status") == 2
    assert project.said.startswith("tests/rbd/suite.toml: ")
    assert words in project.said


def test_a_mistyped_suite_gets_a_hint(project):
    project.add_suite("cephfs")
    assert project("run", "cepfs") == 2
    assert "Did you mean cephfs?" in project.said


@pytest.mark.slow
def test_the_names_of_earlier_jobs_select_their_successors(project):
    for name in ("rbd", "cephx", "s3"):
        project.add_suite(name)
    assert project("release-check", "--only", "make-test", "block-20") == 0
    assert sorted(project.ran()) == ["test_cephx", "test_rbd"]
    assert main(["times", *" ".join(SUCCESSORS.values()).split()]) == 0


def test_a_run_ends_with_the_files_that_could_not_run_and_the_reasons(project):
    project.add_suite("rbd", tests="def test_it(): pytest.skip('It needs root')")
    project.write("tests/rbd/absent.py", "import pytest\npytest.importorskip('x', reason='No x')")
    project.write("tests/rbd/test_whole.py", "from . import absent")
    done = pytest_in(project, "-p", "tests.suites.skips")
    assert done.returncode == 0
    assert done.stdout.splitlines()[-5:-1] == [
        "It needs root",
        "  tests/rbd/test_real.py: 1 of its tests",
        "No x",
        "  tests/rbd/test_whole.py: all of its tests",
    ]
