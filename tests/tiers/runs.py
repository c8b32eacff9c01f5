"""Starts pytest once for each tier and Ceph, because a process has one Ceph on its PATH."""

from __future__ import annotations

import os
import re
import signal
import subprocess
import sys
import tempfile
import time
from collections import defaultdict
from collections.abc import Sequence
from functools import cached_property
from pathlib import Path

import msgspec

from . import summary
from .git import SUMMARY, UsageError, current_commit, git, last_release
from .results import FAILED, MISSING, PASSED, Result, Results
from .units import INSTALLED, SMOKE, TIERS, Unit

PYTEST = (sys.executable, "-m", "pytest")
# pytest ends its daemons if this process is killed. A background job would inherit an ignored SIGINT.
ENDS_WITH_PARENT = ("setpriv", "--pdeathsig=INT", "env", "--default-signal=INT")
SECONDS_OF_A_NEW_FILE = 600


class Runs:
    def __init__(self, tree: Path, workers: int, second_try: bool) -> None:
        self.tree = tree
        self.results = Results(tree)
        self._workers = workers
        self._second_try = second_try
        self._released_seconds = {
            (row.file, row.tier, row.ceph): int(row.seconds)
            for row in summary.read(tree / SUMMARY)
            if row.seconds
        }

    @cached_property
    def units(self) -> list[Unit]:
        """Return the units of all files. Raise UsageError if the collection fails."""
        with tempfile.NamedTemporaryFile() as listing:
            command = [*PYTEST, "--collect-only", "-qq", "-m", "", f"--list-units={listing.name}"]
            done = subprocess.run(
                command, cwd=self.tree, env=_environment(), capture_output=True, text=True
            )
            if done.returncode:
                output = re.sub(r"(?m)^tests/\S+: \d+\n", "", done.stdout + done.stderr)
                raise UsageError(f"{output}The tests cannot be collected.")
            units = msgspec.json.decode(listing.read(), type=list[Unit])
        # A file that is skipped as a whole has no tests, and must not be forgotten
        files = {str(path.relative_to(self.tree)) for path in self.tree.glob("tests/*/test_*.py")}
        without_tests = files - {unit.file for unit in units}
        return sorted([*units, *(Unit(file, SMOKE, INSTALLED) for file in without_tests)])

    def seconds(self, unit: Unit) -> int:
        """Estimate how long the unit takes, from its last run here or in the last release."""
        result = self.results.read(unit)
        if result and result.outcome == PASSED:
            return result.seconds
        guess = 1 if unit.tier == SMOKE else SECONDS_OF_A_NEW_FILE
        return self._released_seconds.get((unit.file, unit.tier, unit.ceph), guess)

    def estimate(self, units: Sequence[Unit]) -> float:
        """Estimate the seconds that `run` takes."""
        total = 0.0
        for group in _groups(units):
            seconds = [self.seconds(unit) for unit in group]
            total += max(*seconds, sum(seconds) / self._workers)
        return total

    def run(self, units: Sequence[Unit]) -> list[Unit]:
        """Run the units, and return those that have not passed."""
        began = time.time()

        def outcome(unit: Unit) -> str:
            result = self.results.read(unit)
            return result.outcome if result and result.ended_at >= began else MISSING

        for group in _groups(units):
            longest_first = sorted(group, key=self.seconds, reverse=True)
            self._pytest(longest_first, self._second_try)
        for unit in units:
            if self._second_try and outcome(unit) in (FAILED, MISSING):
                print(f"{outcome(unit)}: {unit} gets a second try with nothing beside it.")
                self._pytest([unit], second_try=False)
            if outcome(unit) == MISSING:
                self._record_early_end(unit)
        return [unit for unit in units if outcome(unit) != PASSED]

    def _record_early_end(self, unit: Unit) -> None:
        """Record a failure, because an older pass must not stand for a file that ends pytest."""
        result = Result(
            outcome=FAILED,
            commit=current_commit(self.tree),
            last_release=last_release(self.tree),
            ended_at=time.time(),
            seconds=0,
            seed=self._seed(unit.tier),
            problem="pytest has ended or crashed before it had run all tests of this file",
        )
        self.results.write(unit, result)

    def _seed(self, tier: str) -> str:
        """Return the seed of `make test` for the smoke tier, and otherwise one for each commit."""
        if tier == SMOKE:
            return "0"
        commit = git(self.tree, "rev-parse", "HEAD")
        return os.environ.get("CALAMARI_SEED") or str(int(commit[:6], 16))

    def _pytest(self, units: Sequence[Unit], second_try: bool) -> None:
        tier = units[0].tier
        ceph = units[0].ceph
        options = ["-q", "--record", f"--tier={tier}", f"--ceph={ceph}"]
        workers = min(self._workers, len(units))
        if workers > 1:
            options += [f"-n{workers}", "--dist=loadfile", "--no-loadscope-reorder"]
        if tier == SMOKE and second_try:
            options.append("--second-try")
        environment = _environment() | {"CALAMARI_SEED": self._seed(tier)}
        what = units[0].file if len(units) == 1 else f"{len(units)} files"
        print(f"==> {time.strftime('%H:%M')} {tier} on {ceph}: {what}", flush=True)
        command = [*ENDS_WITH_PARENT, *PYTEST, *options, *(unit.file for unit in units)]
        # In a session of its own, pytest gets Ctrl-C only once, and can end its daemons
        process = subprocess.Popen(
            command,
            cwd=self.tree,
            env=environment,
            stdin=subprocess.DEVNULL,
            start_new_session=True,
        )
        try:
            process.wait()
        except KeyboardInterrupt:
            os.killpg(process.pid, signal.SIGINT)
            process.wait()
            raise


def _groups(units: Sequence[Unit]) -> list[list[Unit]]:
    """Return the units that can share a process, in the order of the tiers."""
    groups = defaultdict(list)
    for unit in units:
        groups[TIERS.index(unit.tier), unit.ceph, unit.file if unit.alone else ""].append(unit)
    return [groups[key] for key in sorted(groups)]


def _environment() -> dict[str, str]:
    """Leave out what could deselect tests, or reach the tests that run make themselves."""
    unwanted = ("PYTEST_ADDOPTS", "MAKEFLAGS", "ARGS", "NAME", "CANDIDATE")
    return {name: value for name, value in os.environ.items() if name not in unwanted}
