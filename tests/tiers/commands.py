"""The commands that run some of the tests, or print their results."""

from __future__ import annotations

import difflib
from argparse import Namespace
from collections.abc import Sequence
from fnmatch import fnmatchcase

from .git import UNCOMMITTED, UsageError, current_commit, uncommitted_changes
from .runs import Runs
from .units import CEPHS, TIERS, Unit


def run_features(runs: Runs, options: Namespace) -> int:
    """Run what has not passed on this commit. With uncommitted changes, run everything."""
    units = _selected(runs, options)
    commit = current_commit(runs.tree)
    if options.again or commit.endswith(UNCOMMITTED):
        return run_and_report(runs, units)
    due = [unit for unit in units if not runs.results.has_passed(unit, {commit})]
    if len(due) < len(units):
        count = len(units) - len(due)
        print(
            f"{count} of {len(units)} files have passed on this commit. ARGS=--again repeats them."
        )
    return run_and_report(runs, due) if due else 0


def run_share(runs: Runs, options: Namespace) -> int:
    """Run the rotating files that a release still needs, and then those with the oldest results."""
    rotating = _selected(runs, options)

    def urgency(unit: Unit) -> tuple[bool, float, str]:
        result = runs.results.read(unit)
        return runs.results.has_passed(unit), result.ended_at if result else 0, unit.ceph

    share: list[Unit] = []
    for unit in sorted(rotating, key=urgency):
        if not share or runs.estimate([*share, unit]) <= 60 * options.minutes:
            share.append(unit)
    print(f"This share takes about {runs.estimate(share) / 60:.0f} minutes:", *share, sep="\n  ")
    status = run_and_report(runs, share)
    left = [unit for unit in rotating if not runs.results.has_passed(unit)]
    print(f"Files that the next release still needs: {len(left)} of {len(rotating)}")
    if left:
        print(f"They take about {runs.estimate(left) / 60:.0f} minutes.")
    return status


def print_results(runs: Runs, options: Namespace) -> int:
    units = _selected(runs, options)
    for unit in units:
        row = runs.results.row(unit)
        print(f"{row.result}: {unit} {row.commit}".rstrip())
    return 0 if all(runs.results.has_passed(unit) for unit in units) else 1


def print_times(runs: Runs, options: Namespace) -> int:
    longest_first = sorted(_selected(runs, options), key=runs.seconds, reverse=True)
    for unit in longest_first[: options.limit]:
        print(f"{runs.seconds(unit):6} s  {unit}")
    return 0


def run_and_report(runs: Runs, units: Sequence[Unit]) -> int:
    if uncommitted_changes(runs.tree):
        print("There are uncommitted changes, so these results will not count for a release.")
    not_passed = runs.run(units)
    for unit in units:
        runs.results.print_problem(unit)
    print(f"Files that have passed in this run: {len(units) - len(not_passed)} of {len(units)}")
    return 1 if not_passed else 0


def named(units: Sequence[Unit], names: Sequence[str]) -> set[Unit]:
    """Return the units of these features or files. Raise UsageError for an unknown name."""
    selected = set()
    for name in " ".join(names).replace(",", " ").split():
        if "::" in name:
            raise UsageError(f"pytest runs a single test: .venv/bin/python -m pytest -m '' {name}")
        pattern = name.removeprefix("tests/").rstrip("/")
        if "/" not in pattern:
            pattern += "/*"
        matching = {unit for unit in units if fnmatchcase(unit.file, f"tests/{pattern}")}
        if not matching:
            files = [unit.file.removeprefix("tests/") for unit in units]
            known = {*files, *(file.partition("/")[0] for file in files)}
            similar = difflib.get_close_matches(name, known, 1)
            hint = f" Did you mean {similar[0]}?" if similar else ""
            raise UsageError(f"{name} is no directory or file of tests below tests/.{hint}")
        selected |= matching
    return selected


def _selected(runs: Runs, options: Namespace) -> list[Unit]:
    tiers = options.tier or TIERS
    cephs = options.ceph or CEPHS
    units = named(runs.units, options.names or ["*"])
    selected = sorted(unit for unit in units if unit.tier in tiers and unit.ceph in cephs)
    if not selected:
        raise UsageError(
            f"These files have no tests in {' or '.join(tiers)} on {' or '.join(cephs)}."
        )
    return selected
