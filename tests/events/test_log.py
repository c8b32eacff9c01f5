"""Logs through the REST API: the cluster's, as text, line by line and live, and files of a host."""

from __future__ import annotations

import re
import uuid
from typing import Any
from urllib.parse import quote

import pytest

from tests.fixtures.listening import heard
from tests.fixtures.stack import Calamari

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]


def entries(calamari: Calamari, query: str = "") -> list[dict[str, Any]]:
    reply = calamari.admin.get(calamari.cluster_path(f"log_entry{query}"))
    assert reply.status_code == 200, reply
    rows: list[dict[str, Any]] = reply.json()
    return rows


@pytest.mark.smoke
def test_a_line_of_the_log_is_shown_as_text_and_as_a_row(calamari: Calamari) -> None:
    words = f"calamari was here {uuid.uuid4()}"
    with heard(calamari, "log") as messages:
        calamari.ceph("log", words)
        row = calamari.wait_for(
            lambda: next((r for r in entries(calamari) if r["message"] == words), None)
        )
        live = calamari.wait_for(
            lambda: next(
                (line for m in messages for line in m["data"]["lines"] if line["message"] == words),
                None,
            ),
            15,
        )
    assert row["channel"] == "cluster"
    assert row["level"] == "info"
    assert row["who"] == "client.admin"
    assert live == row  # the same line, however we came by it
    text = calamari.admin.get(calamari.cluster_path("log?lines=5")).json()["lines"]
    # The form of the original's time: when, who, address, number, priority, message.
    assert re.search(rf"(?m)^\d{{4}}-\S+ \S+ client.admin - \d+ : \[INF\] {words}$", text)
    assert len(text.splitlines()) <= 5
    one = calamari.admin.get(calamari.cluster_path(f"log_entry/{row['id']}"))
    assert one.json() == row


def test_lines_arrive_once_and_also_while_the_minion_of_the_leader_is_down(calamari: Calamari):
    def arrivals(words: str) -> int:
        return sum(line["message"] == words for m in messages for line in m["data"]["lines"])

    leader = calamari.cluster.hosts[0]
    both, one = f"by both {uuid.uuid4()}", f"by one {uuid.uuid4()}"
    with heard(calamari, "log") as messages:
        calamari.ceph("log", both)
        calamari.wait_for(lambda: arrivals(both), 15)
        calamari.salt.stop_minion(leader)
        try:
            calamari.ceph("log", one)
            calamari.wait_for(lambda: arrivals(one), 15)
        finally:
            calamari.salt.start_minion(leader)
            calamari.salt.wait_for_minions()
    assert (arrivals(both), arrivals(one)) == (1, 1)


def test_the_audit_channel_shows_commands_and_levels_choose(calamari: Calamari) -> None:
    calamari.ceph("osd", "set", "noscrub")
    calamari.ceph("osd", "unset", "noscrub")
    audit = entries(calamari, "?channel=audit&lines=200")
    assert any("noscrub" in row["message"] for row in audit)
    assert {row["channel"] for row in audit} == {"audit"}
    warnings = entries(calamari, "?level=warn&lines=200")
    assert {row["level"] for row in warnings} <= {"warn", "error"}
    assert len(entries(calamari, "?level=debug&lines=7")) == 7


def test_lines_between_two_moments_are_chosen_by_the_server(calamari: Calamari) -> None:
    words = [f"{number} of {uuid.uuid4()}" for number in range(3)]
    for text in words:
        calamari.ceph("log", text)

    def found(query: str) -> list[dict[str, Any]]:
        return [row for row in entries(calamari, query) if row["message"] in words]

    rows = calamari.wait_for(lambda: len(known := found("?lines=500")) == 3 and known)
    _, second, third = (quote(row["stamp"]) for row in rows)
    assert found(f"?since={second}&until={third}") == [rows[1]]
    assert found(f"?since={second}") == rows[1:]
    text = calamari.admin.get(calamari.cluster_path(f"log?since={second}&until={third}"))
    assert [word in text.json()["lines"] for word in words] == [False, True, False]


def test_after_a_restart_the_log_reaches_back_further_than_a_monitor_remembers(
    calamari: Calamari,
) -> None:
    words = [f"line {number} of {uuid.uuid4()}" for number in range(60)]
    with calamari.cluster.commands() as command:
        for text in words:
            command("log", logtext=[text])
    calamari.restart("cthulhu")
    calamari.wait_for(
        lambda: words[0] in calamari.admin.get(calamari.cluster_path("log?lines=500")).text, 60
    )
    messages = [row["message"] for row in entries(calamari, "?lines=500")]
    assert [message for message in messages if message in words] == words


def test_debug_lines_do_not_hide_the_log_if_no_file_can_be_read(calamari: Calamari) -> None:
    """From Ceph 17 on, `log last 2` is empty after two debug lines."""
    files = [host.log_dir / "ceph/ceph.log" for host in calamari.cluster.hosts]
    hidden = [file.rename(file.with_suffix(".hidden")) for file in files if file.exists()]
    try:
        calamari.restart("cthulhu")
        last = calamari.cluster_path("log?lines=1&level=debug")
        calamari.wait_for(lambda: calamari.admin.get(last).status_code == 200, 60)
        with calamari.cluster.commands() as command:
            for number in range(10):
                command("log", logtext=[f"report {number}"], level="debug")
        assert len(entries(calamari, "?lines=5")) == 5
    finally:
        for file in hidden:
            file.rename(file.with_suffix(".log"))


@pytest.mark.parametrize(
    "query", ["lines=many", "lines=-1", "channel=gossip", "level=loud", "since=soon"]
)
def test_a_query_that_makes_no_sense_is_refused(calamari: Calamari, query: str) -> None:
    for name in ("log", "log_entry"):
        reply = calamari.admin.get(calamari.cluster_path(f"{name}?{query}"))
        assert reply.status_code == 400, reply
        assert query.partition("=")[0] in reply.json()["errors"]


def test_log_files_of_a_host_are_listed_and_their_ends_shown(calamari: Calamari) -> None:
    host = calamari.cluster.hosts[1]
    listed = calamari.admin.get(f"server/{host.fqdn}/log")
    assert listed.status_code == 200, listed
    assert "ceph/ceph-osd.1.log" in listed.json()
    assert listed.json() == sorted(listed.json())
    shown = calamari.admin.get(f"server/{host.fqdn}/log/ceph/ceph-osd.1.log?lines=3")
    assert shown.status_code == 200
    file = host.log_dir / "ceph" / "ceph-osd.1.log"
    assert shown.json()["lines"].splitlines()[0] in file.read_text()
    assert len(shown.json()["lines"].splitlines()) <= 3


@pytest.mark.parametrize(
    "path", ["nothing.log", "../etc/ceph/ceph.conf", "..%2Fetc%2Fceph%2Fceph.conf", "ceph"]
)
def test_a_file_that_is_no_log_is_not_found(calamari: Calamari, path: str) -> None:
    host = calamari.cluster.hosts[1]
    assert calamari.admin.get(f"server/{host.fqdn}/log/{path}").status_code == 404


def test_a_host_that_does_not_answer_is_503(calamari: Calamari) -> None:
    host = calamari.cluster.hosts[2]
    calamari.salt.stop_minion(host)
    try:
        reply = calamari.admin.get(f"server/{host.fqdn}/log")
    finally:
        calamari.salt.start_minion(host)
    assert reply.status_code == 503
    assert host.fqdn in reply.json()["detail"]
    assert calamari.admin.get("server/nobody.example.com/log").status_code == 404
    calamari.wait_for(
        lambda: calamari.admin.get(f"server/{host.fqdn}/log").status_code == 200, 60, 1.0
    )
