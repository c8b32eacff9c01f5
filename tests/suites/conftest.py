"""A small repository with suites of its own, in which the real runner starts the real pytest."""

from __future__ import annotations

import signal
import sys
from pathlib import Path

import pytest

from . import __main__ as commands
from .inputs import git
from .results import Results

SAMPLE = """\
import os, time, pytest
pytestmark = pytest.mark.slow

@pytest.fixture(autouse=True)
def tries(request):
    with open("../ran", "a+") as file:
        print(request.node.name, file=file)
        file.seek(0)
        return file.read().split().count(request.node.name)

"""
FILES = {
    ".gitignore": "build\n__pycache__\n.pytest_cache\n/tests/suites\n",
    "Makefile": f"test:\n\t{sys.executable} -m pytest -m 'not long' $(ARGS)\n",
    "pytest.ini": "[pytest]\naddopts = --ignore=tests/suites\n"
    "markers =\n slow\n smoke\n blocking\n rotating\n long\n",
    "core.py": "",
    "tests/__init__.py": "",
    "tests/conftest.py": 'pytest_plugins = ["tests.suites.selection", "tests.suites.measuring"]',
}


class Project:
    def __init__(self, tree, capsys):
        self.tree = tree
        self._capsys = capsys
        for name, text in FILES.items():
            self.write(name, text)
        (tree / "tests/suites").mkdir()
        for module in Path(__file__).parent.glob("*.py"):
            (tree / "tests/suites" / module.name).symlink_to(module)
        git(tree, "init", "-q")

    def write(self, name, text):
        (self.tree / name).parent.mkdir(parents=True, exist_ok=True)
        (self.tree / name).write_text(text)

    def add_suite(self, name, tier="blocking", tests=None, more=""):
        """Its input is `<name>.py`, and its slow tests are in test_real.py."""
        tiers = "smoke" if tier == "smoke" else f"{tier}.installed"
        declaration = f'inputs = ["{name}.py"]\n{tiers} = ["test_real.py"]\n{more}'
        self.write(f"{name}.py", "")
        self.write(f"tests/{name}/__init__.py", "")
        self.write(f"tests/{name}/suite.toml", declaration)
        self.write(f"tests/{name}/test_quick.py", "def test_quick(): pass")
        self.write(f"tests/{name}/test_real.py", SAMPLE + (tests or f"def test_{name}(): pass"))
        self.commit()

    def commit(self):
        git(self.tree, "add", "-A")
        git(self.tree, "-c", "user.name=a", "-c", "user.email=a@example.com", "commit", "-qm.")

    def __call__(self, *words):
        status = commands.main(words, self.tree)
        self.said = "".join(self._capsys.readouterr())
        return status

    def ran(self):
        file = self.tree.parent / "ran"
        return file.read_text().split() if file.exists() else []

    def record(self, suite):
        return Results(self.tree).of_suite(suite)


@pytest.fixture
def project(tmp_path, monkeypatch, capsys):
    monkeypatch.setenv("PYTEST_DISABLE_PLUGIN_AUTOLOAD", "1")
    monkeypatch.delenv("MAKEFLAGS", raising=False)
    monkeypatch.setattr("tests.suites.runner.POLL_SECONDS", 0.02)
    handlers = {number: signal.getsignal(number) for number in (signal.SIGINT, signal.SIGTERM)}
    yield Project(tmp_path / "tree", capsys)
    for number, handler in handlers.items():
        signal.signal(number, handler)
