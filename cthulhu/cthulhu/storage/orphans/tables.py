"""Reads the tables that kubectl, openstack, cinder, pvesh and qm print, and their CSV."""

from __future__ import annotations

import csv
import re
from collections.abc import Iterator
from dataclasses import dataclass, field

from ...base.yielding import yielding

FIRST = ""
"""The name under which a row also has its first cell."""
MAX_LINE = 100_000
_BORDER = re.compile(r"[-+=|\s\u2500-\u257f]+")
_BARS = "|", "│"
_SEPARATORS = "\t", ",", ";"
_KEYS = {"id", "vmid"}
_OF_KUBECTL = {"capacity", "readytouse", "reclaimpolicy", "claim"}
_HEADING = re.compile(r"\S+(?: \S+)*")


@dataclass
class Table:
    rows: list[tuple[int, dict[str, str]]] = field(default_factory=list)
    """Each with the number of its line. The keys are `plain` headings."""
    has_borders: bool = False
    is_closed: bool = False
    """A border follows its last row."""


def plain(heading: str) -> str:
    """Return `attachedto` for `Attached to`, and also for `attached_to`."""
    return re.sub(r"[^a-z0-9]", "", heading.lower())


def read(text: str) -> Table:
    """Read all tables of the text. A row before any heading has only the key `FIRST`."""
    table, headings, starts = Table(), list[str](), list[int]()
    for number, line in yielding(_lines(text)):
        if _BORDER.fullmatch(line):
            table.has_borders = table.is_closed = True
            continue
        separated = _separated(line, headings and not starts)
        words = separated or _HEADING.findall(line.replace("VMID ", "VMID  "))
        if _is_heading(names := [plain(word) for word in words[:100]]):
            headings = names
            starts = [] if separated else [found.start() for found in _HEADING.finditer(line)]
            continue
        if headings and starts and "vmid" not in headings:
            cells = [line[a:b].strip() for a, b in zip(starts, [*starts[1:], None], strict=True)]
        else:
            cells = (separated if headings or line.lstrip().startswith(_BARS) else None) or []
        first = re.split(r"[\s,;]+", line.strip(' \t"|│'), maxsplit=1)[0].strip('"')
        table.rows.append((number, dict(zip(headings, cells, strict=False)) | {FIRST: first}))
        if "vmid" in headings and starts:
            table.rows[-1][1]["vmid"] = first
        table.is_closed &= not line.lstrip().startswith(_BARS)
    return table


def _lines(text: str) -> Iterator[tuple[int, str]]:
    for number, line in enumerate(text.split("\n"), 1):
        if line.strip(' \t,;"') and len(line) < MAX_LINE:
            yield number, line.rstrip(" ")


def _is_heading(names: list[str]) -> bool:
    return bool(_KEYS & {*names}) or ("name" in names and bool(_OF_KUBECTL & {*names}))


def _separated(line: str, is_expected: object) -> list[str] | None:
    """Return the cells of a line with bars or of CSV; None for one that is aligned by spaces."""
    for bar in _BARS:
        if line.lstrip().startswith(bar):
            return [cell.strip() for cell in line.strip().strip(bar).split(bar)]
    found = [(line.find(mark), mark) for mark in _SEPARATORS if mark in line]
    if not found:
        return [line.strip(' "')] if is_expected or line.startswith('"') else None
    try:
        return [cell.strip() for cell in next(csv.reader([line], delimiter=min(found)[1]))]
    except csv.Error:
        return None
