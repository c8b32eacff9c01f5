"""Slow disks and processors: the kernel limits what the processes of a cgroup do."""

from __future__ import annotations

import os
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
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

    def add(self, pid: int) -> None:
        (self._group / "cgroup.procs").write_text(str(pid))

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

    @contextmanager
    def starved(self, pids: Sequence[int], percent: int) -> Iterator[None]:
        """Together, these processes get this much of one processor."""
        group = (ROOT / "cpu" if V1.is_dir() else ROOT) / f"{self._group.name}-cpu"
        limit = group / ("cpu.cfs_quota_us" if V1.is_dir() else "cpu.max")
        former = self._group
        if V1.is_dir():
            lines = (it.split(":") for it in Path("/proc/self/cgroup").read_text().splitlines())
            former = ROOT / "cpu" / next(it[2][1:] for it in lines if "cpu" in it[1].split(","))
        group.mkdir()
        try:
            limit.write_text(str(1000 * percent))
            for pid in pids:
                (group / "cgroup.procs").write_text(str(pid))
            yield
        finally:
            for pid in (group / "cgroup.procs").read_text().split():
                with suppress(ProcessLookupError):
                    (former / "cgroup.procs").write_text(pid)
            group.rmdir()

    def lift_all(self) -> None:
        for disk in self._limited:
            self.limit(disk, 0)

    def remove(self) -> None:
        processes.wait_until(lambda: not (self._group / "cgroup.procs").read_text(), 10)
        self._group.rmdir()
