"""Every slow test is in a tier, and its marks say on which Ceph."""

from __future__ import annotations

import pytest

pytestmark = pytest.mark.thorough

CASES = """\
@pytest.mark.smoke(cases="a")
@pytest.mark.parametrize("case", ["a", "b1", "c"])
def test_cases(case): pass

@pytest.mark.rotating
def test_repetition(): pass

@pytest.mark.soak
def test_more(): pass
"""


def test_a_slow_test_in_no_tier_and_a_mistyped_mark_fail_the_collection(project):
    project.add("rbd", marks="")
    project.add("s3", marks="rotating('ceph19')")
    project.add("nfs", marks="blocking smoke(cases='renamed')")
    project.add("sso", marks="blocking(case='a')")
    project.add("osds", marks="blocking rotating")
    project.write("tests/api/test_quick.py", "import pytest\n@pytest.mark.smoke\ndef test_a(): 0")
    assert project.pytest("--collect-only") != 0
    assert "test_rbd is marked slow, but is in no tier" in project.said
    assert "rotating cannot name ceph19" in project.said
    assert "smoke names the cases renamed, but no slow test" in project.said
    assert "both blocking and rotating on installed" in project.said
    assert "blocking has no keyword case" in project.said
    assert "has the mark smoke, but no test that is marked slow" in project.said
    assert project("release-check", "--only", "rbd") == 2
    assert "is in no tier" in project.said


@pytest.mark.parametrize(
    ("options", "expected"),
    [
        ([], ["test_cases[a]"]),
        (["--tier=blocking"], ["test_cases[a]", "test_cases[c]"]),
        (["--tier=rotating"], ["test_cases[b1]", "test_repetition"]),
    ],
)
def test_a_mark_with_cases_wins_and_otherwise_that_of_the_function(project, options, expected):
    project.add("rbd", marks="blocking rotating(cases='b*') rotating('ceph18')", tests=CASES)
    assert project.pytest(*options) == 0
    assert project.ran() == expected


def test_a_run_ends_with_the_files_that_could_not_run_and_the_reasons(project):
    project.add("rbd", marks="smoke", body="pytest.skip('It needs root')")
    project.write("tests/rbd/absent.py", "import pytest\npytest.importorskip('x', reason='No x')")
    project.write("tests/rbd/test_whole.py", "from . import absent")
    assert project.pytest() == 0
    assert project.said.splitlines()[-5:-1] == [
        "It needs root",
        "  tests/rbd/test_real.py: 1 of its tests",
        "No x",
        "  tests/rbd/test_whole.py: all of its tests",
    ]
