"""A release check continues after a kill, and passes only if every file has passed."""

from __future__ import annotations

import signal
import time

import pytest

from .git import SUMMARY

pytestmark = [pytest.mark.slow, pytest.mark.blocking]

HANGS_AT_FIRST = "def test_begun(): pass\ndef test_s3(tries): time.sleep(100 if tries == 1 else 0)"


def interrupt_at_s3(project, number, *words):
    process = project.start("release-check", *words)
    deadline = time.monotonic() + 60
    while "test_s3" not in project.ran():
        assert time.monotonic() < deadline
        time.sleep(0.05)
    process.send_signal(number)
    began = time.monotonic()
    project.wait_for(process)
    assert time.monotonic() - began < 50, "pytest has outlived the check"


@pytest.mark.parametrize(
    "number", [pytest.param(signal.SIGKILL, marks=pytest.mark.smoke), signal.SIGINT]
)
def test_it_continues_with_the_file_that_was_running(project, number):
    project.add("rbd")
    commit = project.add("s3", tests=HANGS_AT_FIRST)
    interrupt_at_s3(project, number)
    assert project.summary() == {}
    assert project("release-check") == 0
    assert project.ran() == ["test_rbd", "test_begun", "test_s3", "test_begun", "test_s3"]
    passed = ("passed", commit)
    assert project.summary() == {("rbd", "blocking"): passed, ("s3", "blocking"): passed}


def test_a_failure_before_the_kill_still_fails_it(project):
    project.add("rbd", body="assert False, 'lost a write'")
    project.add("s3", tests=HANGS_AT_FIRST)
    interrupt_at_s3(project, signal.SIGKILL)
    log = project.tree / "build/tests/results/blocking/installed/tests/rbd/test_real.log"
    assert "lost a write" in log.read_text()
    assert project("release-check") == 1
    assert "failed: tests/rbd/test_real.py (blocking, installed)" in project.said
    assert project.summary() == {}


@pytest.mark.parametrize("workers", ["1", "2"])
@pytest.mark.parametrize(
    ("tests", "result"),
    [
        ("def test_a(): pytest.skip('no root')\ndef test_b(): pass", "skipped"),
        ("def test_a(): pass\ndef test_b(): os._exit(0)", "failed"),
        ("def test_a(): pass\ndef test_b(): pytest.exit('enough', 0)", "failed"),
        ("pytest.skip('no root', allow_module_level=True)", "failed"),
        ("@pytest.fixture\ndef bad():\n yield\n 1 / 0\ndef test_a(bad): pass", "failed"),
    ],
    ids=["skip", "crash", "exit", "no-tests", "teardown"],
)
def test_a_file_that_has_not_passed_as_a_whole_fails_it(project, tests, result, workers):
    project.add("rbd", tests=tests)
    project.add("s3")
    assert project("release-check", "--workers", workers) == 1
    obstacles = project.said.partition("cannot be released")[2]
    assert f"{result}: tests/rbd/test_real.py" in obstacles
    assert "tests/s3" not in obstacles
    assert not (project.tree / SUMMARY).exists()


def test_the_summary_has_every_file_and_tells_of_a_second_try(project):
    project.add("rbd", body="assert tries > 1, 'too early'")
    project.add("nfs", body="pytest.xfail('Ceph 16 cannot do it')")
    project.add("sso", marks="soak")
    project.write("tests/rbd/test_quick.py", "def test_quick(): pass")
    commit = project.add("s3", marks="rotating")
    assert project("release-check", "--workers=2") == 1
    assert "missing: 1 of the rotating files" in project.said
    assert project("release-check", "--all") == 0
    assert "too early" in project.said
    assert project.summary() == {
        ("nfs", "blocking"): ("passed", commit),
        ("rbd", "blocking"): ("passed after a failure", commit),
        ("rbd", "smoke"): ("passed", commit),
        ("s3", "rotating"): ("passed", commit),
        ("sso", "soak"): ("not required", ""),
    }


def test_a_smoke_test_is_repeated_at_once_and_its_first_failure_is_kept(project):
    commit = project.add("rbd", marks="smoke", body="assert tries > 1, 'too early'")
    assert project("release-check") == 0
    assert "FIRST TRY tests/rbd/test_real.py::test_rbd" in project.said
    assert project.summary() == {("rbd", "smoke"): ("passed after a failure", commit)}


def test_after_a_fix_only_the_smoke_tier_and_the_named_features_run_again(project):
    project.add("api", marks="smoke")
    project.add("s3", marks="rotating")
    project.add("nfs")
    candidate = project.add("rbd")
    assert project("release-check", "--all") == 0
    project.write("fix.py", "")
    assert project("release-check") == 2
    assert "uncommitted" in project.said
    fix = project.commit()
    assert project("release-check", "--candidate", candidate) == 2
    assert project("release-check", "rbd", "--candidate", candidate) == 0
    commits = {feature: commit for (feature, _), (_, commit) in project.summary().items()}
    assert commits == {"api": fix, "s3": candidate, "nfs": candidate, "rbd": fix}
    assert project("release-check") == 0
    assert project.summary()["nfs", "blocking"] == ("passed", fix)


def test_a_changed_blocking_file_runs_again_and_a_candidate_must_have_been_checked(project):
    unchecked = project.add("nfs")
    candidate = project.add("rbd")
    assert project("release-check") == 0
    project.add("rbd", body="assert False")
    assert project("release-check", "nfs", "--candidate", unchecked) == 2
    assert "is no candidate" in project.said
    assert project("release-check", "nfs", "--candidate", candidate) == 1
    assert "failed: tests/rbd/test_real.py" in project.said
    assert f"make release-check CANDIDATE={candidate}" in project.said


def test_a_rotating_file_that_has_passed_with_uncommitted_changes_is_missing(project):
    project.add("rbd", marks="rotating", body="assert os.path.exists('fix.py')")
    project.write("fix.py", "")
    assert project("due") == 0
    assert "will not count for a release" in project.said
    (project.tree / "fix.py").unlink()
    assert project("release-check") == 1


def test_a_result_does_not_count_if_the_code_changed_while_it_ran(project):
    project.add("rbd", body="open('edit.py', 'w').close() if tries == 1 else None")
    assert project("release-check") == 1
    assert "The code has changed during the check" in project.said
    (project.tree / "edit.py").unlink()
    assert project("release-check") == 0
    assert project.ran() == ["test_rbd", "test_rbd"]
