"""The releases of which something is kept here: a directory each, named after the commit or the version."""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any

import pytest

from .corrections import CAPTION, CORRECTIONS
from .withdrawn import is_withdrawn

HERE = Path(__file__).resolve().parent
REPOSITORY = HERE.parents[1]
LONG_LINE = 500


def releases_with(part: str) -> list[Path]:
    """Those whose directory has this file or directory, the oldest first: it lacks what came later."""
    found = (path.parent for path in HERE.glob(f"*/{part}"))
    return sorted(found, key=_made_at)


def _made_at(release: Path) -> str:
    """One whose data is still being recorded is the newest."""
    facts = release / "data/credentials.json"
    return str(json_of(facts)["made_at"]) if facts.exists() else "9999"


def each_release_with(part: str) -> pytest.MarkDecorator:
    return pytest.mark.parametrize("release", releases_with(part), ids=lambda path: path.name)


def lines_of(path: Path) -> list[str]:
    return path.read_text().splitlines()


def json_of(path: Path) -> Any:
    return json.loads(path.read_text())


def write_lines(path: Path, content: Mapping[str, Any]) -> None:
    """JSON with a line for each member, down to the second level, so that a difference can be read."""
    parts = []
    for key, value in content.items():
        text = json.dumps(value, ensure_ascii=False)
        if isinstance(value, dict) and len(value) > 1 and len(text) > LONG_LINE:
            inner = (
                f" {json.dumps(k)}: {json.dumps(v, ensure_ascii=False)}" for k, v in value.items()
            )
            text = "{\n" + ",\n".join(inner) + "\n}"
        parts.append(f"{json.dumps(key)}: {text}")
    path.write_text("{\n" + ",\n".join(parts) + "\n}\n")


def uncorrected(lost: Iterable[str]) -> list[str]:
    left = (line for line in lost if line not in CORRECTIONS and not CAPTION.match(line))
    return [line for line in left if not is_withdrawn(line)]


def require_nothing_lost(lost: Iterable[str], release: Path) -> None:
    """Fails with what a program written for this release misses."""
    found = uncorrected(lost)
    assert not found, (
        f"Programs written for {release.name} would miss:\n  "
        + "\n  ".join(found)
        + "\nKeep it. If it was wrong, tests/releases/corrections.py takes a line with the reason."
    )
