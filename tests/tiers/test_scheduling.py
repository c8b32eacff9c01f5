"""Workers start as few stacks as they can, and every test still runs once."""

from __future__ import annotations

import pytest

from .scheduling import MAX_WAITING_FILES_PER_STACK

pytestmark = [pytest.mark.slow, pytest.mark.blocking]

CONFTEST = """\
import pytest
pytest_plugins = ["tests.tiers.scheduling"]

@pytest.fixture(scope="session")
def ceph():
    with open("../ran", "a") as file:
        print("stack", file=file)
"""


def run_on_three_workers(project, on_stack, others):
    project.write("tests/conftest.py", CONFTEST)
    for number in range(on_stack):
        project.write(f"tests/test_real_{number}.py", "def test_it(ceph): pass")
    for number in range(others):
        project.write(f"tests/test_quick_{number}.py", "def test_it(): pass")
    project.pytest("-n3", "--dist=loadfile", "--no-loadscope-reorder")
    return project.said


@pytest.mark.parametrize(
    ("on_stack", "others", "stacks"),
    [(0, 5, 0), (1, 0, 1), (8, 0, 1), (8, 8, 1), (MAX_WAITING_FILES_PER_STACK + 5, 0, 2)],
)
def test_a_second_stack_starts_only_for_many_files(project, on_stack, others, stacks):
    assert f" {on_stack + others} passed" in run_on_three_workers(project, on_stack, others)
    assert project.ran() == ["stack"] * stacks


def test_another_worker_goes_on_after_the_one_with_the_stack_has_crashed(project):
    crash = """\
import os
def test_it(ceph):
    if open("../ran").read().count("stack") == 1:
        os._exit(1)
"""
    project.write("tests/test_crash.py", crash)
    assert "1 failed, 9 passed" in run_on_three_workers(project, on_stack=8, others=0)
