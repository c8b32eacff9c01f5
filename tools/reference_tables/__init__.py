"""Generates docs/reference/settings.md and docs/reference/errors.md, without any daemon.

The source code decides which keys and codes exist, and gives their defaults and statuses. The TOML
file beside each generator says what they mean. `make generate` writes the pages.
"""

from __future__ import annotations

import tomllib
from collections.abc import Iterable
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[2]
PAGES = ("errors.md", "settings.md")


class Unexplained(ValueError):
    """A TOML file does not explain exactly the settings or error codes of the source code."""


def explanations(name: str) -> dict[str, Any]:
    return tomllib.loads(Path(__file__).with_name(name).read_text())


def require_same(in_source: Iterable[str], explained: Iterable[str], file: str) -> None:
    """Raises Unexplained unless the file explains exactly what the source code has."""
    wanted, present = set(in_source), set(explained)
    if wanted != present:
        raise Unexplained(
            f"tools/reference_tables/{file} is out of date. "
            f"Add {sorted(wanted - present)}, remove {sorted(present - wanted)}, "
            "and run make generate."
        )


def table(header: tuple[str, ...], rows: Iterable[tuple[str, ...]]) -> str:
    lines = [f"| {' | '.join(row)} |" for row in (header, *rows)]
    return "\n".join([lines[0], "|---" * len(header) + "|", *lines[1:]])
