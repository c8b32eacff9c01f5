"""Runs the tests of a feature, a share of the rotating tests, or the release check."""

from __future__ import annotations

import argparse
import difflib
import sys
import time
from collections.abc import Collection, Sequence
from fnmatch import fnmatchcase
from pathlib import Path

from . import earlier_names, summary
from .git import SUMMARY, TREE, UNCOMMITTED, UsageError, commits_from, current_commit, last_release
from .results import PASSED, Results
from .runs import Runs
from .units import BLOCKING, CEPHS, ROTATING, SMOKE, SOAK, TIERS, Unit

INTERRUPTED = 130
MISSING = "missing"
SHARE_MINUTES = 45


class Commands:
    def __init__(self, tree: Path, options: argparse.Namespace) -> None:
        self._tree = tree
        self._options = options
        self._results = Results(tree)
        self._runs = Runs(tree, options.workers)
        self._commit = current_commit(tree)
        self._units = self._runs.collect()

    def suite(self) -> int:
        """Run what has not passed on this commit. Uncommitted changes make everything run."""
        named = self._selected(self._options.names)
        due = named
        if not self._options.again and not self._commit.endswith(UNCOMMITTED):
            due = [unit for unit in named if self._outcome(unit, {self._commit}) != PASSED]
        print(f"{len(named) - len(due)} of {len(named)} files have passed on this commit.")
        return self._run(due)

    def due(self) -> int:
        """Run the rotating files that a release still needs, and then those with the oldest results."""
        rotating = [unit for unit in self._selected(self._options.names) if unit.tier == ROTATING]

        def urgency(unit: Unit) -> tuple[bool, float, str]:
            result = self._results.read(unit)
            return self._outcome(unit) == PASSED, result.ended_at if result else 0, unit.ceph

        share: list[Unit] = []
        for unit in sorted(rotating, key=urgency):
            if not share or self._runs.estimate([*share, unit]) <= 60 * self._options.minutes:
                share.append(unit)
        status = self._run(share)
        left = [unit for unit in rotating if self._outcome(unit) != PASSED]
        print(
            f"{len(left)} of {len(rotating)} rotating files have not passed since the last "
            f"release. They take about {self._runs.estimate(left) / 60:.0f} minutes."
        )
        return status

    def release_check(self) -> int:
        """Run what the release still needs, and write its summary."""
        if self._options.only:
            return self._only()
        commits = self._commits_that_count()
        tiers = TIERS if self._options.all else (SMOKE, BLOCKING)
        needed = [unit for unit in self._units if unit.tier in tiers]
        due = [unit for unit in needed if self._outcome(unit, commits.get(unit)) != PASSED]
        print(f"{len(needed) - len(due)} of {len(needed)} files have passed already.")
        self._runs.run(due, second_try=not self._options.no_repeat)
        return self._judge_release(commits)

    def status(self) -> int:
        """Print the last result of each file."""
        units = self._selected(self._options.names)
        for unit in units:
            print(*self._row(unit, None))
        return 0 if all(self._outcome(unit) == PASSED for unit in units) else 1

    def times(self) -> int:
        """Print the files that take longest."""
        units = sorted(self._selected(self._options.names), key=self._runs.seconds, reverse=True)
        for unit in units[: self._options.limit]:
            print(f"{self._runs.seconds(unit):6} s  {unit}")
        return 0

    def _only(self) -> int:
        names = [name for name in self._options.only if name != "make-test"]
        features = [feature for name in names for feature in earlier_names.translated(name)]
        units = self._selected(features) if features else []
        if "make-test" in self._options.only:
            units += [unit for unit in self._units if unit.tier == SMOKE]
        return self._run(sorted({*units}))

    def _commits_that_count(self) -> dict[Unit, set[str]]:
        """Return the commits on which each unit may have passed. A rotating one has no entry."""
        if self._commit.endswith(UNCOMMITTED):
            raise UsageError("There are uncommitted changes. Commit them first.")
        since_candidate = commits_from(self._tree, self._options.candidate)
        if len(since_candidate) > 1 and not self._options.names:
            raise UsageError("Name the features that have changed since the candidate: NAME=rbd")
        fixed = self._selected(self._options.names) if self._options.names else []
        commits = {}
        for unit in self._units:
            if unit.tier == SMOKE or (unit.tier == BLOCKING and unit in fixed):
                commits[unit] = {self._commit}
            elif unit.tier == BLOCKING:
                commits[unit] = since_candidate
        return commits

    def _judge_release(self, commits: dict[Unit, set[str]]) -> int:
        required = [unit for unit in self._units if unit.tier != SOAK]
        rows = [self._row(unit, commits.get(unit)) for unit in required]
        rows += self._rows_of_other_files({unit.file for unit in required})
        draft = self._results.directory / Path(SUMMARY).name
        summary.write(draft, sorted(rows))
        self._print_problems(required)
        obstacles = [row for row in rows if row.tier != SOAK and not row.result.startswith(PASSED)]
        lines = [
            f"{row.result}: {row.file} ({row.tier}, {row.ceph})"
            for row in obstacles
            if (row.tier, row.result) != (ROTATING, MISSING)
        ]
        if unrun := len(obstacles) - len(lines):
            lines.append(
                f"{unrun} rotating files have not run since the last release: make test-due"
            )
        if current_commit(self._tree) != self._commit:
            lines.append("The code has changed during the check")
        if lines:
            print(f"This commit cannot be released. {draft} has all results.", *lines, sep="\n  ")
            return 1
        summary.write(self._tree / SUMMARY, sorted(rows))
        print(f"This commit can be released. Commit {SUMMARY}.")
        return 0

    def _rows_of_other_files(self, in_tiers: set[str]) -> list[summary.Row]:
        """Return rows for files of soak tests, and for files of which pytest has collected nothing."""
        soak = {unit.file for unit in self._units if unit.tier == SOAK}
        files = {
            str(path.relative_to(self._tree)) for path in self._tree.glob("tests/**/test_*.py")
        }
        return [
            summary.Row(file, SOAK, "", "not required")
            if file in soak
            else summary.Row(file, "no tests collected", "", MISSING)
            for file in files - in_tiers
        ]

    def _outcome(self, unit: Unit, commits: Collection[str] | None = None) -> str:
        """Return the outcome on one of these commits, or else at any time since the last release."""
        result = self._results.read(unit)
        if result is None:
            return MISSING
        if commits is None:
            counts = result.last_release == last_release(self._tree)
        else:
            counts = result.commit in commits
        return result.outcome if counts else MISSING

    def _row(self, unit: Unit, commits: Collection[str] | None) -> summary.Row:
        outcome = self._outcome(unit, commits)
        if outcome == MISSING:
            return summary.Row(unit.file, unit.tier, unit.ceph, MISSING)
        result = self._results.read(unit)
        if outcome == PASSED and result.earlier_failure:
            outcome = f"{PASSED} after a failure"
        seconds = str(result.seconds)
        return summary.Row(unit.file, unit.tier, unit.ceph, outcome, result.commit, seconds)

    def _run(self, units: Sequence[Unit]) -> int:
        unfinished = self._runs.run(units, second_try=not self._options.no_repeat)
        finished = [unit for unit in units if unit not in unfinished]
        self._print_problems(finished)
        for unit in unfinished:
            print(f"{MISSING}: {unit} has not run to its end")
        passed = [unit for unit in finished if self._outcome(unit) == PASSED]
        print(f"{len(passed)} of the {len(units)} files that had to run have passed.")
        return 0 if len(passed) == len(units) else 1

    def _print_problems(self, units: Sequence[Unit]) -> None:
        for unit in units:
            if self._outcome(unit) == MISSING:
                continue
            result = self._results.read(unit)
            if problem := result.problem or result.earlier_failure:
                row = self._row(unit, None)
                print(f"{row.result}: {unit} on {result.commit}, with CALAMARI_SEED={result.seed}")
                print(f"    {problem}")
                if (log := self._results.path(unit, ".log")).exists():
                    print(f"    {log}")

    def _selected(self, names: Sequence[str]) -> list[Unit]:
        """Return the units of these features or files, or all, within `--tier` and `--ceph`."""
        named = set()
        for name in names or ["*"]:
            pattern = name.removeprefix("tests/").rstrip("/")
            if "/" not in pattern:
                pattern += "/*"
            found = {unit for unit in self._units if fnmatchcase(unit.file, f"tests/{pattern}")}
            if not found:
                files = [unit.file.removeprefix("tests/") for unit in self._units]
                known = {*files, *(file.partition("/")[0] for file in files)}
                similar = difflib.get_close_matches(name, known, 1)
                hint = f" Did you mean {similar[0]}?" if similar else ""
                raise UsageError(f"{name} is no directory or file of tests below tests/.{hint}")
            named |= found
        tiers = self._options.tier or TIERS
        cephs = self._options.ceph or CEPHS
        selected = sorted(unit for unit in named if unit.tier in tiers and unit.ceph in cephs)
        if not selected:
            raise UsageError("No test is in these files, in this tier and on this Ceph.")
        return selected


def positive(text: str) -> int:
    if int(text) < 1:
        raise ValueError(text)
    return int(text)


def _parser() -> argparse.ArgumentParser:
    common = argparse.ArgumentParser(add_help=False)
    common.add_argument("names", nargs="*", metavar="FEATURE[/FILE]")
    common.add_argument("--workers", "--at-once", type=positive, default=3, metavar="N")
    common.add_argument("--no-repeat", action="store_true", help="give a failed file no second try")
    narrow = argparse.ArgumentParser(add_help=False, parents=[common])
    narrow.add_argument("--tier", action="append", choices=TIERS, help="all by default")
    narrow.add_argument("--ceph", action="append", choices=CEPHS, help="all by default")

    parser = argparse.ArgumentParser(prog="python -m tests.tiers", description=__doc__)
    commands = parser.add_subparsers(required=True)
    suite = commands.add_parser("suite", parents=[narrow])
    suite.set_defaults(command=Commands.suite)
    suite.add_argument("--again", action="store_true", help="also what has passed on this commit")
    due = commands.add_parser("due", parents=[narrow])
    due.set_defaults(command=Commands.due)
    due.add_argument("--minutes", type=positive, default=SHARE_MINUTES, help="the share's length")
    release = commands.add_parser("release-check", parents=[common])
    release.set_defaults(command=Commands.release_check, tier=None, ceph=None)
    release.add_argument("--candidate", default="HEAD", help="keep blocking results since it")
    release.add_argument("--all", action="store_true", help="also the missing rotating files")
    # Earlier releases had these
    release.add_argument("--only", nargs="+", help=argparse.SUPPRESS)
    release.add_argument("--resume", action="store_true", help=argparse.SUPPRESS)
    commands.add_parser("status", parents=[narrow]).set_defaults(command=Commands.status)
    times = commands.add_parser("times", parents=[narrow])
    times.set_defaults(command=Commands.times)
    times.add_argument("--limit", type=positive, default=30)
    return parser


def main(arguments: Sequence[str] | None = None, tree: Path = TREE) -> int:
    options = _parser().parse_args(arguments)
    began = time.monotonic()
    try:
        status = options.command(Commands(tree, options))
    except UsageError as error:
        print(error, file=sys.stderr)
        return 2
    except KeyboardInterrupt:
        print("\nThe run was interrupted. The same command continues it.", file=sys.stderr)
        return INTERRUPTED
    if options.command not in (Commands.status, Commands.times):
        print(f"It took {(time.monotonic() - began) / 60:.1f} minutes.")
    return status


if __name__ == "__main__":
    sys.exit(main())
