"""Lists, checks, resizes and removes whisper files. Safe while carbon-cache runs, because it locks
the files that it writes (WHISPER_LOCK_WRITES). Disk errors raise OSError."""

from __future__ import annotations

import contextlib
import fcntl
import os
import time
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any, BinaryIO

import whisper

from .storage_classes import (
    X_FILES_FACTOR,
    Archives,
    StorageClass,
    aggregation_of,
    class_of,
    retentions,
)

SUFFIX = ".wsp"
UNFINISHED = ".resize"
BATCH = 100
"""Replaced files kept open until carbon has switched to the new ones."""
SETTLE = 0.2
"""Seconds for carbon to finish a write to a replaced file."""

Points = list[tuple[int, float]]


@dataclass(frozen=True)
class Header:
    archives: Archives
    method: str
    x_files_factor: float
    size: int


@dataclass(frozen=True)
class Finding:
    """What is wrong with a file. `problem`: corrupt, retention, aggregation, empty or stale."""

    path: Path
    series: str
    problem: str
    text: str


def series_files(root: Path, prefix: str = "") -> Iterator[tuple[Path, str]]:
    """Every whisper file below `root` with the name of its series, of a subtree or all."""
    start = root.joinpath(*prefix.split(".")) if prefix else root
    if prefix and start.with_name(start.name + SUFFIX).exists():
        yield start.with_name(start.name + SUFFIX), prefix
    for directory, folders, names in os.walk(start):
        folders.sort()
        for name in sorted(names):
            if name.endswith(SUFFIX):
                path = Path(directory, name)
                yield path, series_name(root, path)


def series_name(root: Path, path: Path) -> str:
    """`<root>/servers/h/loadavg/01.wsp` → `servers.h.loadavg.01`."""
    return ".".join(path.relative_to(root).with_suffix("").parts)


def read_header(path: Path) -> Header | None:
    """None if the file is corrupt: an invalid header, or the wrong length."""
    try:
        info = whisper.info(str(path))
        size = path.stat().st_size
    except whisper.WhisperException:
        return None
    if info is None:
        raise FileNotFoundError(path)
    archives = tuple((one["secondsPerPoint"], one["points"]) for one in info["archives"])
    try:
        whisper.validateArchiveList(list(archives))
    except (whisper.WhisperException, ZeroDivisionError):
        return None
    last = info["archives"][-1]
    if last["offset"] + last["size"] != size:
        return None
    factor = round(info["xFilesFactor"], 4)
    return Header(archives, info["aggregationMethod"], factor, size)


def examine(
    path: Path, series: str, classes: tuple[StorageClass, ...], stale_before: float
) -> Finding | None:
    """A file's worst problem; None if it has none or has vanished. It is stale if not written since
    `stale_before` (epoch seconds)."""
    try:
        header = read_header(path)
        written = path.stat().st_mtime
    except FileNotFoundError:
        return None
    if header is None:
        return Finding(path, series, "corrupt", "is not a whisper file, or is truncated")
    target = class_of(classes, series)
    if header.archives != target.archives:
        text = f"has {retentions(header.archives)}, not {retentions(target.archives)}"
        return Finding(path, series, "retention", text)
    method = aggregation_of(series).method
    if (header.method, header.x_files_factor) != (method, X_FILES_FACTOR):
        text = f"is aggregated by {header.method} ({header.x_files_factor:g}), not {method}"
        return Finding(path, series, "aggregation", text)
    if written < stale_before:
        days = (time.time() - written) / 86400
        return Finding(path, series, "stale", f"has had no point for {days:.1f} days")
    if _is_empty(path, len(header.archives)):
        return Finding(path, series, "empty", "has never had a point")
    return None


def _is_empty(path: Path, archives: int) -> bool:
    """Whether no archive has a first point yet."""
    with path.open("rb") as file:
        for number in range(archives):
            file.seek(whisper.metadataSize + number * whisper.archiveInfoSize)
            offset = int.from_bytes(file.read(4), "big")
            file.seek(offset)
            if int.from_bytes(file.read(4), "big"):
                return False
    return True


def set_aggregation(path: Path, series: str) -> None:
    """Set the aggregation method in place; affects future points only."""
    whisper.LOCK = True
    whisper.setAggregationMethod(str(path), aggregation_of(series).method, X_FILES_FACTOR)


def resize(
    files: Iterable[tuple[Path, str]], classes: tuple[StorageClass, ...], preallocate: bool
) -> Iterator[str]:
    """Give files the retention of their class, keeping their points; yields the series done. Each
    is rewritten beside the old file and replaces it atomically; carbon's late writes to the old one
    are then carried over. An OSError (a full disk) leaves the affected file unchanged."""
    batch: list[_Replaced] = []
    try:
        for path, series in files:
            replaced = _Replaced.replace(path, series, class_of(classes, series), preallocate)
            if replaced is not None:
                batch.append(replaced)
            if len(batch) >= BATCH:
                yield from _carry_over(batch)
    finally:
        # Also on a full disk: the earlier files have been replaced.
        done = list(_carry_over(batch))
    yield from done


def _carry_over(batch: list[_Replaced]) -> Iterator[str]:
    if batch:
        time.sleep(SETTLE)
    while batch:
        replaced = batch.pop()
        replaced.carry_over()
        yield replaced.series


@dataclass
class _Replaced:
    """A file that has been replaced, and the old one, which carbon may still be writing to."""

    path: Path
    series: str
    old: BinaryIO
    written: int
    """The old file's mtime before it was read, in nanoseconds."""

    @classmethod
    def replace(
        cls, path: Path, series: str, target: StorageClass, preallocate: bool
    ) -> _Replaced | None:
        """None when the file is gone or corrupt."""
        try:
            # A buffer would hide the late writes of carbon from `carry_over`
            old = path.open("rb", buffering=0)
        except FileNotFoundError:
            return None
        if read_header(path) is None:
            old.close()
            return None
        before = os.fstat(old.fileno())
        new = path.with_name(path.name + UNFINISHED)
        new.unlink(missing_ok=True)
        try:
            whisper.create(
                str(new),
                list(target.archives),
                X_FILES_FACTOR,
                aggregation_of(series).method,
                sparse=not preallocate,
                useFallocate=preallocate,
            )
            for points in _all_points(old, target.archives[0][0], aggregation_of(series).method):
                whisper.update_many(str(new), points)
            new.chmod(before.st_mode & 0o777)
            os.chown(new, before.st_uid, before.st_gid)
            os.utime(new, (before.st_atime, before.st_mtime))
            new.replace(path)
        except BaseException:
            old.close()
            with contextlib.suppress(FileNotFoundError):
                new.unlink()
            raise
        return cls(path, series, old, before.st_mtime_ns)

    def carry_over(self) -> None:
        """Take over the points that were written to the old file after it was read."""
        with self.old:
            # Carbon holds the lock while it writes, and will not open this file again.
            fcntl.flock(self.old, fcntl.LOCK_EX)
            if os.fstat(self.old.fileno()).st_mtime_ns == self.written:
                return
            late = _fetch(self.old, _archives(self.old)[0], 0)
            whisper.LOCK = True
            with contextlib.suppress(FileNotFoundError), self.path.open("r+b", 0) as new:
                fcntl.flock(new, fcntl.LOCK_EX)
                finest = _archives(new)[0]
                known = {stamp for stamp, _ in _fetch(new, finest, 0)}
                step = finest["secondsPerPoint"]
                missing = [one for one in late if one[0] - one[0] % step not in known]
                if missing:
                    whisper.file_update_many(new, sorted(missing, reverse=True))


def _archives(file: BinaryIO) -> list[dict[str, int]]:
    """The archive headers of an open file, finest first."""
    header: dict[str, Any] = whisper.__dict__["__readHeader"](file)
    archives: list[dict[str, int]] = header["archives"]
    return archives


def _fetch(file: BinaryIO, archive: dict[str, int], since: int) -> Points:
    """The known points of one archive after `since`."""
    now = int(time.time())
    begin = max(since, now - archive["retention"])
    found = whisper.file_fetch(file, begin, now, now, archive["secondsPerPoint"])
    if found is None:
        return []
    (start, _, step), values = found
    return [(start + n * step, value) for n, value in enumerate(values) if value is not None]


def _all_points(file: BinaryIO, step: int, method: str) -> Iterator[Points]:
    """All points of a file, the oldest archive first; finer ones than `step` are aggregated.

    Of a coarser archive only what is older than the next finer one reaches: the rest follows
    from the finer points again.
    """
    archives = _archives(file)
    now = int(time.time())
    for number in reversed(range(len(archives))):
        archive = archives[number]
        reach = now - archives[number - 1]["retention"] if number else now + 1
        points = [(stamp, value) for stamp, value in _fetch(file, archive, 0) if stamp < reach]
        if archive["secondsPerPoint"] < step:
            points = _aggregated(points, step, method)
        if points:
            yield points


def _aggregated(points: Points, step: int, method: str) -> Points:
    slots: dict[int, list[float]] = {}
    for stamp, value in points:
        slots.setdefault(stamp - stamp % step, []).append(value)
    return [(slot, whisper.aggregate(method, values)) for slot, values in slots.items()]


@dataclass
class Usage:
    series: int = 0
    bytes: int = 0
    newest: float = 0.0


def usage(root: Path, prefix: str, depth: int) -> dict[str, Usage]:
    """Disk usage by subtree, `depth` components below `prefix`."""
    found: dict[str, Usage] = {}
    begin = len(prefix.split(".")) if prefix else 0
    for path, series in series_files(root, prefix):
        try:
            stat = path.stat()
        except FileNotFoundError:
            continue
        subtree = ".".join(series.split(".")[: begin + depth])
        one = found.setdefault(subtree, Usage())
        one.series += 1
        one.bytes += stat.st_blocks * 512
        one.newest = max(one.newest, stat.st_mtime)
    return found


def remove(root: Path, path: Path) -> None:
    """Remove a file, and the directories that it leaves empty."""
    path.unlink(missing_ok=True)
    remove_empty_parents(root, path)


def remove_empty_parents(root: Path, path: Path) -> None:
    """Remove the directories above `path`, below `root`, as long as they are empty."""
    for directory in path.parents:
        if directory == root or root not in directory.parents:
            return
        try:
            directory.rmdir()
        except OSError:
            return
