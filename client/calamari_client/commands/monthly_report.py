"""`report`: one month of each cluster (docs/report.md)."""

from __future__ import annotations

import argparse
from typing import Any

from ..report_text import MOST_LINES, report_text
from .arguments import argument, switch
from .calls import Calls
from .command import command
from .fleet import LABEL
from .subjects import Subject


def _show(options: argparse.Namespace, calls: Calls) -> Any:
    rows = calls.read("report", **options.fields)
    if calls.given is not None:
        rows = [row for row in rows if row["id"] == calls.cluster()]
    print(report_text(rows, None if options.all else MOST_LINES), end="")
    return rows


MONTH = argument("--month", metavar="YYYY-MM")
ALL = switch("--all", f"Print each list in full, not only its first {MOST_LINES} entries")
HELP = "Show a month of each cluster: availability, growth, incidents and open findings"
SHOW = command("", "list", MONTH, LABEL, ALL, only=True, run=_show, help=HELP)
SUBJECTS = (Subject("report", "report", id=False, commands=[SHOW]),)
