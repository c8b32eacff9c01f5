"""CPU and memory usage of our processes."""

from __future__ import annotations

from pathlib import Path

import psutil

from calamari_demo import processes


def pids(directory: Path, name: str) -> list[int]:
    """The processes started as `name` of `directory`, and their descendants."""
    return [process.pid for process in processes.find(directory) if process.name == name]


def cpu_seconds(directory: Path, name: str) -> float:
    """Their CPU time, including that of children that have exited."""
    return sum(map(processes.cpu_seconds, pids(directory, name)))


def memory(pid: int) -> tuple[float, float]:
    """RSS and PSS in MB; zeros when the process has ended."""
    try:
        info = psutil.Process(pid).memory_full_info()
    except psutil.Error:
        return 0.0, 0.0
    return info.rss / 2**20, info.pss / 2**20
