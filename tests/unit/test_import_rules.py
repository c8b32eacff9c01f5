"""The import rules that import-linter cannot express."""

from __future__ import annotations

import ast
import importlib
from pathlib import Path

import grimp
import msgspec
import pytest

import cthulhu
from calamari_rest import resources

PRODUCT = (
    "cthulhu",
    "salt_gateway",
    *(f"calamari_{name}" for name in ("rest", "web", "ctl", "agent", "diamond", "demo", "sim")),
    "calamari_client",
)
HTTP_PARTS = ("django.http", "django.urls", "django.views", "django.shortcuts", "django.template")
FACES = sorted(Path(resources.__file__).parent.glob("[a-z]*.py"))
SOURCES = sorted(Path(cthulhu.__file__).parent.rglob("*.py"))


def imported_by(source: Path) -> set[str]:
    names: set[str] = set()
    for node in ast.walk(ast.parse(source.read_text())):
        if isinstance(node, ast.Import):
            names |= {alias.name for alias in node.names}
        elif isinstance(node, ast.ImportFrom) and node.module and not node.level:
            names |= {node.module, *(f"{node.module}.{alias.name}" for alias in node.names)}
    return names


@pytest.mark.parametrize("source", SOURCES, ids=lambda path: path.name)
def test_cthulhu_never_imports_djangos_http_parts(source: Path) -> None:
    assert not {name for name in imported_by(source) if name.startswith(HTTP_PARTS)}


@pytest.mark.parametrize("face", FACES, ids=lambda path: path.stem)
def test_an_endpoint_imports_only_rows_from_its_backend(face: Path) -> None:
    for name in imported_by(face):
        module, _, member = name.rpartition(".")
        if module == "cthulhu.resources":
            assert member == face.stem
        if module.startswith("cthulhu.resources."):
            row = getattr(importlib.import_module(module), member)
            assert issubclass(row, msgspec.Struct)


@pytest.mark.thorough
def test_no_import_cycle_has_more_than_three_files_or_leaves_its_package() -> None:
    """Type-only imports and imports inside functions count."""
    graph = grimp.build_graph(*PRODUCT, cache_dir=None)
    for module in graph.modules:
        cycle = graph.find_upstream_modules(module) & graph.find_downstream_modules(module)
        cycle = cycle | {module} if cycle else cycle
        assert len(cycle) <= 3, cycle
        assert len({name.rpartition(".")[0] for name in cycle}) <= 1, cycle
