"""The UI's own unit tests, its linter, its formatter and its types, run by npm."""

from __future__ import annotations

import subprocess

import pytest

from tests.fixtures.ui.browser import UI

pytestmark = [pytest.mark.slow, pytest.mark.smoke]


@pytest.mark.parametrize("script", ["test", "lint", "formatted", "typecheck"])
def test_npm_finds_nothing_wrong_with(script: str) -> None:
    run = subprocess.run(
        ["npm", "run", "--silent", script],
        cwd=UI,
        capture_output=True,
        text=True,
        timeout=240,
        check=False,
    )
    assert run.returncode == 0, run.stdout + run.stderr
