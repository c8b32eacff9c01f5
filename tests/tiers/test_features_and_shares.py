"""`make test-suite` runs the tests of a feature, and `make test-due` leaves no rotating test out."""

from __future__ import annotations

import pytest

from .commands import named
from .earlier_names import SUCCESSORS
from .git import TREE
from .units import BLOCKING, INSTALLED, Unit

pytestmark = [pytest.mark.slow, pytest.mark.blocking]


def test_a_feature_runs_once_on_a_commit_and_always_with_uncommitted_changes(project):
    project.add("s3")
    project.add("rbd", marks="rotating")
    assert project("suite", "rbd") == 0
    assert project("suite", "tests/rbd/test_real.py") == 0
    assert project.ran() == ["test_rbd"]
    assert project("suite", "rbd", "--again") == 0
    assert project("status", "rbd") == 0
    project.write("edit.py", "")
    assert project("suite", "rbd") == 0
    assert project("suite", "rbd") == 0
    assert project.ran() == ["test_rbd"] * 4
    assert project("status") == 1
    assert "missing: tests/s3/test_real.py" in project.said


def test_an_earlier_pass_does_not_hide_a_run_that_has_not_ended(project):
    project.add("rbd", marks="rotating", body="os._exit(0) if tries > 1 else None")
    assert project("suite", "rbd") == 0
    assert project("suite", "rbd", "--again") == 1
    assert "pytest has ended or crashed" in project.said
    assert project("release-check") == 1


def test_a_name_or_a_tier_without_tests_is_an_error(project):
    project.add("cephfs")
    assert project("suite", "cepfs") == 2
    assert "Did you mean cephfs?" in project.said
    assert project("suite", "cephfs", "--tier=rotating") == 2


def test_a_part_of_a_file_is_never_recorded(project):
    project.add("rbd")
    for part in ("-krbd", "-mslow", "tests/rbd/test_real.py::test_rbd"):
        assert project.pytest("--record", "--tier=blocking", part) == pytest.ExitCode.USAGE_ERROR


def test_shares_take_what_has_not_run_first_and_all_is_due_again_after_a_release(project):
    for feature in ("nfs", "rbd", "s3"):
        project.add(feature, marks="rotating")
    assert project("due", "--minutes=20") == 0
    assert project.ran() == ["test_nfs", "test_rbd"]
    assert "still needs: 1 of 3" in project.said
    assert project("due", "--minutes=1") == 0
    assert project.ran()[2:] == ["test_s3"]
    assert project("release-check") == 0
    project.write("tests/last-release", project.commit())
    project.commit()
    assert project("release-check") == 1
    assert "missing: 3 of the rotating files" in project.said


def test_a_file_that_runs_alone_has_a_process_of_its_own(project):
    in_no_worker = "assert 'PYTEST_XDIST_WORKER' not in os.environ"
    project.add("fleet", marks="blocking alone", body=in_no_worker)
    project.add("rbd")
    project.add("s3")
    assert project("suite", "*", "--workers=2", "--no-repeat") == 0
    assert sorted(project.ran()) == ["test_fleet", "test_rbd", "test_s3"]


def test_the_names_of_earlier_jobs_select_their_successors(project):
    for feature in ("rbd", "cephx", "s3"):
        project.add(feature)
    project.add("api", marks="smoke")
    assert project("release-check", "--only", "make-test", "block-20") == 0
    assert project.ran() == ["test_api", "test_cephx", "test_rbd"]
    files = [str(path.relative_to(TREE)) for path in TREE.glob("tests/*/test_*.py")]
    units = [Unit(file, BLOCKING, INSTALLED) for file in files]
    assert named(units, " ".join(SUCCESSORS.values()).split())
