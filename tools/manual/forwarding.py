"""Keeps the addresses of sections that have moved: a browser goes on to the new place."""

from __future__ import annotations

import posixpath
import re
import tomllib
from pathlib import Path

TABLE = Path(__file__).with_name("moved.toml")


def add_to(site: Path) -> None:
    """Give each page a hidden link for each anchor that it has lost. forwarding.js follows it."""
    for name, moved in tomllib.loads(TABLE.read_text(encoding="utf-8")).items():
        page = site / name
        text = page.read_text(encoding="utf-8")
        present = set(re.findall(r'<h[1-6] id="?([^"\s>]+)', text))
        if both := sorted(present & moved.keys()):
            raise SystemExit(f"{name} has the heading {both[0]} again: remove it from {TABLE}")
        links = "".join(_link(name, anchor, target) for anchor, target in moved.items())
        page.write_text(text.replace("</article>", f"{links}</article>"), encoding="utf-8")


def _link(page: str, anchor: str, target: str) -> str:
    relative = posixpath.relpath(target, posixpath.dirname(page) or ".")
    return f'<a class="moved" id="{anchor}" href="{relative}">This section has moved.</a>'
