"""How full a disk of the server is, and what gives way at each stage."""

from __future__ import annotations

import shutil
from pathlib import Path
from typing import NamedTuple

MIB, GIB = 1 << 20, 1 << 30


class DiskSpace(NamedTuple):
    """Each limit is a share of a small disk, and a fixed size on a large one."""

    total: int
    free: int

    @classmethod
    def of(cls, path: Path) -> DiskSpace:
        """Raises OSError."""
        existing = next(parent for parent in (path, *path.absolute().parents) if parent.exists())
        usage = shutil.disk_usage(existing)
        return cls(usage.total, usage.free)

    @property
    def is_low(self) -> bool:
        return self.free < min(self.total // 10, 2 * GIB)

    @property
    def stops_metrics(self) -> bool:
        return self.free < min(self.total // 20, GIB // 2)

    @property
    def is_full(self) -> bool:
        return self.free < min(self.total // 100, 8 * MIB)

    @property
    def reserve(self) -> int:
        """The bytes that are kept for the database."""
        return min(self.total // 25, 32 * MIB)
