"""Adapts the generator's output to Calamari's web server and UI."""

from __future__ import annotations

import gzip
import hashlib
import html
import json
import os
import re
from importlib import metadata
from pathlib import Path

UNUSED = ("404.html", "sitemap.xml*", "objects.inv", "assets/stylesheets/classic/*")
COMPRESSED = (".html", ".css", ".js", ".json")
_INLINE_SCRIPT = re.compile(r"<script>(.*?)</script>", re.DOTALL)


def finish(site: Path) -> None:
    for pattern in UNUSED:
        for file in site.glob(pattern):
            file.unlink()
    for page in site.rglob("*.html"):
        text = _without_inline_scripts(page, site / "assets/javascripts")
        # Screen readers would announce an empty heading for each cell of the column
        page.write_text(text.replace("<th></th>", "<td></td>"), encoding="utf-8")
    _list_sections(site)
    _add_licence(site)
    _compress(site)


def _without_inline_scripts(page: Path, directory: Path) -> str:
    """Return the page with its scripts moved into files, as the Content-Security-Policy requires."""

    def moved(script: re.Match[str]) -> str:
        code = script[1].encode()
        file = directory / f"inline.{hashlib.sha256(code).hexdigest()[:8]}.js"
        file.write_bytes(code)
        return f'<script src="{os.path.relpath(file, page.parent)}"></script>'

    return _INLINE_SCRIPT.sub(moved, page.read_text(encoding="utf-8"))


def _list_sections(site: Path) -> None:
    """Write the headings for the UI's Ctrl-K, which does not need the whole search index."""
    items = json.loads((site / "search.json").read_bytes())["items"]
    sections = [
        {"title": _plain(it["title"]), "page": _plain(it["path"][-1]), "location": it["location"]}
        for it in items
        if it["level"] == 1 or not it["location"].startswith("reference/")
    ]
    (site / "sections.json").write_text(json.dumps(sections))


def _plain(markup: str) -> str:
    return html.unescape(re.sub(r"<[^>]*>|`", "", markup))


def _add_licence(site: Path) -> None:
    """Add the licence of the theme, whose scripts and styles are shipped with the pages."""
    licence = metadata.distribution("zensical-ui").read_text("licenses/LICENSE")
    if licence is None:
        raise FileNotFoundError("The package zensical-ui has no licence file")
    (site / "assets/LICENSE").write_text(licence, encoding="utf-8")


def _compress(site: Path) -> None:
    """Write the .gz files that whitenoise sends in place of the plain ones."""
    for file in list(site.rglob("*")):
        if file.suffix in COMPRESSED:
            Path(f"{file}.gz").write_bytes(gzip.compress(file.read_bytes(), mtime=0))
