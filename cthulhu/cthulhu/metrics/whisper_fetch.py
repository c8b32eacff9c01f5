"""A faster `whisper.fetch`, usually two reads per file. Runs of points without a gap are checked by
comparing tuples of timestamps, not point by point."""

from __future__ import annotations

import logging
import os
import struct
from functools import lru_cache
from typing import NamedTuple

import whisper

log = logging.getLogger(__name__)

_METADATA = struct.Struct(whisper.metadataFormat)
_ARCHIVE = struct.Struct(whisper.archiveInfoFormat)
_POINT = struct.Struct(whisper.pointFormat)
_USUAL_ARCHIVES = 8
_HEAD = _METADATA.size + _USUAL_ARCHIVES * _ARCHIVE.size + _POINT.size
_MAX_ARCHIVES = 100
_FEW = 48
"""Runs this short are not bisected."""
_MANY = 100_000
"""More points than any of our files has: check the file's size before reading so many."""


class Corrupt(Exception):
    """The file is not a whisper file, or a part of it is missing."""


class Fetched(NamedTuple):
    """Points of one file, of the finest archive that reaches back far enough."""

    start: int
    end: int
    step: int
    values: list[float | None]
    aggregation: str
    raw_step: int
    """Seconds between two points of the finest archive."""


def fetch(path: str, start: int, end: int, now: int) -> Fetched | None:
    """Points after `start` and up to `end`; None when the file covers no part of that.

    Raises OSError, Corrupt.
    """
    descriptor = os.open(path, os.O_RDONLY | os.O_CLOEXEC)
    try:
        return _fetch(descriptor, start, end, now)
    finally:
        os.close(descriptor)


def try_fetch(path: str, start: int, end: int, now: int) -> Fetched | None:
    """Like `fetch`, but logs and returns None for an unreadable file."""
    try:
        return fetch(path, start, end, now)
    except FileNotFoundError:
        return None  # there is none yet, or it was archived a moment ago
    except (OSError, Corrupt) as error:
        log.warning("%s cannot be read: %s", path, error)
        return None


def _fetch(descriptor: int, start: int, end: int, now: int) -> Fetched | None:
    head = os.pread(descriptor, _HEAD, 0)
    try:
        kind, longest, _, count = _METADATA.unpack_from(head)
        if count > _MAX_ARCHIVES:
            raise Corrupt(f"it has {count} archives")
        if count > _USUAL_ARCHIVES:
            head = os.pread(descriptor, _METADATA.size + count * _ARCHIVE.size, 0)
        aggregation = whisper.aggregationTypeToMethod[kind]
        if not count or start > now or end < now - longest:
            return None
        start, end = max(start, now - longest), min(end, now)
        raw_step = 0
        archives = head[_METADATA.size : _METADATA.size + count * _ARCHIVE.size]
        for archive in _ARCHIVE.iter_unpack(archives):
            offset, step, points = archive
            if not step or not points:
                raise Corrupt("it has an archive without points")
            raw_step = raw_step or step
            if step * points >= now - start:
                break
    except (struct.error, KeyError) as error:
        raise Corrupt("no header of a whisper file") from error
    first = start - start % step + step
    after = end - end % step + step
    if first == after:
        after += step
    values = _values(descriptor, head, offset, step, points, first, after)
    return Fetched(first, after, step, values, aggregation, raw_step)


def _values(
    descriptor: int, head: bytes, offset: int, step: int, points: int, first: int, after: int
) -> list[float | None]:
    """An archive is a ring buffer, anchored by the timestamp of its first point. For the finest
    archive that point is already in `head`."""
    count = (after - first) // step
    base = head[offset : offset + _POINT.size]
    if len(base) < _POINT.size:
        base = os.pread(descriptor, _POINT.size, offset)
    if len(base) < _POINT.size:
        raise Corrupt("no points where an archive should be")
    oldest: int = _POINT.unpack(base)[0]
    if oldest == 0:
        return [None] * count
    begin = (first - oldest) // step % points
    stop = (after - oldest) // step % points
    expected = stop - begin if begin < stop else points - begin + stop
    if expected > _MANY and expected * _POINT.size > os.fstat(descriptor).st_size:
        raise Corrupt("an archive is shorter than its header says")
    place = offset + begin * _POINT.size
    if begin < stop:
        packed = os.pread(descriptor, expected * _POINT.size, place)
    else:
        packed = os.pread(descriptor, (points - begin) * _POINT.size, place)
        packed += os.pread(descriptor, stop * _POINT.size, offset)
    if len(packed) != expected * _POINT.size:
        raise Corrupt("an archive is shorter than its header says")
    flat = _layout(expected).unpack(packed)
    values: list[float | None] = []
    _take(flat[::2], _expected_times(first, step, expected), flat[1::2], values)
    return values


@lru_cache(maxsize=64)
def _layout(points: int) -> struct.Struct:
    return struct.Struct(f"!{'Ld' * points}")


@lru_cache(maxsize=16)
def _expected_times(first: int, step: int, count: int) -> tuple[int, ...]:
    """The timestamps of an archive without gaps; the same for all series of a query."""
    return tuple(range(first, first + count * step, step))


def _take(
    times: tuple[int, ...],
    due: tuple[int, ...],
    values: tuple[float, ...],
    into: list[float | None],
) -> None:
    """Append the values with the expected timestamps, None for the others. Bisects, because gaps
    are usually in one place: the end."""
    if times == due:
        into.extend(values)
    elif len(times) <= _FEW:
        into.extend(
            value if time == at else None
            for time, at, value in zip(times, due, values, strict=True)
        )
    else:
        half = len(times) // 2
        _take(times[:half], due[:half], values[:half], into)
        _take(times[half:], due[half:], values[half:], into)
