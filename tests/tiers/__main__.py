"""Runs the tests of a feature, a share of the rotating tests, or the release check."""

from __future__ import annotations

import argparse
import sys
import time
from collections.abc import Sequence
from pathlib import Path

from . import commands, release
from .git import TREE, UsageError
from .runs import Runs
from .units import CEPHS, ROTATING, TIERS

INTERRUPTED = 130
SHARE_MINUTES = 45


def positive_number(text: str) -> int:
    if int(text) < 1:
        raise ValueError(text)
    return int(text)


def _parser() -> argparse.ArgumentParser:
    common = argparse.ArgumentParser(add_help=False)
    common.add_argument("names", nargs="*", metavar="FEATURE[/FILE]")
    common.add_argument("--workers", "--at-once", type=positive_number, default=3, metavar="N")
    common.add_argument("--no-repeat", action="store_true", help="give a failed file no second try")
    on_ceph = argparse.ArgumentParser(add_help=False, parents=[common])
    on_ceph.add_argument("--ceph", action="append", choices=CEPHS, help="all by default")
    narrow = argparse.ArgumentParser(add_help=False, parents=[on_ceph])
    narrow.add_argument("--tier", action="append", choices=TIERS, help="all by default")

    parser = argparse.ArgumentParser(prog="python -m tests.tiers", description=__doc__)
    subparsers = parser.add_subparsers(required=True)
    suite = subparsers.add_parser("suite", parents=[narrow])
    suite.set_defaults(command=commands.run_features)
    suite.add_argument("--again", action="store_true", help="also what has passed on this commit")
    due = subparsers.add_parser("due", parents=[on_ceph])
    due.set_defaults(command=commands.run_share, tier=[ROTATING])
    due.add_argument(
        "--minutes", type=positive_number, default=SHARE_MINUTES, help="the share's length"
    )
    check = subparsers.add_parser("release-check", parents=[common])
    check.set_defaults(command=release.check)
    check.add_argument("--candidate", default="HEAD", help="keep blocking results since it")
    check.add_argument("--all", action="store_true", help="also the missing rotating files")
    # Earlier releases had these
    check.add_argument("--only", nargs="+", help=argparse.SUPPRESS)
    check.add_argument("--resume", action="store_true", help=argparse.SUPPRESS)
    subparsers.add_parser("status", parents=[narrow]).set_defaults(command=commands.print_results)
    times = subparsers.add_parser("times", parents=[narrow])
    times.set_defaults(command=commands.print_times)
    times.add_argument("--limit", type=positive_number, default=30)
    for subparser in subparsers.choices.values():
        subparser.set_defaults(usage_error=subparser.error)
    return parser


def main(arguments: Sequence[str] | None = None, tree: Path = TREE) -> int:
    options, unknown = _parser().parse_known_args(arguments)
    if unknown:  # argparse would print the usage of the whole program, without the options
        options.usage_error(f"unrecognized arguments: {' '.join(unknown)}")
    began = time.monotonic()
    try:
        status = options.command(Runs(tree, options.workers, not options.no_repeat), options)
    except UsageError as error:
        print(error, file=sys.stderr)
        return 2
    except KeyboardInterrupt:
        print("\nThe run was interrupted. The same command continues it.", file=sys.stderr)
        return INTERRUPTED
    if options.command not in (commands.print_results, commands.print_times):
        print(f"It took {(time.monotonic() - began) / 60:.1f} minutes.")
    return status


if __name__ == "__main__":
    sys.exit(main())
