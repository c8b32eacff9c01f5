"""The report of a real cluster with agents: on the command line, and by mail."""

from __future__ import annotations

import csv
import io
import json
import signal
import sqlite3
import time
from contextlib import closing

import pytest

from cthulhu.report.months import Month
from tests.fixtures.receivers import MailServer, listening

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]


@pytest.mark.smoke
def test_observed_time_is_available_and_the_time_before_is_not(calamari, command_line):
    calamari.wait_for(lambda: json.loads(command_line("report", "--json"))[0]["available_seconds"])
    [row] = csv.DictReader(io.StringIO(command_line("report", "-o", "csv")))
    parts = [int(row[f"{name}_seconds"]) for name in ("available", "blocked", "unobserved")]
    assert sum(parts) == int(row["total_seconds"])
    earlier = command_line("report", "--month", str(Month.current().plus(-2)))
    assert "Seen available:     0 min (0%)" in earlier
    assert "--month: Must be a month" in command_line("report", "--month", "2027-13", status=1)


@pytest.mark.parametrize(
    ("line", "column"),
    [
        ("osd list", "up"),
        ("osd tree", "list"),
        ("pool list", "pg_num"),
        ("event list", "message"),
        ("df", "stats.stored"),
        ("checkup --all", "evidence"),
    ],
)
def test_real_lists_are_csv(command_line, line, column):
    rows = [*csv.DictReader(io.StringIO(command_line(*line.split(), "-o", "csv")))]
    assert rows
    assert all(row[column] for row in rows)


def test_a_month_that_ends_while_the_server_is_stopped_is_mailed_once(calamari, command_line):
    last = str(Month.current().plus(-1))
    with listening(MailServer()) as smtp:

        def reports():
            return [mail for mail in smtp.mails if f"Report for {last}" in mail["Subject"]]

        line = "alert target create boss --kind email --monthly-report --host 127.0.0.1"
        line += f" --port {smtp.port} --security none --sender a@example.com"
        command_line(*line.split(), "--recipients", "b@example.com")
        try:
            calamari.kill("cthulhu")
            # As if the target had been created a month ago
            path = calamari.server.directory / "state/calamari.db"
            with closing(sqlite3.connect(path)) as database, database:
                database.execute("UPDATE cthulhu_notification_target SET next_report = ?", [last])
            calamari.start("cthulhu")
            calamari.wait_for(reports, 60)
            time.sleep(2)
            calamari.restart("cthulhu", signal.SIGKILL)
            time.sleep(25)
        finally:
            calamari.remove("notification_target", "boss")
    [mail] = reports()
    assert calamari.fsid in mail.get_content()
