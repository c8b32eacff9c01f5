"""The manual, the web UI and the product's messages use Ceph's terms (CONTRIBUTING.md)."""

from __future__ import annotations

import ast
import re
from pathlib import Path

import pytest

pytestmark = pytest.mark.thorough

ROOT = Path(__file__).resolve().parents[2]
RETIRED = re.compile(
    r"\b(wish(es|ed)?|errands?|birth|cradle|outlook|anew|breathing|patience|last words|no majority"
    r"|stands still|only reports|pretend|(\d|two|three|four|all|of|its) copies)\b",
    re.IGNORECASE,
)
KEPT = ("aliases.py", "glossary.md", "start_osd.py", "mgr_bcrypt.py")
"""They list earlier names, or are compared with the files that earlier releases left on hosts."""
LEGEND = "with all copies"
"""The key of a translation, in the API's graph catalogue."""


def sentences(path: Path) -> list[str]:
    if path.suffix != ".py":
        return path.read_text().splitlines()
    nodes = ast.walk(ast.parse(path.read_text()))
    texts = (node.value for node in nodes if isinstance(node, ast.Constant))
    return [text for text in texts if isinstance(text, str) and " " in text]


@pytest.mark.parametrize(
    "pattern",
    [
        *("*.md", "docs/**/*.md", "webapp/ui/src/i18n/en/*.json", "webapp/calamari_*/**/*.py"),
        "api/**/*.py",
        "client/**/*.py",
        "cthulhu/**/*.py",
        "rest-api/**/*.py",
        "salt/**/*.py",
        "minion/**/*.py",
        "demo/**/*.py",
    ],
)
def test_no_retired_word_is_used(pattern: str) -> None:
    paths = [path for path in ROOT.glob(pattern) if path.name not in KEPT]
    assert paths
    found = [
        f"{path.relative_to(ROOT)}: {match[0]}"
        for path in paths
        for text in sentences(path)
        if (match := RETIRED.search(text.replace(LEGEND, "")))
    ]
    assert not found
