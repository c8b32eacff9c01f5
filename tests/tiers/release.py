"""The release check: runs what a release still needs, and writes its summary."""

from __future__ import annotations

from argparse import Namespace
from pathlib import Path

from . import earlier_names, summary
from .commands import named, run_and_report
from .git import SUMMARY, UsageError, commits_from, current_commit, git, uncommitted_changes
from .results import MISSING, PASSED
from .runs import Runs
from .summary import Row
from .units import BLOCKING, ROTATING, SMOKE, SOAK, Unit

CommitsByUnit = dict[Unit, list[str]]
"""The commits on which each unit may have passed. A rotating one has no entry."""


def check(runs: Runs, options: Namespace) -> int:
    if options.only:
        return _run_only(runs, options.only)
    if changes := uncommitted_changes(runs.tree):
        raise UsageError(f"Commit or remove these uncommitted changes first:\n{changes}")
    commit = current_commit(runs.tree)
    commits = _commits_that_count(runs, commit, options)
    needed = [unit for unit in runs.units if _is_needed(runs, unit, options.all)]
    due = [unit for unit in needed if not runs.results.has_passed(unit, commits.get(unit))]
    print(f"{len(needed) - len(due)} of {len(needed)} files have passed already.")
    runs.run(due)

    for unit in needed:
        runs.results.print_problem(unit)
    rows = _rows(runs, commits)
    obstacles = _obstacles(rows)
    if current_commit(runs.tree) != commit:
        obstacles.append("The code has changed during the check")
    if obstacles:
        draft = runs.results.directory / Path(SUMMARY).name
        summary.write(draft, rows)
        print(f"This commit cannot be released. {draft} has all results.", *obstacles, sep="\n  ")
        candidate = commits_from(runs.tree, options.candidate)[0]
        print(f"After a fix: make release-check CANDIDATE={candidate} NAME='the fixed features'")
        return 1
    summary.write(runs.tree / SUMMARY, rows)
    print(f"This commit can be released. Commit {SUMMARY}.")
    return 0


def _is_needed(runs: Runs, unit: Unit, with_all_rotating: bool) -> bool:
    """Return whether the check runs the unit unless it has passed."""
    if unit.tier == ROTATING:
        return with_all_rotating or runs.results.row(unit).result != MISSING
    return unit.tier != SOAK


def _commits_that_count(runs: Runs, commit: str, options: Namespace) -> CommitsByUnit:
    since_candidate = commits_from(runs.tree, options.candidate)
    fixed = named(runs.units, options.names)
    if since_candidate[0] != commit:
        changed = _changes_since_candidate(runs, since_candidate[0])
        if not fixed:
            raise UsageError("Name the features whose tests try these changes: NAME='rbd s3'")
        fixed |= {unit for unit in runs.units if unit.file in changed}
    commits = {}
    for unit in runs.units:
        if unit.tier == SMOKE or (unit.tier == BLOCKING and unit in fixed):
            commits[unit] = [commit]
        elif unit.tier == BLOCKING:
            commits[unit] = since_candidate
    return commits


def _changes_since_candidate(runs: Runs, candidate: str) -> list[str]:
    """Print and return the changed files. Raise UsageError if that commit was no candidate."""
    blocking = [unit for unit in runs.units if unit.tier == BLOCKING]
    if all(runs.results.row(unit, [candidate]).result == MISSING for unit in blocking):
        raise UsageError(f"{candidate} is no candidate: no blocking file has a result of it.")
    changed = git(runs.tree, "diff", "--name-only", candidate, "HEAD").splitlines()
    print(f"These files have changed since {candidate}:", *changed, sep="\n  ")
    return changed


def _rows(runs: Runs, commits: CommitsByUnit) -> list[Row]:
    """Return a row for each unit, and one for each file that has only soak tests."""
    rows = [runs.results.row(unit, commits.get(unit)) for unit in runs.units if unit.tier != SOAK]
    others = {unit.file for unit in runs.units} - {row.file for row in rows}
    return sorted([*rows, *(Row(file, SOAK, "", "not required") for file in others)])


def _obstacles(rows: list[Row]) -> list[str]:
    obstacles = []
    unrun = 0
    for row in rows:
        if (row.tier, row.result) == (ROTATING, MISSING):
            unrun += 1
        elif row.tier != SOAK and not row.result.startswith(PASSED):
            obstacles.append(f"{row.result}: {Unit(row.file, row.tier, row.ceph)}")
    if unrun:
        obstacles.append(f"missing: {unrun} of the rotating files, which make test-due runs")
    return obstacles


def _run_only(runs: Runs, names: list[str]) -> int:
    """Run these features or former jobs, as `--only` of earlier releases did."""
    units = set()
    for name in names:
        if name == "make-test":
            units |= {unit for unit in runs.units if unit.tier == SMOKE}
        else:
            units |= named(runs.units, earlier_names.translated(name))
    return run_and_report(runs, sorted(unit for unit in units if unit.tier != SOAK))
