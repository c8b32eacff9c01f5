"""Slow disks: the kernel limits what the processes of one cgroup do on a loop device."""

from __future__ import annotations

import os
from pathlib import Path

from calamari_demo import processes

ROOT = Path("/sys/fs/cgroup")
V1 = ROOT / "blkio"


class Throttle:
    @staticmethod
    def unmet_prerequisite() -> str | None:
        given = ROOT / "cgroup.subtree_control"
        has_io = V1.is_dir() or (given.exists() and "io" in given.read_text().split())
        return None if has_io else "Slow disks need the cgroup controller for block I/O"

    def __init__(self) -> None:
        self._group = (V1 if V1.is_dir() else ROOT) / f"calamari-lab-{os.getpid()}"
        self._group.mkdir()
        self._limited: set[str] = set()

    @property
    def entrance(self) -> list[str]:
        return ["sh", "-c", 'echo $$ >"$0" && exec "$@"', str(self._group / "cgroup.procs")]

    def limit(self, disk: str, iops: int) -> None:
        """Reads and writes have this limit each. 0 lifts it."""
        assert disk.startswith("loop")
        device = Path("/sys/block", disk, "dev").read_text().strip()
        self._limited.add(disk)
        if V1.is_dir():
            for way in ("read", "write"):
                (self._group / f"blkio.throttle.{way}_iops_device").write_text(f"{device} {iops}")
        else:
            most = iops or "max"
            (self._group / "io.max").write_text(f"{device} riops={most} wiops={most}")

    def lift_all(self) -> None:
        for disk in self._limited:
            self.limit(disk, 0)

    def remove(self) -> None:
        processes.wait_until(lambda: not (self._group / "cgroup.procs").read_text(), 10)
        self._group.rmdir()
