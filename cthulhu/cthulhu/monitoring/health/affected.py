"""The OSDs, PGs, pools and so on that a health check affects, parsed from its messages."""

from __future__ import annotations

import re
from collections.abc import Iterable

from calamari_api.resources.health_check import Affected

_NAME = r"[A-Za-z0-9][A-Za-z0-9_.-]*"
# `acting [1,2]` is where a PG is mapped, not what is wrong; `(mds.0)` is a rank.
_IGNORED = re.compile(r"\b(last )?acting \[[^\]]*\]|\bpeers? \[[^\]]*\]|\(mds\.\d+\)")
_PATTERNS: tuple[tuple[str, re.Pattern[str]], ...] = (
    ("pg", re.compile(r"\bpg (\d+\.[0-9a-f]+)\b")),
    ("osd", re.compile(r"\bosd\.(\d+)\b")),
    ("osd", re.compile(r"\bOSD (\d+)\b")),
    ("mon", re.compile(rf"\bmon\.({_NAME})")),
    ("mon", re.compile(rf"\bmon ({_NAME}) (?:is|has)\b")),
    ("mgr", re.compile(rf"\bmgr\.({_NAME})")),
    ("mds", re.compile(rf"\bmds\.({_NAME})")),
    ("rgw", re.compile(rf"\b(?:client\.)?rgw\.({_NAME})")),
    ("host", re.compile(rf"\bhost[ =]'?({_NAME})")),
    ("fs", re.compile(rf"\b(?:fs|filesystem) '?({_NAME})(?='? (?:is|has|mds|was)\b|')")),
)
_POOL = re.compile(
    rf"\b[Pp]ool (?:'(?P<quoted>[^']+)'|(?P<bare>{_NAME})(?= has\b| is\b| contains\b))"
)
_OSD_LIST = re.compile(r"\bosds? \[?((?:\d+,)+\d+|\d+)\]?")
_FLAGS = re.compile(r"^(?P<flags>[a-z,-]+) flag\(s\) set")
_OWN_FLAGS = re.compile(r"\bhas flags ([a-z,]+)")
_IN_MAINTENANCE = re.compile(r"(\S+) is in maintenance")


def affected(summary: str, details: Iterable[str]) -> list[Affected]:
    """Each object once, in the order in which the messages name them."""
    found: dict[Affected, None] = {}
    flags = _FLAGS.match(summary)
    if flags:
        found.update((Affected("flag", name), None) for name in flags["flags"].split(","))
    for line in [summary, *details]:
        found.update(dict.fromkeys(_in_line(line)))
    return list(found)


def host_in_maintenance(line: str) -> str | None:
    """Return the host that a line of cephadm's check HOST_IN_MAINTENANCE names."""
    found = _IN_MAINTENANCE.match(line)
    return found[1] if found else None


def _in_line(line: str) -> Iterable[Affected]:
    line = _IGNORED.sub("", line)
    for match in _POOL.finditer(line):
        yield Affected("pool", match["quoted"] or match["bare"])
    line = _POOL.sub("", line)  # the pool `default.rgw.log` is not an RGW
    for kind, pattern in _PATTERNS:
        for match in pattern.finditer(line):
            yield Affected(kind, match[1].rstrip(".:-"))
    for match in _OSD_LIST.finditer(line):
        for number in match[1].split(","):
            yield Affected("osd", number)
    for match in _OWN_FLAGS.finditer(line):
        for name in match[1].split(","):
            yield Affected("flag", name)
