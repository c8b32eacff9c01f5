"""The addresses of a release's manual, which users may have saved: its pages and their headings."""

from __future__ import annotations

import re
from pathlib import Path

FILE = "manual.txt"
_HEADING = re.compile(r'<h[1-6] id="?([^"\s>]+)')


def write(manual: Path, release: Path) -> None:
    """Write a line for each page of the built manual, with its name and then its anchors."""
    pages = sorted(manual.rglob("*.html"))
    if not pages:
        raise SystemExit(f"{manual} has no pages. Build them: tools/install.sh manual")
    lines = [
        " ".join([str(page.relative_to(manual)), *_HEADING.findall(page.read_text())])
        for page in pages
    ]
    (release / FILE).write_text("".join(f"{line}\n" for line in lines))


def read(release: Path) -> list[str]:
    """Return the addresses, such as `serve.html` and `serve.html#options`."""
    addresses = []
    for line in (release / FILE).read_text().splitlines():
        page, *anchors = line.split()
        addresses += [page, *(f"{page}#{anchor}" for anchor in anchors)]
    return addresses
