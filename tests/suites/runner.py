"""Runs units in several pytest processes at once, and then repeats the failed tests alone."""

from __future__ import annotations

import itertools
import math
import os
import sys
import time
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from .batches import Batch, divide
from .cpu_watch import CpuWatch
from .declarations import SMOKE, Unit, file_of
from .inputs import git
from .process import Process
from .recording import Recording
from .status import Status

PYTEST = (sys.executable, "-m", "pytest", "-v", "--report={report}")
POLL_SECONDS = 0.2
ALWAYS_AT_ONCE = 2


@dataclass
class Job:
    """A batch that has been started."""

    batch: Batch
    recording: Recording
    process: Process
    report_size: int = 0
    has_ended: bool = False

    def save_results(self) -> None:
        size = self.process.report.stat().st_size
        if self.process.poll() is not None:
            self.recording.finish(self.process)
            self.has_ended = True
        elif size != self.report_size:
            self.report_size = size
            self.recording.save_ended(self.process)


class Runner:
    """After `minutes` or `stop`, it interrupts what still runs. Those units keep their last result.

    The time limit does not apply to the first unit, or one that takes longer would never get a result.
    """

    def __init__(self, tree: Path, at_once: int, minutes: float = math.inf) -> None:
        self._tree = tree
        self._at_once = at_once
        self._deadline = time.monotonic() + 60 * minutes
        self._logs = tree / f"build/tests/{time.strftime('%Y%m%d-%H%M%S')}-{os.getpid()}"
        self._logs.mkdir(parents=True, exist_ok=True)
        self._numbers = itertools.count(1)
        commit = git(tree, "rev-parse", "HEAD")
        self._seed = int(os.environ.get("CALAMARI_SEED") or int(commit[:6], 16))
        self._cpu = CpuWatch()
        self.stopped = False

    def stop(self) -> None:
        self.stopped = True

    def make_test(self, units: Sequence[Unit]) -> bool:
        """Whether it has passed, linters included. It has the seed of continuous integration."""
        recording = Recording(self._tree, units)
        process = self._start("make-test", ["make", "test", "ARGS=--report='{report}'"], seed=0)
        print(f"make test has started, with its output in {process.log}", flush=True)
        self._wait(process)
        recording.finish(process)
        return process.poll() == 0

    def run(self, units: Sequence[Unit]) -> None:
        """With a time limit, in the given order. Otherwise the longest batches come first."""
        if not units or self._seconds_left() <= 0:
            return
        print(f"{len(units)} files are to run, with their output in {self._logs}", flush=True)
        waiting = self._batches(units)
        if self.stopped:  # during the collection
            return
        running = [self._start_batch(waiting.pop(0))]
        while waiting or running:
            left = self._seconds_left()
            if left <= 0:
                waiting.clear()
                for job in running:
                    if self.stopped or not job.recording.is_pending(units[0]):
                        job.process.interrupt()
            elif waiting and not _fits(waiting[0], left):
                waiting.pop(0)
            elif waiting and self._has_room(waiting[0], running):
                running.append(self._start_batch(waiting.pop(0)))
            for job in running:
                job.save_results()
            running = [job for job in running if not job.has_ended]
            time.sleep(POLL_SECONDS)

    def repeat_failures(self, units: Sequence[Unit]) -> None:
        """With new fixtures and the same seed, and with nothing beside them."""
        status = Status(self._tree)
        for unit in units:
            tests = status.tests_to_repeat(unit)
            if not tests or self._seconds_left() <= 0:
                continue
            in_order = status.suites[unit.suite].in_order
            names = [file_of(test) if file_of(test) in in_order else test for test in tests]
            paths = [f"tests/{unit.suite}/{name}" for name in dict.fromkeys(names)]
            recording = Recording(self._tree, [unit])
            process = self._pytest(unit, paths, status.results.of(unit).seed)
            self._wait(process)
            recording.save_repetition(process)

    def _batches(self, units: Sequence[Unit]) -> list[Batch]:
        status = Status(self._tree)
        batches = divide(units, self._shared_fixtures(units), status.suites, status.results)
        if self._deadline == math.inf:
            batches.sort(key=lambda batch: (batch.alone, -batch.seconds))
        return batches

    def _shared_fixtures(self, units: Sequence[Unit]) -> dict[str, str]:
        paths = sorted({unit.path for unit in units if unit.tier != SMOKE})
        if len(paths) < 2:
            return {}
        process = self._start("collection", [*PYTEST, "--collect-only", "-m", "slow", *paths], 0)
        self._wait(process)
        outcomes = process.outcomes().items()
        return {file_of(test): outcome.shares for test, outcome in outcomes if outcome.shares}

    def _start_batch(self, batch: Batch) -> Job:
        self._cpu.restart()
        recording = Recording(self._tree, batch.units)
        paths = [unit.path.removesuffix("*") for unit in batch.units]
        return Job(batch, recording, self._pytest(batch.units[0], paths, self._seed))

    def _has_room(self, batch: Batch, running: list[Job]) -> bool:
        if batch.alone or any(job.batch.alone for job in running):
            return not running
        if len(running) >= self._at_once:
            self._cpu.restart()
            return False
        return len(running) < ALWAYS_AT_ONCE or self._cpu.has_spare_time()

    def _pytest(self, unit: Unit, paths: Sequence[str], seed: int) -> Process:
        marks = "not long" if unit.tier == SMOKE else unit.tier
        return self._start(unit.suite, [*PYTEST, f"--ceph={unit.ceph}", "-m", marks, *paths], seed)

    def _start(self, name: str, command: Sequence[str], seed: int) -> Process:
        log = self._logs / f"{next(self._numbers):02}-{name}.log"
        return Process(command, self._tree, log, seed)

    def _wait(self, process: Process) -> None:
        while process.poll() is None:
            if self._seconds_left() <= 0:
                process.interrupt()
            time.sleep(POLL_SECONDS)

    def _seconds_left(self) -> float:
        return 0 if self.stopped else self._deadline - time.monotonic()


def _fits(batch: Batch, seconds: float) -> bool:
    """Each file's result is kept, so a batch is worth starting if an average file of it can end."""
    return batch.seconds / len(batch.units) <= seconds
