"""The size of the database after two years of 20 busy clusters, on SQLite and on PostgreSQL.

`old_payloads` and `old_history` have the rates. `BENCH_CLUSTERS` sets the number of clusters.
"""

from __future__ import annotations

import json
import os
import subprocess
import sys
from pathlib import Path

from calamari_demo.server import CalamariServer
from tests.fixtures.private_postgres import PrivatePostgres

from .report import Report
from .stack import scratch

CLUSTERS = int(os.environ.get("BENCH_CLUSTERS", "20"))


def run() -> Report:
    report = Report("old_server", f"the database after two years of {CLUSTERS} busy clusters")
    with scratch() as (directory, port):
        _add_sizes(report, "SQLite", directory, port, {})
        postgres = PrivatePostgres(port + 1)
        try:
            postgres.start()
            postgres.create_database()
            _add_sizes(report, "PostgreSQL", directory, port, {"url": postgres.url})
        finally:
            postgres.destroy()
    return report


def _add_sizes(
    report: Report, kind: str, directory: Path, port: int, database: dict[str, str]
) -> None:
    """Initialize a server without starting it, and report what `old_database` measures in it."""
    server = CalamariServer(directory / kind, port, directory / "master", {"database": database})
    server.configure()
    server.initialize()
    argv = [sys.executable, "-m", f"{__package__}.old_database", str(CLUSTERS)]
    sizes = json.loads(subprocess.check_output(argv, env=os.environ | server.environment()))
    report.rows |= {f"{kind}: table {table}": size for table, size in sizes.items()}
    report.rows[f"{kind}: these tables, MB"] = round(sum(size["MB"] for size in sizes.values()))
