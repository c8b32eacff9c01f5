"""Samples the memory, threads and open files of each process, and judges whether they are level.

A figure is level if that of the run's last quarter exceeds that of the third by no more than
`allowance`. For memory, a quarter's figure is the median of its samples. For counts it is the
minimum: jobs, streams and passing connections add to them for a while, but a leak raises that too.
"""

from __future__ import annotations

import contextlib
import statistics
import time
from collections import Counter, defaultdict
from collections.abc import Callable, Iterable

import psutil

from ..report import Report

RSS, PSS, ANONYMOUS = MEMORY = "RSS, MB", "PSS, MB", "anonymous memory, MB"
THREADS, FILES, CHILDREN = "threads", "open files", "children"
JUDGED = (ANONYMOUS, THREADS, FILES, CHILDREN)
"""RSS and PSS are only reported. They fall when the kernel drops pages of files, or when other
processes map them, and that could hide a leak."""
QUARTERS = 4
LASTING_SECONDS = 120
"""A younger child is taken for a job. One that was never ended or reaped gets older."""


def allowance(figure: str, before: float) -> float:
    """Return by how much a figure may rise: 1 % or 1 MB of memory, one thread, two files."""
    return {ANONYMOUS: max(1.0, before / 100), THREADS: 1, FILES: 2, CHILDREN: 0}[figure]


def _is_lasting(process: psutil.Process) -> bool:
    return time.time() - process.create_time() >= LASTING_SECONDS


def _title_of(process: psutil.Process) -> str:
    """Return the last word of its command line that is no number, path or option."""
    words = " ".join(process.cmdline()).split()
    return next((word for word in reversed(words) if word[0].isalpha()), "child")


def _figures_of(process: psutil.Process) -> dict[str, float]:
    memory = process.memory_full_info()
    return {
        RSS: memory.rss / 2**20,
        PSS: memory.pss / 2**20,
        ANONYMOUS: (memory.rss - memory.shared) / 2**20,
        THREADS: process.num_threads(),
        FILES: process.num_fds(),
        CHILDREN: sum(map(_is_lasting, process.children())),
    }


class Levels:
    """`pids` yields each process with the name of its service, the service's first one first."""

    def __init__(self, pids: Callable[[], Iterable[tuple[str, int]]], seconds: float) -> None:
        self._pids, self._seconds = pids, seconds
        self._began = time.monotonic()
        self._samples: dict[str, dict[int, list[Counter[str]]]] = {}
        """By the name of the process, and then by quarter."""
        self._first_pids: dict[str, set[int]] = defaultdict(set)

    def sample(self) -> None:
        quarter = int(QUARTERS * (time.monotonic() - self._began) / self._seconds)
        found: dict[str, Counter[str]] = defaultdict(Counter)
        for service, pid in self._pids():
            with contextlib.suppress(psutil.NoSuchProcess):
                process = psutil.Process(pid)
                if service not in found:
                    self._first_pids[service].add(pid)
                    figures = _figures_of(process)
                    found[service].update(figures)
                elif _is_lasting(process):
                    figures = _figures_of(process)
                    found[f"{service}, {_title_of(process)}"].update(figures)
        for name, totals in found.items():
            self._samples.setdefault(name, {}).setdefault(quarter, []).append(totals)

    def add_to(self, report: Report) -> None:
        # Any other was a job that hung for a while, or is counted as a child of its parent
        names = [name for name, quarters in self._samples.items() if quarters.keys() >= {2, 3}]
        for name in sorted(names):
            figures = {figure: self._by_quarter(name, figure) for figure in (RSS, PSS, *JUDGED)}
            report.rows[f"{name}, by quarter"] = figures
        for figure in JUDGED:
            rising = [name for name in names if not self._is_level(name, figure)]
            report.rows[f"not level: {figure}"] = rising
            report.aim(f"level in the second half: {figure}", not rising)
        restarted = [name for name, pids in self._first_pids.items() if len(pids) > 1]
        report.aim("no service was restarted", not restarted)

    def _is_level(self, name: str, figure: str) -> bool:
        *_, third, last = self._by_quarter(name, figure)
        return last - third <= allowance(figure, third)

    def _by_quarter(self, name: str, figure: str) -> list[float]:
        """Return the figure of each quarter; 0 if the process did not exist then."""
        found: list[float] = []
        for quarter in range(QUARTERS):
            values = [sample[figure] for sample in self._samples[name].get(quarter, ())] or [0]
            found.append(round(statistics.median(values), 1) if figure in MEMORY else min(values))
        return found
