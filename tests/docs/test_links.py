"""Links between the pages, and the pages that the source code names, lead somewhere."""

from __future__ import annotations

import re
from collections import Counter
from functools import cache
from pathlib import Path

from calamari_demo import processes

ROOT = Path(__file__).resolve().parents[2]
RECORDINGS = re.compile(r"tests/(fixtures/recorded|results|releases/[^/]+)/|bench/results/")
"""They hold what earlier releases and runs said."""
CODE = re.compile(r"^ *```.*?^ *```", re.DOTALL | re.MULTILINE)
LINK = re.compile(r'\]\(([^)\s]+)\)|\bsrc(?:set)?="([^"]+)"')
MENTION = re.compile(r"(?<![\w-])docs/[\w/-]+\.md(?:#[\w-]+)?")


def git(*words: str) -> list[Path]:
    names = processes.run(["git", "-C", str(ROOT), *words]).stdout.splitlines()
    return [ROOT / name for name in names if not RECORDINGS.match(name)]


def prose(page: Path) -> str:
    return CODE.sub("", page.read_text())


@cache
def anchors(page: Path) -> set[str]:
    """As GitHub makes them: a repeated heading gets a number."""
    headings = re.findall(r"^#+ (.*)", prose(page), re.MULTILINE)
    counts = Counter(re.sub(r"[^\w -]", "", it.lower()).replace(" ", "-") for it in headings)
    return {f"{it}-{n}" if n else it for it, count in counts.items() for n in range(count)}


def exists(target: str, directory: Path, page: Path) -> bool:
    name, _, anchor = target.partition("#")
    path = (directory / name).resolve() if name else page
    return path.exists() and (not anchor or anchor in anchors(path))


def test_every_relative_link_leads_to_a_file_and_a_heading() -> None:
    links = [
        (page, "".join(groups))
        for page in git("ls-files", "*.md")
        for groups in LINK.findall(prose(page))
    ]
    assert (ROOT / "README.md", "docs/install.md") in links
    broken = [
        f"{page.relative_to(ROOT)}: {target}"
        for page, target in links
        if "://" not in target and not exists(target, page.parent, page)
    ]
    assert not broken, "\n".join(broken)


def test_every_page_that_a_file_names_exists() -> None:
    files = git("grep", "-lI", "-e", r"docs/.*\.md")
    mentions = [(file, it) for file in files for it in MENTION.findall(file.read_text())]
    assert (ROOT / "tools/install.sh", "docs/install.md") in mentions
    broken = [
        f"{file.relative_to(ROOT)}: {target}"
        for file, target in mentions
        if not exists(target, ROOT, file)
    ]
    assert not broken, "\n".join(broken)
