"""Reads the tables that kubectl, openstack, cinder, pvesh and qm print, and their CSV."""

from __future__ import annotations

import csv
import re
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import NamedTuple

from ...base.yielding import yielding
from ..rbd.owners import UUID

FIRST = ""
"""The name under which a row also has its first cell."""
MAX_LINE = 100_000
"""The rest of a longer line has no cells."""
MAX_COLUMNS = 100
_BORDER = re.compile(r"[-+=|\s\u2500-\u257f]+")
_INNER_BORDERS = "├", "╞"
_BARS = "|", "│"
_SEPARATORS = "\t", ",", ";"
_KEYS = {"id", "vmid"}
_OF_KUBECTL = {"capacity", "readytouse", "reclaimpolicy", "claim"}
_HEADING = re.compile(r"\S+(?: \S+)*")
_IDENTIFIER = re.compile(rf"{UUID}|\b\d{{3}}", re.IGNORECASE)


class Row(NamedTuple):
    number: int
    line: str
    cells: dict[str, str]
    """By their `plain` headings."""


@dataclass
class Table:
    rows: list[Row] = field(default_factory=list)
    has_borders: bool = False
    is_closed: bool = False
    """A border follows its last row."""


def plain(heading: str) -> str:
    """Return `attachedto` for `Attached to`, and also for `attached_to`."""
    return re.sub(r"[^a-z0-9]", "", heading.lower())


def read(text: str) -> Table:
    """Read all tables of the text. A row before any heading has only the key `FIRST`."""
    table, headings, starts, separator = Table(), list[str](), list[int](), ""
    for number, line in yielding(_lines(text)):
        if _BORDER.fullmatch(line):
            table.is_closed = table.has_borders and not line.lstrip().startswith(_INNER_BORDERS)
            continue
        has_bars = line.lstrip().startswith(_BARS)
        if has_bars:
            table.has_borders, table.is_closed = True, False
        # A volume or a guest may be called `id`
        if not _IDENTIFIER.search(line):
            separated = _separated(line, _separator_of(line))
            words = separated or _HEADING.findall(line.replace("VMID ", "VMID  "))
            if _is_heading(names := [plain(word) for word in words[:MAX_COLUMNS]]):
                headings, separator = names, _separator_of(line)
                aligned = [] if separated else [*_HEADING.finditer(line)]
                starts = [found.start() for found in aligned[:MAX_COLUMNS]]
                continue
        if starts and "vmid" not in headings:
            cells = [line[a:b].strip() for a, b in zip(starts, [*starts[1:], None], strict=True)]
        else:
            cells = _separated(line, separator) if headings else []
        first = re.split(r"[\s,;]+", line.strip(' \t"|│'), maxsplit=1)[0].strip('"')
        row = dict(zip(headings, cells, strict=False)) | {FIRST: first}
        if "vmid" in headings and starts:
            row["vmid"] = first
        table.rows.append(Row(number, line, row))
    return table


def _lines(text: str) -> Iterator[tuple[int, str]]:
    for number, line in enumerate(text.split("\n"), 1):
        if line.strip(' \t,;"'):
            yield number, line[:MAX_LINE].rstrip(" ")


def _is_heading(names: list[str]) -> bool:
    return bool(_KEYS & {*names}) or ("name" in names and bool(_OF_KUBECTL & {*names}))


def _separator_of(line: str) -> str:
    found = [(line.find(mark), mark) for mark in _SEPARATORS if mark in line]
    return min(found)[1] if found else ","


def _separated(line: str, separator: str) -> list[str]:
    """Return the cells of a line with bars or of CSV; none for one that is aligned by spaces."""
    for bar in _BARS:
        if line.lstrip().startswith(bar):
            return [cell.strip() for cell in line.strip().removeprefix(bar).split(bar)]
    if separator not in line and " " in line and not line.startswith('"'):
        return []
    try:
        cells = next(csv.reader([line], delimiter=separator, skipinitialspace=True))
    except csv.Error:
        return []
    return [cell.strip() for cell in cells]
