"""The cluster's log: several pages of one view are one question to a monitor."""

from __future__ import annotations

import errno
from typing import Any, cast

import msgspec
import pytest

from cthulhu.cluster import log_files
from cthulhu.cluster.cluster_log import ClusterLog, log_line, rows_of_reply
from cthulhu.cluster.heartbeat import ServiceKey
from cthulhu.cluster.log_queries import last_lines
from cthulhu.cluster.log_range import query_lines
from cthulhu.cluster.server_state import ServerState
from cthulhu.cluster.server_state import Service as Daemon
from cthulhu.cluster.sync_objects import SyncType
from cthulhu.cluster.view import ClusterView
from cthulhu.errors import CommandRefused, Invalid
from cthulhu.events.stream import Stream
from cthulhu.resources.log import address_of
from tests.fixtures.service.maps_only import Maps
from tests.fixtures.service.rpc_calls import Service
from tests.fixtures.service.world import FSID, mon_map


class Host:
    """The one server of the cluster: a monitor runs on it."""

    def __init__(self, deployed_by: str | None = None) -> None:
        self.deployed_by = deployed_by

    def servers(self, fsid: str) -> list[ServerState]:
        services = {ServiceKey(fsid, "mon", "a"): Daemon(True, deployed_by=self.deployed_by)}
        return [ServerState("node1", "node1", True, minion_id="node1", services=services)]


class Monitor:
    """What is used here of a ClusterView; counts what it is asked."""

    name, conf_name, fsid, servers = "ceph", "ceph", FSID, Host()

    def __init__(self) -> None:
        self.asked = 0
        self.files: dict[str, str] = {}
        self.read: list[str] = []
        self.error: Exception | None = None
        self.store: list[Any] | Exception = []
        self.ends_with_debug_lines = False

    def call(self, function: str, path: str, lines: int, **words: Any) -> Any:
        assert (function, words["minion_id"]) == ("log_tail.tail", "node1")
        self.read.append(path)
        return {"lines": self.files[path]} if path in self.files else None

    def ask(self, commands: Any, timeout: float) -> list[Any]:
        if commands[0][1]["num"] == log_files.MAX_LINES:
            if isinstance(self.store, Exception):
                raise self.store
            return [self.store]
        if self.ends_with_debug_lines:
            return [[]]
        self.asked += 1
        if self.error is not None:
            raise self.error
        line = {"stamp": "2026-11-21T17:18:32.697973+0000", "name": "mon.a", "seq": self.asked}
        return [[{**line, "priority": "[INF]", "channel": "cluster", "message": "hello"}]]


def lines(monitor: Monitor, told: ClusterLog, count: int = 40, channel: str = "cluster") -> Any:
    rows, _ = last_lines(cast(ClusterView, monitor), told, count, channel, "info")
    return [row.id for row in rows]


OLDER = {"stamp": "2026-11-21T10:00:00.000000+0000", "priority": "[INF]", "message": "older"}


def test_without_a_file_the_monitors_are_asked_for_older_lines_once() -> None:
    monitor, told = Monitor(), ClusterLog(FSID, Stream())
    monitor.store = [OLDER]
    assert len(lines(monitor, told)) == 2
    monitor.store = AssertionError("asked again")
    assert len(lines(monitor, told, count=3)) == 2


def test_a_timeout_of_the_older_lines_is_not_shown_as_an_empty_log() -> None:
    monitor, told = Monitor(), ClusterLog(FSID, Stream())
    monitor.store = CommandRefused(errno.ETIMEDOUT, "busy")
    rows, confirmed = last_lines(monitor, told, 40, "cluster", "info")
    assert (len(rows), confirmed) == (1, False)
    monitor.ends_with_debug_lines = True
    with pytest.raises(CommandRefused):
        lines(monitor, told)
    monitor.store = [OLDER]
    rows, confirmed = last_lines(monitor, told, 40, "cluster", "info")
    assert ([row.message for row in rows], confirmed) == (["older"], True)


def test_a_repeated_query_is_cached() -> None:
    monitor, told = Monitor(), ClusterLog(FSID, Stream())
    assert lines(monitor, told) == lines(monitor, told)
    assert monitor.asked == 1


def test_a_different_query_is_not_served_from_the_cache() -> None:
    monitor, told = Monitor(), ClusterLog(FSID, Stream())
    lines(monitor, told)
    lines(monitor, told, count=3)
    assert monitor.asked == 2


def test_a_forwarded_line_expires_the_cache() -> None:
    monitor, told = Monitor(), ClusterLog(FSID, Stream())
    first = lines(monitor, told)
    line = {"stamp": 1.0, "who": "osd.1", "channel": "cluster", "level": "warn", "message": "slow"}
    told.on_lines("node1", {"lines": [{**line, "seq": 1}], "dropped": 0})
    assert lines(monitor, told) != first
    assert monitor.asked == 2


def test_lines_that_the_monitor_has_forgotten_are_those_that_were_passed_on() -> None:
    monitor, told = Monitor(), ClusterLog(FSID, Stream())
    early = {"stamp": 1.0, "who": "osd.1", "channel": "cluster", "level": "warn", "message": "slow"}
    known = {"stamp": 1795281512.697973, "who": "mon.a", "channel": "cluster", "level": "info"}
    told.on_lines(
        "node1",
        {"lines": [{**early, "seq": 1}, {**known, "seq": 1, "message": "hello"}], "dropped": 0},
    )
    found = lines(monitor, told)
    assert [name.split("-")[0] for name in found] == ["osd.1", "mon.a"]
    assert len(lines(monitor, told, count=1)) == 1


@pytest.mark.parametrize(
    ("code", "is_silence"), [(errno.ETIMEDOUT, True), (errno.EAGAIN, True), (errno.EACCES, False)]
)
def test_the_lines_that_were_passed_on_stay_when_ceph_does_not_answer_in_time(
    calls: Service, monkeypatch: pytest.MonkeyPatch, code: int, is_silence: bool
) -> None:
    calls.cluster_says("a", mon_map=mon_map(["a"]))
    cluster = calls.manager.cluster(FSID)

    def refuse(*_: Any, **__: Any) -> Any:
        raise CommandRefused(code, "no")

    monkeypatch.setattr(cluster.view, "ask", refuse)
    line = {"stamp": 1.0, "who": "osd.1", "channel": "cluster", "level": "warn", "message": "slow"}
    cluster.log.on_lines("a", {"lines": [{**line, "seq": 1}], "dropped": 0})
    if is_silence:
        reply = calls.read("log_entry", FSID)
        assert [row["message"] for row in msgspec.json.decode(reply.body)] == ["slow"]
        assert reply.headers["X-Calamari-Stale"] == "true"
    else:
        with pytest.raises(CommandRefused):
            calls.get("log_entry", FSID)


FILE = """\
2026-11-21T18:18:30.500000+0100 mon.a (mon.0) 5 : cluster [INF] osd.1 marked itself down
2026-11-21T18:18:31.000000+0100 mgr.x (mgr.41) 6 : cluster [DBG] pgmap v813: 40 pgs: 40 active+clean
2026-11-21T18:18:32.697973+0100 mon.a (mon.0) 1 : cluster [INF] hello
second line of hello
"""


def test_a_monitor_of_cephadm_that_logs_to_stderr_is_read_from_the_journal() -> None:
    """As that of Ceph 16 does, which puts the channel before each line."""
    monitor, told = Monitor(), ClusterLog(FSID, Stream())
    monitor.servers = Host("cephadm")
    at = "2026-11-21T17:18:30.500000+0000"
    monitor.files = {
        f"ceph/{FSID}/ceph.log": f"{at} mon.a (mon.0) 4 : cluster [INF] outdated",
        f"journal/{FSID}/mon.a.log": f"""\
{at} debug 2026-11-21T17:18:30.499+0000 7f00 0 log_channel(cluster) log [INF] : osd.1 boot
{at} cluster {at} mon.a (mon.0) 5 : cluster [INF] osd.1 boot
{at} audit {at} mon.a (mon.0) 6 : audit [INF] a command""",
    }
    rows, _ = last_lines(cast(ClusterView, monitor), told, 40, "cluster", "info")
    assert [row.message for row in rows] == ["osd.1 boot", "hello"]


@pytest.mark.parametrize("path", ["ceph/ceph.log", f"ceph/{FSID}/ceph.log"])
def test_what_a_monitor_has_forgotten_is_read_from_its_file_once(path: str) -> None:
    monitor, told = Monitor(), ClusterLog(FSID, Stream())
    monitor.files = {path: FILE}
    assert [name.split("-")[1] for name in lines(monitor, told)] == ["5", "1"]
    read = list(monitor.read)
    assert read[-1] == path
    lines(monitor, told, count=100)
    assert monitor.read == read


def test_no_file_is_read_if_the_mon_has_enough_lines() -> None:
    monitor, told = Monitor(), ClusterLog(FSID, Stream())
    lines(monitor, told, count=1)
    assert monitor.read == []


def test_the_file_is_served_as_unconfirmed_while_no_mon_responds() -> None:
    monitor, told = Monitor(), ClusterLog(FSID, Stream())
    monitor.error = CommandRefused(errno.ETIMEDOUT, "no quorum")
    with pytest.raises(CommandRefused):
        lines(monitor, told, channel="audit")
    monitor.files = {"ceph/ceph.log": FILE}
    rows, confirmed = last_lines(cast(ClusterView, monitor), told, 40, "cluster", "info")
    assert [row.message for row in rows] == ["osd.1 marked itself down", "hello"]
    assert not confirmed


def between(monitor: Monitor, told: ClusterLog, **query: str) -> list[str]:
    words = {name: [text] for name, text in query.items()}
    rows, _ = query_lines(cast(ClusterView, monitor), told, words)
    return [row.message for row in rows]


def test_a_range_of_time_has_its_beginning_and_not_its_end() -> None:
    monitor, told = Monitor(), ClusterLog(FSID, Stream())
    monitor.files = {"ceph/ceph.log": FILE}
    down, hello = "2026-11-21T17:18:30.500000+00:00", "2026-11-21T17:18:32.697973+00:00"
    assert between(monitor, told, since=down, until=hello) == ["osd.1 marked itself down"]
    assert between(monitor, told, since="2026-11-21 17:18:31") == ["hello"]
    assert between(monitor, told, until=down) == []
    assert between(monitor, told, since=down, lines="1") == ["hello"]
    with pytest.raises(Invalid):
        between(monitor, told, since="yesterday")


def test_a_range_before_the_last_lines_is_read_from_the_file() -> None:
    monitor, told = Monitor(), ClusterLog(FSID, Stream())
    line = "2026-11-21T18:{:02}:{:02}.000000+0100 mon.a (mon.0) {} : cluster [INF] line {}"
    written = [line.format(*divmod(number, 60), number, number) for number in range(2000)]
    monitor.files = {"ceph/ceph.log": "\n".join(written)}
    assert between(monitor, told, until="2026-11-21T17:00:02+00:00") == ["line 0", "line 1"]


@pytest.mark.parametrize(
    ("who", "priority", "address"),
    [
        ("mon.a", "[INF]", "10.0.0.1:6789/0"),
        ("osd.0", "[WRN]", "10.0.0.7:6800/9"),
        ("mgr.x", "[ERR]", "-"),
    ],
)
def test_as_text_a_line_has_the_form_that_old_scripts_look_for(
    who: str, priority: str, address: str
) -> None:
    cluster = Maps()
    mons = mon_map(["a"])
    mons["mons"][0]["public_addr"] = "10.0.0.1:6789/0"
    cluster.receive(SyncType.MON_MAP, mons)
    cluster.receive(
        SyncType.OSD_MAP, {"epoch": 1, "osds": [{"osd": 0, "public_addr": "10.0.0.7:6800/9"}]}
    )
    line = {"stamp": "2026-11-21T19:18:32.697973+0200", "name": who, "seq": 463}
    (row,) = rows_of_reply([line | {"priority": priority, "message": "a - b"}])
    text = log_line(row, address_of(cluster.view, who))
    assert text == f"2026-11-21 17:18:32.697973 {who} {address} 463 : {priority} a - b"
