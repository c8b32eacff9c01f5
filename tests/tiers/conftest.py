"""A small repository with tests of its own, in which the real commands start the real pytest."""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path

import pytest

from . import summary
from .git import SUMMARY, git

HEADER = """\
import os, time, pytest
pytestmark = [pytest.mark.slow, {marks}]

@pytest.fixture(autouse=True)
def tries(request):
    with open("../ran", "a+") as file:
        print(request.node.name, file=file)
        file.seek(0)
        return file.read().split().count(request.node.name)

"""
PLUGINS = ("marks", "scheduling", "skips", "second_try", "recording")
FILES = {
    ".gitignore": "build\n__pycache__\n.pytest_cache\n/tests/tiers\n",
    "pytest.ini": "[pytest]\n"
    'addopts = -p xdist.plugin -p pytest_rerunfailures -m "not long"\n'
    "markers =\n slow\n smoke\n blocking\n rotating\n soak\n alone\n long\n",
    "tests/__init__.py": "",
    "tests/last-release": "00000001\n",
    "tests/conftest.py": f"pytest_plugins = {[f'tests.tiers.{name}' for name in PLUGINS]}",
}


class Project:
    def __init__(self, tree):
        self.tree = tree
        self.said = ""
        for name, text in FILES.items():
            self.write(name, text)
        for module in Path(__file__).parent.glob("*.py"):
            if not module.name.startswith(("test_", "conftest")):
                self.write(f"tests/tiers/{module.name}", module.read_text())
        git(tree, "init", "-q")

    def write(self, name, text):
        (self.tree / name).parent.mkdir(parents=True, exist_ok=True)
        (self.tree / name).write_text(text)

    def add(self, feature, marks="blocking", body="pass", tests=None):
        """Commit tests/<feature>/test_real.py with these marks, and with one test of that body."""
        header = HEADER.format(marks=", ".join(f"pytest.mark.{mark}" for mark in marks.split()))
        tests = tests or f"def test_{feature}(tries): {body}"
        self.write(f"tests/{feature}/__init__.py", "")
        self.write(f"tests/{feature}/test_real.py", header + tests)
        return self.commit()

    def commit(self):
        git(self.tree, "add", "-A")
        git(self.tree, "-c", "user.name=a", "-c", "user.email=a@example.com", "commit", "-qm.")
        return git(self.tree, "rev-parse", "HEAD")[:8]

    def start(self, *words):
        """Start a command with one worker, unless `words` ask for more."""
        return self._python("tests.tiers", words[0], "--workers=1", *words[1:])

    def __call__(self, *words):
        return self.wait_for(self.start(*words))

    def pytest(self, *words):
        return self.wait_for(self._python("pytest", *words))

    def wait_for(self, process):
        """Return its exit status, once it and the pytest that it has started have ended."""
        self.said = process.communicate(timeout=120)[0]
        return process.returncode

    def _python(self, *words):
        return subprocess.Popen(
            ["env", "--default-signal=INT", sys.executable, "-m", *words],
            cwd=self.tree,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
        )

    def ran(self):
        file = self.tree.parent / "ran"
        return file.read_text().split() if file.exists() else []

    def summary(self):
        """Return the result and the commit of each feature and tier in the release's summary."""
        rows = summary.read(self.tree / SUMMARY)
        return {(row.file.split("/")[1], row.tier): (row.result, row.commit) for row in rows}


@pytest.fixture
def project(tmp_path, monkeypatch):
    monkeypatch.setenv("PYTEST_DISABLE_PLUGIN_AUTOLOAD", "1")
    monkeypatch.delenv("CALAMARI_RESULTS", raising=False)
    monkeypatch.delenv("PYTEST_XDIST_WORKER", raising=False)
    return Project(tmp_path / "tree")
