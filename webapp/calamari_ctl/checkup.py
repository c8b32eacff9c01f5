"""`checkup --from FILE`: the checkup of a saved report, which needs no server and no configuration."""

from __future__ import annotations

import argparse
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

import msgspec

from calamari_client.commands.checkup import fails, print_checkup
from calamari_client.commands.csv_output import print_csv
from calamari_client.commands.output import CSV, DOCUMENTS, print_document, tell
from calamari_client.commands.parsers import Parser


class _From(argparse.Action):
    def __call__(self, _: Any, options: argparse.Namespace, value: Any, *__: Any) -> None:
        options.source, options.offline = Path(value), of_report


def extend(command: Parser) -> None:
    """Of the command that `calamari` has too."""
    fill = command.fill

    def with_file(parser: Parser) -> None:
        assert fill is not None
        fill(parser)
        text = "Check the output of `ceph report` in this file, which may be compressed, without a server. - is the standard input"
        parser.add_argument("--from", dest="source", action=_From, metavar="FILE", help=text)

    command.fill = with_file


def of_report(options: argparse.Namespace) -> int:
    """Returns the exit status. Raises Invalid."""
    from cthulhu.checkup import catalogue, report
    from cthulhu.checkup.check import by_severity

    facts = report.read(options.source, datetime.now(UTC).date())
    outcomes = [it.run(facts) for it in catalogue.all_checks()]
    findings = msgspec.to_builtins(by_severity(row for it in outcomes for row in it.findings))
    checks = msgspec.to_builtins([it.row for it in outcomes])
    health = facts.get(report.ReportHealth)
    if getattr(options, "format", "") in DOCUMENTS:
        print_document(
            {"findings": findings, "checks": checks, "health": msgspec.to_builtins(health)},
            options.format,
        )
    elif getattr(options, "format", "") == CSV:
        print_csv(findings)
    else:
        if health:
            tell(f"Ceph's own health in this report of {health.when[:10]}: {health.status}")
            tell("".join(f"  {code}: {text}\n" for code, text in health.checks.items()) + "\n")
        print_checkup(findings, checks)
    return int(fails(findings, options.fail_on))
