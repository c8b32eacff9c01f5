"""The import rules that import-linter cannot express."""

from __future__ import annotations

import ast
from pathlib import Path

import grimp
import pytest

import cthulhu

PRODUCT = (
    "cthulhu",
    "salt_gateway",
    *(f"calamari_{name}" for name in ("rest", "web", "ctl", "agent", "diamond", "demo", "sim")),
    "calamari_api",
    "calamari_client",
)
HTTP_PARTS = ("django.http", "django.urls", "django.views", "django.shortcuts", "django.template")
SOURCES = sorted(Path(cthulhu.__file__).parent.rglob("*.py"))


def imported_by(source: Path) -> set[str]:
    names: set[str] = set()
    for node in ast.walk(ast.parse(source.read_text())):
        if isinstance(node, ast.Import):
            names |= {alias.name for alias in node.names}
        elif isinstance(node, ast.ImportFrom) and node.module and not node.level:
            names |= {node.module, *(f"{node.module}.{alias.name}" for alias in node.names)}
    return names


@pytest.mark.thorough
def test_cthulhu_never_imports_djangos_http_parts() -> None:
    imports = [(source, name) for source in SOURCES for name in imported_by(source)]
    assert imports
    assert [(source, name) for source, name in imports if name.startswith(HTTP_PARTS)] == []


@pytest.mark.thorough
def test_no_import_cycle_has_more_than_three_files_or_leaves_its_package() -> None:
    """Type-only imports and imports inside functions count."""
    graph = grimp.build_graph(*PRODUCT, cache_dir=None)
    for module in graph.modules:
        cycle = graph.find_upstream_modules(module) & graph.find_downstream_modules(module)
        cycle = cycle | {module} if cycle else cycle
        assert len(cycle) <= 3, cycle
        assert len({name.rpartition(".")[0] for name in cycle}) <= 1, cycle
