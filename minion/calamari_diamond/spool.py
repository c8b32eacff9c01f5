"""A bounded on-disk queue of unsent points.

Each file holds lines of carbon's line protocol. Its name has its sequence number and its count of
points, so that counting needs no reads.
"""

from __future__ import annotations

import os
import re
from dataclasses import dataclass
from pathlib import Path

_NAME = re.compile(r"^(\d{12})-(\d+)\.points$")


@dataclass(frozen=True)
class Segment:
    path: Path
    number: int
    points: int
    size: int


class Spool:
    """Not thread-safe. Disk errors raise OSError."""

    def __init__(self, directory: Path, most_bytes: int) -> None:
        self.directory = directory
        self.most_bytes = most_bytes
        directory.mkdir(mode=0o700, parents=True, exist_ok=True)
        self._segments: list[Segment] = []
        for entry in os.scandir(directory):
            match = _NAME.match(entry.name)
            if match:
                size = entry.stat().st_size
                self._segments.append(Segment(Path(entry.path), int(match[1]), int(match[2]), size))
            elif entry.name.endswith(".part"):
                os.unlink(entry.path)  # from an interrupted write
        self._segments.sort(key=lambda segment: segment.number)

    @property
    def points(self) -> int:
        return sum(segment.points for segment in self._segments)

    @property
    def size(self) -> int:
        return sum(segment.size for segment in self._segments)

    def put(self, data: bytes, points: int) -> int:
        """Add a file; returns how many of the oldest points were dropped to stay in the limit."""
        number = self._segments[-1].number + 1 if self._segments else 0
        path = self.directory / f"{number:012d}-{points}.points"
        part = path.with_suffix(".part")
        part.write_bytes(data)
        part.rename(path)
        self._segments.append(Segment(path, number, points, len(data)))
        dropped = 0
        while self.size > self.most_bytes and self._segments:
            dropped += self._segments[0].points
            self.remove(self._segments[0])
        return dropped

    def oldest(self) -> Segment | None:
        return self._segments[0] if self._segments else None

    def remove(self, segment: Segment) -> None:
        segment.path.unlink(missing_ok=True)
        self._segments.remove(segment)
