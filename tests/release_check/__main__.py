"""`make release-check`: `make test`, and then the long tests that a release needs."""

from __future__ import annotations

import argparse
import sys
from pathlib import Path

from .jobs import ALONE, JOBS, MAKE_TEST, REPEATED_ON_18
from .runner import Check

TREE = Path(__file__).resolve().parents[2]
LOGS = TREE / "build/release-check"
RECORD = TREE / "tests/release-check.json"


def main() -> int:
    jobs = [MAKE_TEST, *JOBS, *REPEATED_ON_18]
    parser = argparse.ArgumentParser(prog="make release-check ARGS=", description=__doc__)
    parser.add_argument(
        "--only",
        nargs="+",
        choices=sorted({name for job in jobs for name in (job.stage, job.name)}),
        help=f"these stages or jobs alone; {RECORD.name} then stays as it is",
    )
    parser.add_argument("--at-once", type=int, default=4, choices=range(1, 17), metavar="N")
    text = "continue a check that was interrupted, or whose failed tests have been corrected"
    parser.add_argument("--resume", action="store_true", help=text)
    text = "also repeat the storage tests on Ceph 18, as a release requires"
    parser.add_argument("--all", action="store_true", help=text)
    options = parser.parse_args()
    if options.only:
        jobs = [job for job in jobs if {job.stage, job.name} & {*options.only}]
    elif not options.all:
        jobs = [MAKE_TEST, *JOBS]
    record = LOGS / RECORD.name if options.only else RECORD
    check = Check(jobs, TREE, LOGS, record, options.resume)
    if check.record["uncommitted_changes"]:
        print("There are uncommitted changes, so this check cannot pass for a commit.")
    try:
        for job in (job for job in ALONE if job in jobs):  # in this order: `make test` is first
            check.run([job], 1)
        check.run([job for job in jobs if job not in ALONE], options.at_once)
    except KeyboardInterrupt:
        return 130
    passed = check.finish()
    print(f"The check {check.record['result']} after {check.record['minutes']} minutes: {record}")
    return 0 if passed else 1


if __name__ == "__main__":
    sys.exit(main())
