"""The commands of calamari-ctl that are about the metrics' store: carbon's files and whisper's."""

from __future__ import annotations

import argparse
import os
import re
import tempfile
import time
from collections import Counter
from collections.abc import Iterator
from pathlib import Path

from cthulhu.base import installation
from cthulhu.config import Config
from cthulhu.metrics import whisper_files
from cthulhu.metrics.carbon_files import files
from cthulhu.metrics.storage_classes import storage_classes

from .errors import CommandError

SHOWN = 20
"""Findings of each kind that are listed without --all."""
FIXES = {
    "retention": "`calamari-ctl metrics resize` fixes it, keeping the points",
    "aggregation": "`calamari-ctl metrics resize` fixes it",
    "corrupt": "`calamari-ctl metrics clean` removes it",
    "empty": "`calamari-ctl metrics clean` removes it",
    "stale": "`calamari-ctl metrics clean --stale-days N` removes it",
}


def configure(options: argparse.Namespace, config: Config) -> None:
    """Write carbon's files for this server's settings."""
    changed = write_carbon_files(config)
    for path in changed:
        print(f"Wrote {path}")
    if not changed:
        print(f"{config.carbon_config} matches calamari.conf")
        return
    restart = installation.how_to("restart", config.path, "calamari-carbon")
    print(f"Now {restart}, so that carbon uses new ports and limits;")
    print("`calamari-ctl metrics check` finds series that were created with other retentions")


def write_carbon_files(config: Config) -> list[Path]:
    """Write what differs, each file at once; returns what was written. Raises CommandError."""
    directory = config.carbon_config
    wanted = files(config)
    written = []
    try:
        directory.mkdir(parents=True, exist_ok=True)
        for name, text in wanted.items():
            path = directory / name
            if not path.exists() or path.read_text() != text:
                _replace(path, text)
                written.append(path)
    except OSError as error:
        raise CommandError(f"Carbon's files cannot be written: {error}") from error
    return written


def _replace(path: Path, text: str) -> None:
    descriptor, temporary = tempfile.mkstemp(dir=path.parent, prefix=f".{path.name}.")
    with os.fdopen(descriptor, "w") as file:
        file.write(text)
        os.fchmod(descriptor, 0o644)
    Path(temporary).replace(path)


def check(options: argparse.Namespace, config: Config) -> None:
    """Compare all whisper files with their storage class. CommandError when one is not as it should."""
    found: Counter[str] = Counter()
    total = 0
    days = config.archive_after_days if options.stale_days is None else options.stale_days
    for finding, series in _findings(options, config, days):
        total += 1
        if finding is None:
            continue
        found[finding.problem] += 1
        if options.all or found[finding.problem] <= SHOWN:
            print(f"{finding.problem:<12} {series} {finding.text}")
    print(f"{total} series in {config.whisper_path}")
    for problem, count in sorted(found.items()):
        print(f"{count} {problem}: {FIXES[problem]}")
    wrong = sum(found[problem] for problem in ("corrupt", "retention", "aggregation"))
    if wrong:
        raise CommandError(f"{wrong} of {total} series do not match calamari.conf")


def _findings(
    options: argparse.Namespace, config: Config, stale_days: float
) -> Iterator[tuple[whisper_files.Finding | None, str]]:
    classes = storage_classes(config.metrics_interval)
    stale_before = time.time() - stale_days * 86400 if stale_days else 0.0
    for path, series in whisper_files.series_files(config.whisper_path, options.prefix):
        yield whisper_files.examine(path, series, classes, stale_before), series


def resize(options: argparse.Namespace, config: Config) -> None:
    """Give every series the retention and aggregation of its class; carbon may run meanwhile."""
    changed = 0
    wrong: list[tuple[Path, str]] = []
    for finding, series in _findings(options, config, 0):
        if finding is not None and finding.problem == "retention":
            wrong.append((finding.path, series))
        elif finding is not None and finding.problem == "aggregation":
            whisper_files.set_aggregation(finding.path, series)
            changed += 1
    classes = storage_classes(config.metrics_interval)
    resized = 0
    try:
        for series in whisper_files.resize(wrong, classes, config.preallocate):
            resized += 1
            if options.verbose:
                print(f"resized {series}")
    except OSError as error:
        raise CommandError(
            f"Stopped after {resized} of {len(wrong)} series: {error}. "
            "Nothing is lost; run it again when that is fixed"
        ) from error
    print(f"Resized {resized} series, gave {changed} another aggregation")


def top(options: argparse.Namespace, config: Config) -> None:
    """Disk usage by subtree."""
    found = whisper_files.usage(config.whisper_path, options.prefix, options.depth)
    rows = sorted(found.items(), key=lambda row: (-row[1].bytes, row[0]))
    for subtree, one in rows[: options.limit]:
        age = max(0.0, time.time() - one.newest)
        print(f"{one.bytes:>16,} {one.series:>9,} {age:>9.0f} s  {subtree}")
    count = sum(one.series for one in found.values())
    size = sum(one.bytes for one in found.values())
    print(f"{size:>16,} {count:>9,} series in {len(found)} subtrees")


def clean(options: argparse.Namespace, config: Config) -> None:
    """Remove files that are corrupt, empty or (with --stale-days) without a point for so long."""
    removed = 0
    for finding, series in _findings(options, config, options.stale_days or 0):
        if finding is None or finding.problem not in ("corrupt", "empty", "stale"):
            continue
        removed += 1
        print(f"{finding.problem:<12} {series} {finding.text}")
        if options.yes_i_am_sure:
            whisper_files.remove(config.whisper_path, finding.path)
    if options.yes_i_am_sure:
        print(f"Removed {removed} files")
    elif removed:
        print(f"{removed} files would be removed. Add --yes-i-am-sure if that is what you want")
    else:
        print("There is nothing to remove")


def subtree(text: str) -> str:
    """An argument of the command line: the beginning of series' names."""
    if text and not re.fullmatch(r"[A-Za-z0-9_-]+(\.[A-Za-z0-9_-]+)*", text):
        raise ValueError(text)
    return text


def positive(text: str) -> float:
    """An argument of the command line: a number above 0."""
    value = float(text)
    if value <= 0:
        raise ValueError(text)
    return value


def whole(text: str) -> int:
    """An argument of the command line: a whole number above 0."""
    value = int(text)
    if value <= 0:
        raise ValueError(text)
    return value
