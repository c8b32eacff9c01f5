"""A new resource is two files: the generated ones, and what the tests ask, follow from them."""

from __future__ import annotations

import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from tools.api_reference import pages

from .test_resource_tutorial import files

pytestmark = [pytest.mark.thorough, pytest.mark.usefixtures("web_in_process")]

ROOT = Path(__file__).resolve().parents[2]
HALVES = ("api/calamari_api/resources", "cthulhu/cthulhu/resources")
COPIED = ("api", "client", "cthulhu", "docs", "rest-api", "tests", "tools", "setup.cfg")
PACKAGE_ROOTS = (".", "api", "client", "cthulhu", "rest-api")
OPERATIONS = "client/calamari_client/operations.json"

ONLY_NEW = """
def pytest_collection_modifyitems(items):
    new = [route for route in items[0].module.api_routes() if "/pg_plain" in route.url]
    assert new
    for item in items:
        if item.module.__name__.endswith("role_matrix"):
            item.module.api_routes = lambda: new
    items[:] = [item for item in items if "[" not in item.name or "pg_plain" in item.name
                or item.module.__name__.endswith("role_matrix")]
"""
"""All other resources have been tested: of tests that go through all URLs, only the new ones."""


@pytest.fixture
def tree(tmp_path: Path) -> Path:
    """The source tree with the tutorial's two files in it."""
    for entry in ROOT.iterdir():
        if entry.name not in COPIED:
            (tmp_path / entry.name).symlink_to(entry)
        elif entry.is_dir():
            shutil.copytree(
                entry, tmp_path / entry.name, ignore=shutil.ignore_patterns("__pycache__")
            )
        else:
            shutil.copy(entry, tmp_path)
    for half, text in zip(HALVES, files()[:2], strict=True):
        (tmp_path / half / "pg_plain.py").write_text(text)
    return tmp_path


@pytest.mark.slow
@pytest.mark.rotating
def test_the_tutorials_two_files_pass_the_tests_of_schema_roles_and_bad_input(tree: Path) -> None:
    (tree / "only_new.py").write_text(ONLY_NEW)
    names = (
        "api/test_schema",
        "access/test_scopes",
        "access/test_role_matrix",
        "api/test_bad_input",
    )
    command = [sys.executable, "-m", "pytest", "-q", "-p", "no:cacheprovider", "-p", "only_new"]
    run = subprocess.run(
        [*command, *(f"tests/{name}.py" for name in names)],
        cwd=tree,
        env={**os.environ, "PYTHONPATH": str(tree)},
        capture_output=True,
        text=True,
    )
    assert run.returncode == 0, run.stdout[-4000:] + run.stderr[-1000:]
    assert " passed" in run.stdout


def generated_files(tree: Path) -> dict[str, str]:
    paths = [tree / OPERATIONS, *(tree / "docs/reference").glob("*.md")]
    return {path.name: path.read_text() for path in paths}


def generate(tree: Path) -> dict[str, str]:
    """Run the recipe of `make generate` in the tree, and return the generated files by name."""
    environment = {
        "PYTHONPATH": os.pathsep.join(str(tree / root) for root in PACKAGE_ROOTS),
        "PATH": "/nonexistent",
        "CALAMARI_CONFIG": "/nonexistent",
    }
    command = [sys.executable, "-m", "tools.generate"]
    subprocess.run(command, cwd=tree, env=environment, check=True)
    return generated_files(tree)


def test_make_generate_adds_and_removes_a_resource_without_any_program_of_ceph(tree: Path) -> None:
    for binding in ("rados", "rbd", "ldap"):
        (tree / f"{binding}.py").write_text("raise ModuleNotFoundError(__name__)")
    before = generated_files(tree)

    after = generate(tree)
    changed = {name for name in after if after[name] != before.get(name)}
    assert changed == {"operations.json", "commands.md", "README.md", "pg_plain.md"}
    assert '"path": "pg_plain/{id}/command/scrub"' in after["operations.json"]
    assert "| `pg-plain scrub " in after["commands.md"]
    assert "[pg_plain](pg_plain.md)" in after["README.md"]
    assert "/pg_plain/{id}/command/scrub`" in after["pg_plain.md"]
    assert not any(pages.examples_in(after["pg_plain.md"]))

    for half in HALVES:
        (tree / half / "pg_plain.py").unlink()
    assert generate(tree) == before
