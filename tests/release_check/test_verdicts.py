"""The release check runs every job, and passes only what really passed at the first try."""

from __future__ import annotations

import json
import subprocess
import sys

import pytest

from .__main__ import TREE
from .jobs import JOBS, REPEATED_ON_18
from .runner import Check, Job

SAMPLES = {
    "fails": "def test_it(): assert 1 == 2",
    "passes": "def test_it(): assert os.environ['CALAMARI_SEED'] == str(int(COMMIT[:6], 16))",
    "retried": "tries = []\n@pytest.mark.flaky(reruns=1)\n"
    "def test_it(): tries.append(1); assert len(tries) == 2",
    "skips": "def test_a(): pass\ndef test_it(): pytest.skip('no root')",
    "skips-as-listed": "def test_a(): pass\ndef test_it(): pytest.skip('listed')",
    "skips-a-file": "pytest.skip('no Ceph', allow_module_level=True)",
    "empty": "",
}
PASSED = {"test": "a", "when": "call", "outcome": "passed", "seconds": 1, "reason": ""}
PASS = f"echo '{json.dumps(PASSED)}' >${{REPORT#*=}}"


@pytest.fixture
def tree(tmp_path, monkeypatch):
    monkeypatch.delenv("CALAMARI_SEED", raising=False)
    place = tmp_path / "tree"
    subprocess.run(["git", "init", "-q", place], check=True)
    commit_file(place, "first")
    return place


def commit_file(tree, name):
    (tree / name).parent.mkdir(parents=True, exist_ok=True)
    (tree / name).touch()
    git = ["git", "-C", tree, "-c", "user.name=test", "-c", "user.email=test@example.com"]
    subprocess.run([*git, "add", name], check=True)
    subprocess.run([*git, "commit", "-q", "-m", name], check=True)


def check_of(tree, jobs, resume=False):
    return Check(jobs, tree, tree.parent / "logs", tree.parent / "record.json", resume)


def recorded(tree):
    return json.loads((tree.parent / "record.json").read_text())


@pytest.mark.thorough
def test_a_failure_a_retry_and_an_unlisted_skip_each_fail_and_stop_no_other_job(tree):
    commit = check_of(tree, []).record["commit"]
    given = {"PYTHONPATH": str(TREE), "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"}
    jobs = []
    for name, text in SAMPLES.items():
        file = tree.parent / f"test_{name}.py"
        file.write_text(f"import os, pytest\nCOMMIT = {commit!r}\n{text}\n")
        command = f"{sys.executable} -m pytest -p pytest_rerunfailures $REPORT {file}"
        jobs.append(Job("samples", name, command, 1, given, ("listed",)))
    check = check_of(tree, jobs)
    check.run(jobs, 1)
    assert recorded(tree)["result"] == "unfinished"
    assert not check.finish()
    record = recorded(tree)
    assert (record["commit"], record["result"]) == (commit, "failed")
    first = {
        name: (job["problems"] or [""])[0].split(":")[0] for name, job in record["jobs"].items()
    }
    assert first == {
        "fails": "failed",
        "passes": "",
        "retried": "retried",
        "skips": "skipped, and not listed",
        "skips-as-listed": "",
        "skips-a-file": "skipped, and not listed",
        "empty": "It exited with status 5",
    }


def test_a_job_that_hangs_is_ended_and_fails(tree, monkeypatch):
    monkeypatch.setattr(Job, "limit", 0.2)
    jobs = [Job("samples", "hangs", "exec sleep 600", 1)]
    check_of(tree, jobs).run(jobs, 1)
    assert "time limit" in recorded(tree)["jobs"]["hangs"]["problems"][0]


@pytest.mark.parametrize("changed", [False, True])
def test_only_committed_code_passes(tree, changed):
    if changed:
        (tree / "new.py").touch()
    jobs = [Job("samples", "passes", PASS, 1)]
    check = check_of(tree, jobs)
    check.run(jobs, 1)
    assert check.finish() != changed


def test_the_jobs_name_files_and_tests_that_exist():
    jobs = *JOBS, *REPEATED_ON_18
    named = {word for job in jobs for word in job.command.split() if word.startswith("tests/")}
    assert named
    for word in named:
        path, _, test = word.partition("::")
        files = list(TREE.glob(path))
        assert files, word
        assert not test or f"def {test.partition('[')[0]}(" in files[0].read_text(), word


def test_jobs_that_are_new_or_have_failed_run_before_longer_ones(tree):
    results = {"passed": {"result": "passed"}, "failed": {"result": "failed"}}
    (tree.parent / "record.json").write_text(json.dumps({"jobs": results}))
    order = tree.parent / "order"
    minutes = {"passed": 3, "new": 1, "failed": 2}
    jobs = [Job("samples", name, f"echo {name} >>{order}", it) for name, it in minutes.items()]
    check_of(tree, jobs).run(jobs, 1)
    assert order.read_text().split() == ["failed", "new", "passed"]


def test_an_interrupted_check_is_resumed_only_on_the_same_code(tree):
    ran = tree.parent / "ran"
    jobs = [Job("samples", name, f"echo {name} >>{ran}", 1) for name in ("first", "second")]
    check_of(tree, jobs).run(jobs[:1], 1)
    check_of(tree, jobs, resume=True).run(jobs, 1)
    assert ran.read_text().split() == ["first", "second"]
    assert recorded(tree)["jobs"]["first"]["result"] == "failed"
    (tree / "code.py").touch()
    with pytest.raises(SystemExit, match="not that of this code"):
        check_of(tree, jobs, resume=True)


@pytest.mark.parametrize("file", ["code.py", "tests/release_check/jobs.py", "tests/releases/a.txt"])
def test_a_change_of_the_product_or_of_what_it_must_pass_needs_a_new_check(tree, file):
    check_of(tree, [])
    commit_file(tree, file)
    with pytest.raises(SystemExit, match="not that of this code"):
        check_of(tree, [], resume=True)


def test_a_failed_job_runs_again_after_a_test_is_corrected_and_its_failure_stays_on_record(tree):
    def finished(resume):
        check = check_of(tree, jobs, resume)
        check.run(jobs, 1)
        return check.finish()

    ran = tree.parent / "ran"
    ends = {"good": "true", "bad": "test -e tests/test_it.py"}
    jobs = [Job("samples", it, f"echo {it} >>{ran}; {PASS}; {end}", 1) for it, end in ends.items()]
    assert not finished(resume=False)
    commit_file(tree, "tests/README.md")
    assert not finished(resume=True)
    commit_file(tree, "tests/test_it.py")
    check_of(tree, jobs, resume=True)  # and is interrupted
    assert finished(resume=True)
    assert ran.read_text().split() == ["good", "bad", "bad"]
    first, (good, bad) = recorded(tree)["commit"], recorded(tree)["jobs"].values()
    assert good["commit"] == first != bad["commit"]
    assert bad["earlier_failures"] == {first: ["It exited with status 1"]}
