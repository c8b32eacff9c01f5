"""Runs suites, and shows their results. The Makefile has a target for each command."""

from __future__ import annotations

import argparse
import difflib
import math
import signal
import sys
import time
from collections.abc import Sequence
from pathlib import Path
from typing import get_args

from . import earlier_names, outcomes
from .declarations import BLOCKING, CEPHS, ROTATING, SMOKE, TIERS, SuiteError, Unit, matches
from .inputs import changed_since, git
from .results import Cause
from .runner import Runner
from .status import State, Status

TREE = Path(__file__).resolve().parents[2]
INTERRUPTED = 130


def release_check(tree: Path, options: argparse.Namespace) -> int:
    if options.only:
        return _only(tree, options)
    status = Status(tree)
    runner = _runner(tree, options)
    make_test_passed = runner.make_test(status.units([SMOKE]))
    units = status.due(status.units([BLOCKING]))
    if options.all:
        rotating = status.due(status.units([ROTATING]))
        units += [unit for unit in rotating if status.state(unit) != State.CHANGED]
    runner.run(status.to_run_in_full(units))
    if not options.no_repeat:
        runner.repeat_failures(status.units([SMOKE]) + units)
    if runner.stopped:
        return INTERRUPTED
    obstacles = Status(tree).obstacles_to_release()
    if not make_test_passed:
        obstacles.append("make test has failed")
    if changed_since(tree, "HEAD"):
        obstacles.append("There are uncommitted changes")
    if obstacles:
        print("This commit cannot be released (see make test-status):", *obstacles, sep="\n  ")
        return 1
    print("This commit can be released.")
    return 0


def _only(tree: Path, options: argparse.Namespace) -> int:
    exit_status = 0
    if "make-test" in options.only:
        runner = _runner(tree, options)
        exit_status = 0 if runner.make_test(Status(tree).units([SMOKE])) else 1
        if runner.stopped:
            return INTERRUPTED
    others = [name for name in options.only if name != "make-test"]
    options.names = [suite for name in others for suite in earlier_names.translated(name)]
    return max(exit_status, run(tree, options)) if others else exit_status


def run(tree: Path, options: argparse.Namespace) -> int:
    status = Status(tree)
    named = _selected(status, options)
    units = named if options.again else status.due(named)
    runner = _runner(tree, options)
    runner.run(units if options.again else status.to_run_in_full(units))
    if not options.no_repeat:
        runner.repeat_failures(units)
    status = Status(tree)
    failed = [f"failed: {unit}" for unit in named if status.state(unit) == State.FAILED]
    problems = failed + status.failure_lines(named)
    print(*problems, f"{len(status.due(named))} of {len(named)} results are due.", sep="\n")
    if runner.stopped:
        return INTERRUPTED
    return 1 if problems else 0


def show_status(tree: Path, options: argparse.Namespace) -> int:
    status = Status(tree)
    units = _selected(status, options)
    failures = status.failure_lines(units)
    print(status.table(units, by_file=bool(options.names)), *failures, sep="\n")
    states = {status.state(unit) for unit in units}
    return 1 if failures or states & {State.FAILED, State.NEVER_RUN} else 0


def record_cause(tree: Path, options: argparse.Namespace) -> int:
    if not options.explanation.strip():
        raise SuiteError("Say what shows this cause.")
    status = Status(tree)
    name, _, pattern = options.test.removeprefix("tests/").partition("/")
    _named(status, [name])
    fixed_by = None
    if options.fixed_by:
        fixed_by = git(tree, "rev-parse", "--short=8", "--verify", f"{options.fixed_by}^{{commit}}")
    with status.results.changing(status.suites[name]) as record:
        named = [failure for failure in record.failures if matches(pattern, failure.test)]
        if not named:
            raise SuiteError(f"No failure of {options.test} is recorded.")
        for failure in [failure for failure in named if failure.blocks_release] or named[-1:]:
            failure.cause = options.cause
            failure.explanation = options.explanation
            failure.fixed_by = fixed_by
            print(f"cause {failure.cause}: {failure.test} on {failure.commit}")
    return 0


def show_times(tree: Path, options: argparse.Namespace) -> int:
    if options.report:
        if not options.report.is_file():
            raise SuiteError(f"There is no file {options.report}.")
        rows = [(test, outcome.times) for test, outcome in outcomes.read(options.report).items()]
    else:
        status, rows = Status(tree), []
        for unit in _selected(status, options):
            if result := status.results.of(unit):
                rows += [(f"{unit.suite}/{test}", times) for test, times in result.times.items()]
    rows.sort(key=lambda row: -row[1].cpu)
    print("  set-up     call teardown      CPU  (seconds)")
    for test, times in rows[: options.limit]:
        print(
            f"{times.setup:8.1f} {times.call:8.1f} {times.teardown:8.1f} {times.cpu:8.1f}  {test}"
        )
    elapsed = sum(times.elapsed for _, times in rows)
    cpu = sum(times.cpu for _, times in rows)
    print(f"{len(rows)} tests took {elapsed / 60:.1f} minutes, and {cpu / 60:.1f} minutes of CPU.")
    return 0


def _selected(status: Status, options: argparse.Namespace) -> list[Unit]:
    tiers, cephs = options.tier or TIERS, options.ceph or CEPHS
    named = _named(status, options.names)
    return [unit for unit in named if unit.tier in tiers and unit.ceph in cephs]


def _named(status: Status, names: Sequence[str]) -> list[Unit]:
    units = []
    for name in names or ["*"]:
        pattern = name.removeprefix("tests/").rstrip("/")
        if "/" not in pattern:
            pattern += "/*"
        found = [unit for unit in status.units() if matches(f"tests/{pattern}", unit.path)]
        if not found:
            known = {*status.suites, *(f"{unit.suite}/{unit.file}" for unit in status.units())}
            similar = difflib.get_close_matches(name, known, 1)
            hint = f" Did you mean {similar[0]}?" if similar else ""
            raise SuiteError(f"{name} is no suite, and no file of a suite's longer tiers.{hint}")
        units += found
    return list(dict.fromkeys(units))


def _runner(tree: Path, options: argparse.Namespace) -> Runner:
    runner = Runner(tree, options.at_once, options.minutes)
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, lambda *_: runner.stop())
    return runner


def positive(text: str) -> float:
    if not float(text) > 0:
        raise ValueError(text)
    return float(text)


def _parser() -> argparse.ArgumentParser:
    naming = argparse.ArgumentParser(add_help=False)
    naming.add_argument("names", nargs="*", metavar="SUITE[/FILE]", help="all by default")
    naming.add_argument("--tier", action="append", choices=TIERS, help="all by default")
    naming.add_argument("--ceph", action="append", choices=CEPHS, help="all by default")
    running = argparse.ArgumentParser(add_help=False)
    text = "the most pytest processes at once, 3 by default"
    running.add_argument(
        "--at-once", type=int, default=3, choices=range(1, 17), metavar="N", help=text
    )
    running.add_argument("--minutes", type=positive, default=math.inf, help="stop after this time")
    running.add_argument("--no-repeat", action="store_true", help="leave failures to the next run")

    parser = argparse.ArgumentParser(prog="python -m tests.suites", description=__doc__)
    commands = parser.add_subparsers(required=True)
    release = commands.add_parser("release-check", parents=[running])
    release.set_defaults(command=release_check, tier=None, ceph=None, again=True)
    release.add_argument("--all", action="store_true", help="also the missing rotating tests")
    release.add_argument("--only", nargs="+", metavar="SUITE", help="run these suites instead")
    release.add_argument("--resume", action="store_true", help="results are always kept")

    some = commands.add_parser("run", parents=[naming, running])
    some.set_defaults(command=run)
    some.add_argument("--again", action="store_true", help="even if the inputs are unchanged")

    commands.add_parser("status", parents=[naming]).set_defaults(command=show_status)

    cause = commands.add_parser("cause")
    cause.set_defaults(command=record_cause)
    cause.add_argument("test", metavar="SUITE/FILE[::TEST]")
    cause.add_argument("cause", type=str.lower, choices=get_args(Cause))
    cause.add_argument("explanation")
    cause.add_argument("--fixed-by", metavar="COMMIT")

    times = commands.add_parser("times", parents=[naming])
    times.set_defaults(command=show_times)
    times.add_argument("--report", type=Path, help="read this report of one run instead")
    times.add_argument("--limit", type=int, default=30, help="the number of rows, 30 by default")
    return parser


def main(arguments: Sequence[str] | None = None, tree: Path = TREE) -> int:
    options = _parser().parse_args(arguments)
    began = time.monotonic()
    try:
        exit_status = options.command(tree, options)
    except SuiteError as error:
        print(error, file=sys.stderr)
        return 2
    if options.command in (run, release_check):
        print(f"It took {(time.monotonic() - began) / 60:.1f} minutes.")
    return exit_status


if __name__ == "__main__":
    sys.exit(main())
