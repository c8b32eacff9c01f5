"""A failed test is repeated alone, and blocks a release until its cause is settled."""

from __future__ import annotations

import pytest

pytestmark = pytest.mark.slow

INTERMITTENT = "def test_good(): pass\ndef test_bad(tries): assert tries > 1"
BAD = "rbd/test_real.py::test_bad"


def test_an_intermittent_failure_blocks_until_it_is_explained_or_fixed(project):
    project.add_suite("rbd", tests=INTERMITTENT)
    assert project("release-check") == 1
    assert f"cause unknown: tests/{BAD}" in project.said
    assert [failure.repeated for failure in project.record("rbd").failures] == ["passed"]
    for words, status in (
        (["Ceph", "The manager crashed."], 0),
        (["product", "It is a race."], 1),
        (["product", "It is a race.", "--fixed-by=HEAD"], 0),
    ):
        assert project("cause", BAD, *words) == 0
        assert project("status") == status
    assert project("release-check") == 0
    assert project.ran() == ["test_good", "test_bad", "test_bad"]


def test_no_cause_makes_a_test_pass_and_only_that_test_runs_again(project):
    project.add_suite("rbd", tests="def test_good(): pass\ndef test_bad(): assert False")
    assert project("run", "--tier=blocking") == 1
    assert project("cause", BAD, "test", "It is wrong.") == 0
    assert project("run", "--tier=blocking") == 1
    assert project.ran() == ["test_good", "test_bad", "test_bad", "test_bad"]


def test_again_runs_the_whole_of_a_file_that_has_failed(project):
    project.add_suite("rbd", tests=INTERMITTENT)
    for _ in range(2):
        project("run", "--tier=blocking", "--ceph=installed", "--again", "--no-repeat")
    project("run", "--ceph=ceph18", "--again")
    assert project.ran() == ["test_good", "test_bad"] * 2


def test_tests_that_build_on_each_other_are_repeated_together(project):
    project.add_suite("rbd", tests=INTERMITTENT, more='in_order = ["test_real.py"]')
    project("run", "--tier=blocking")
    assert project.ran() == ["test_good", "test_bad"] * 2


def test_a_second_try_within_make_test_is_recorded_as_a_failure(project, monkeypatch):
    monkeypatch.setenv("PYTEST_PLUGINS", "pytest_rerunfailures")
    tests = "@pytest.mark.flaky(reruns=1)\ndef test_bad(tries): assert tries > 1"
    project.add_suite("rbd", "smoke", tests)
    assert project("release-check") == 1
    (failure,) = project.record("rbd").failures
    assert (failure.repeated, failure.cause) == ("passed", "unknown")


def test_a_failure_of_the_linters_fails_the_release_check(project):
    project.write("Makefile", (project.tree / "Makefile").read_text() + "\tfalse\n")
    project.add_suite("rbd", "smoke")
    assert project("release-check") == 1
    assert "make test has failed" in project.said


@pytest.mark.parametrize(
    ("tests", "words"),
    [
        ("def test_it(): pytest.skip('no root')", "does not allow that: no root"),
        ("pytest.skip('no Ceph', allow_module_level=True)", "does not allow that: no Ceph"),
        ("import missing", "No module named 'missing'"),
        ("def test_it(): os._exit(0)", "exited with the status 0 before"),
        ("def test_it(request): request.addfinalizer(lambda: 1 / 0)", "ZeroDivisionError"),
    ],
)
def test_what_has_not_run_to_its_end_has_not_passed(project, tests, words):
    project.add_suite("rbd", tests=tests)
    assert project("run", "--tier=blocking", "--no-repeat") == 1
    assert words in project.said


def test_a_listed_skip_passes_and_is_recorded(project):
    more = 'allowed_skips = ["too old"]'
    project.add_suite("rbd", tests="def test_it(): pytest.skip('too old')", more=more)
    assert project("run", "--tier=blocking") == 0
    (result,) = project.record("rbd").results.values()
    assert result.skipped == {"test_real.py::test_it": "too old"}


def test_a_process_that_hangs_is_ended_and_has_failed(project, monkeypatch):
    monkeypatch.setattr("tests.suites.process.SILENCE", 1)
    project.add_suite("rbd", tests="def test_it(): time.sleep(3600)")
    assert project("run", "--tier=blocking", "--no-repeat") == 1
    assert "pytest hung" in project.said
