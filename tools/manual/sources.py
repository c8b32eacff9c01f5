"""Adapts a copy of docs/, which is written for GitHub's Markdown, to the generator."""

from __future__ import annotations

import posixpath
import re
import shutil
from collections.abc import Iterator
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
DOCS = ROOT / "docs"
INDEX = "README.md"
INCLUDED = {"CHANGELOG.md": "changelog.md", "conf/lab.yaml": "lab.md"}
"""The files outside docs/ that operators need, each with its page."""
FOR_DEVELOPERS = "Develop Calamari"
RULES = "reference/rules/"
NOT_SEARCHED = "---\nsearch:\n  exclude: true\n---\n"

_LINK = re.compile(r"\[(?P<text>[^\[\]]+)\]\((?P<file>[^):#\s]+)(?P<anchor>#[^)\s]*)?\)")
_CODE_BLOCK = re.compile(r"(^ *```.*?^ *```)", re.DOTALL | re.MULTILINE)
_LIST_MARKER = re.compile(r" *(?:[-*]|\d+\.) ")


def sidebar() -> dict[str, list[str]]:
    """Return the headings of the index, each with the pages that it lists."""
    groups = {}
    index = _page(f"docs/{INDEX}", INDEX)
    for section in index.split("\n## ")[1:]:
        heading, _, body = section.partition("\n")
        if pages := [link["file"] for link in _LINK.finditer(body) if not link["anchor"]]:
            groups[heading] = pages
    return groups


def copy_to(directory: Path) -> None:
    shutil.copytree(DOCS, directory)
    groups = sidebar()
    # Matches in the internals and in the API's sample replies would hide those for operators
    del groups[FOR_DEVELOPERS]
    searched = {INDEX}.union(*groups.values())
    names = [str(file.relative_to(DOCS)) for file in DOCS.rglob("*.md")]
    pages = {f"docs/{name}": name for name in names} | INCLUDED
    for source, name in pages.items():
        is_searched = name in searched or name.startswith(RULES)
        header = "" if is_searched else NOT_SEARCHED
        (directory / name).write_text(header + _page(source, name), encoding="utf-8")


def _page(source: str, name: str) -> str:
    text = (ROOT / source).read_text(encoding="utf-8")
    if source.endswith(".yaml"):
        return f"# {source}\n\n```yaml\n{text}```\n"
    parts = _CODE_BLOCK.split(text)
    parts[::2] = [_prose(it, source, name) for it in parts[::2]]
    return "\n".join(_with_wide_lists("".join(parts))) + "\n"


def _prose(text: str, source: str, name: str) -> str:
    # GitHub needs a backslash before a bar in a table's code. Python-Markdown would print it
    text = re.sub(r"`[^`]*`", lambda code: code[0].replace(r"\|", "|"), text)
    return _LINK.sub(lambda link: _moved(link, source, name), text)


def _moved(link: re.Match[str], source: str, name: str) -> str:
    """Return a link of the file `source` for the page `name`, or text if it leaves the manual."""
    target = posixpath.normpath(posixpath.join(posixpath.dirname(source), link["file"]))
    if target not in INCLUDED and not target.startswith("docs/"):
        return f"{link['text']} (`{target}` in the source code)"
    page = INCLUDED.get(target, target.removeprefix("docs/"))
    relative = posixpath.relpath(page, posixpath.dirname(name) or ".")
    return f"[{link['text']}]({relative}{link['anchor'] or ''})"


def _with_wide_lists(text: str) -> Iterator[str]:
    """Yield the lines with lists as Python-Markdown needs them.

    GitHub aligns an item's content with its first word. Python-Markdown needs four spaces for each
    level, and an empty line between a paragraph and the next item.
    """
    open_items: list[int] = []  # the column of each one's content
    in_code = False
    follows_item = False
    for line in text.splitlines():
        content = line.lstrip()
        if not content:
            follows_item = False
            yield ""
            continue
        while open_items and len(line) - len(content) < open_items[-1]:
            open_items.pop()
        indented = "    " * len(open_items) + line[max(open_items, default=0) :]
        if content.startswith("```"):
            in_code = not in_code
        elif not in_code and (marker := _LIST_MARKER.match(line)):
            if not follows_item:
                yield ""
            follows_item = True
            open_items.append(marker.end())
        yield indented
