"""cthulhu as a process, spoken to through its socket by the client that the web process uses."""

from __future__ import annotations

import http.client
import os
import socket
import sqlite3
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any
from uuid import uuid4

import msgspec
import psutil
import pytest

from cthulhu.rpc.client import RpcError

from .scripted_gateway import MINION, CthulhuProcess, cthulhu_process, packed, wait_for
from .test_osd_map import big_map
from .three_osds import EPOCH, a_map, problem_of, show
from .world import FSID

pytestmark = pytest.mark.thorough


def raw(cthulhu: CthulhuProcess, method: str, path: str, body: bytes = b"") -> tuple[int, Any]:
    """A call that RpcClient would not make."""
    connection = http.client.HTTPConnection("cthulhu")
    connection.sock = socket.socket(socket.AF_UNIX)
    connection.sock.connect(str(cthulhu.socket))
    connection.request(method, path, body)
    reply = connection.getresponse()
    answer = reply.read()
    connection.close()
    return reply.status, msgspec.json.decode(answer) if answer else None


# Reading


def test_a_list_and_its_objects_agree(cthulhu: CthulhuProcess) -> None:
    rows = cthulhu.get("osd")
    assert [(row["id"], row["up"], row["in"]) for row in rows] == [
        (0, True, True),
        (1, False, True),
        (2, True, True),
    ]
    assert [cthulhu.get("osd", str(row["id"])) for row in rows] == rows
    assert cthulhu.get("pool", "1") == cthulhu.get("pool")[0]
    assert cthulhu.get("sync_object", "osd_map")["epoch"] == EPOCH[0]


def test_commands_that_the_original_did_not_have_are_listed_separately(
    cthulhu: CthulhuProcess,
) -> None:
    scrubs, more = ["scrub", "deep_scrub", "repair"], ["lost", "destroy", "purge", "move"]
    rows = [(row["valid_commands"], row["more_commands"]) for row in cthulhu.get("osd")]
    assert rows == [(scrubs, ["move"]), ([], more), (scrubs, ["move"])]
    assert cthulhu.rpc.commands("osd", fsid=FSID).decode() == scrubs
    told = cthulhu.rpc.valid_commands("osd", "1", fsid=FSID).decode()
    assert told == {"1": {"valid_commands": [], "more_commands": more}}


def test_a_reply_has_version_age_and_freshness(cthulhu: CthulhuProcess) -> None:
    headers = cthulhu.rpc.list("osd", fsid=FSID).headers
    assert headers["X-Calamari-Version"] == f"osd_map={EPOCH[0]}"
    assert 0 <= float(headers["X-Calamari-Age"]) < 5
    assert headers["X-Calamari-Stale"] == "false"


@pytest.mark.parametrize("identifier", [None, "0"])
def test_what_has_not_changed_is_not_sent_again(
    cthulhu: CthulhuProcess, identifier: str | None
) -> None:
    def read(etag: str | None) -> Any:
        words: dict[str, Any] = {"fsid": FSID, "if_none_match": etag}
        if identifier is None:
            return cthulhu.rpc.list("osd", **words)
        return cthulhu.rpc.get("osd", identifier, **words)

    etag = read(None).headers["ETag"]
    again = read(etag)
    assert (again.status, again.body, again.headers["ETag"]) == (304, b"", etag)
    show(cthulhu)  # a newer epoch in which no OSD is different
    assert read(etag).status == 304
    show(cthulhu, osds=[{"osd": 0, "up": 0, "in": 1, "weight": 1.0}])
    changed = read(etag)
    assert changed.status == 200
    assert changed.headers["ETag"] != etag


def test_a_map_known_to_be_superseded_is_not_shown_as_fresh(cthulhu: CthulhuProcess) -> None:
    """Only versions arrive, and the map itself cannot be fetched."""
    try:
        time.sleep(1.0)
        for _ in range(3):
            cthulhu.gateway.cluster_says(versions={"osd_map": EPOCH[0] + 1, "mon_map": 3})
            time.sleep(0.2)

        def age(resource: str) -> float:
            return float(cthulhu.rpc.list(resource, fsid=FSID).headers["X-Calamari-Age"])

        assert age("osd") > 1.0
        assert age("config") < 1.0
    finally:
        show(cthulhu)
    assert age("osd") < 1.0


def test_an_invalid_map_keeps_the_last_good_one_and_is_reported(
    cthulhu: CthulhuProcess,
) -> None:
    cthulhu.gateway.cluster_says(osd_map=(EPOCH[0] + 1, b'{"epoch": "'))
    error = wait_for(lambda: cthulhu.get("cluster", FSID, fsid=None).get("error"), cthulhu.log)
    assert MINION in error
    assert "an invalid map" in error
    assert len(cthulhu.get("osd")) == 3
    show(cthulhu)
    assert not cthulhu.get("cluster", FSID, fsid=None)["error"]


def test_a_cluster_without_maps_is_not_ready_yet(cthulhu: CthulhuProcess) -> None:
    fsid = str(uuid4())
    cthulhu.gateway.cluster_says(fsid)
    wait_for(lambda: fsid in [row["id"] for row in cthulhu.get("cluster", fsid=None)], cthulhu.log)
    problem = problem_of(cthulhu.rpc.list, "osd", fsid=fsid)
    assert (problem.status, problem.code) == (503, "not_ready")


def test_a_cluster_without_a_valid_fsid_is_ignored(cthulhu: CthulhuProcess) -> None:
    cthulhu.gateway.cluster_says("../../etc")
    show(cthulhu)
    assert "../../etc" not in [row["id"] for row in cthulhu.get("cluster", fsid=None)]


def test_ten_thousand_osds_are_encoded_once(cthulhu: CthulhuProcess) -> None:
    fsid = str(uuid4())
    cthulhu.gateway.cluster_says(fsid, osd_map=(7, big_map()))

    def listed() -> Any:
        try:
            return cthulhu.rpc.list("osd", fsid=fsid)
        except RpcError:
            return None

    first = wait_for(listed, cthulhu.log)
    assert len(first.decode()) == 10_000

    assert cthulhu.process is not None
    process = psutil.Process(cthulhu.process.pid)

    def computed(**words: Any) -> float:
        """Seconds that cthulhu needs for each: other than time, a busy machine leaves them alone."""
        before = sum(process.cpu_times()[:2])
        for _ in range(20):
            cthulhu.rpc.list("osd", fsid=fsid, **words)
        return (sum(process.cpu_times()[:2]) - before) / 20

    # Encoded once: what is left is a copy of 3 MB, then of nothing.
    assert computed() < 0.1
    assert computed(if_none_match=first.headers["ETag"]) < 0.05


# Refusing


@pytest.mark.parametrize(
    ("method", "path", "body", "status", "code"),
    [
        ("GET", "/", b"", 404, "not_found"),
        ("GET", "/v1", b"", 404, "not_found"),
        ("GET", "/v1/", b"", 404, "not_found"),
        ("GET", "/v2/osd", b"", 404, "not_found"),
        ("GET", "/v1/osd", b"", 404, "not_found"),
        ("GET", "/v1/no_such_thing", b"", 404, "not_found"),
        ("GET", f"/v1/cluster/{FSID}/no_such_thing", b"", 404, "not_found"),
        ("GET", f"/v1/cluster/{FSID}/osd/77", b"", 404, "not_found"),
        ("GET", f"/v1/cluster/{FSID}/osd/-1", b"", 404, "not_found"),
        ("GET", f"/v1/cluster/{FSID}/osd/%C2%B2", b"", 404, "not_found"),
        ("GET", f"/v1/cluster/{FSID}/osd/99999999999999999999", b"", 404, "not_found"),
        ("GET", f"/v1/cluster/{FSID}/osd/0/no_such_detail", b"", 404, "not_found"),
        ("GET", f"/v1/cluster/{FSID}/sync_object/no_such_map", b"", 404, "not_found"),
        ("GET", "/v1/cluster/no-such-cluster/osd", b"", 404, "not_found"),
        ("GET", "/v1/cluster/no-such-cluster", b"", 404, "not_found"),
        ("GET", "/v1/request/no-such-request", b"", 404, "not_found"),
        ("GET", "/v1/request/%00", b"", 400, "invalid"),
        ("GET", "/v1/request?state=%00", b"", 400, "invalid"),
        ("GET", "/v1/request?state=sleeping", b"", 400, "invalid"),
        ("GET", "/v1/request?page=0", b"", 400, "invalid"),
        ("GET", "/v1/request?page=99", b"", 400, "invalid"),
        ("GET", f"/v1/cluster/{FSID}/osd?pool=x", b"", 400, "invalid"),
        ("GET", f"/v1/cluster/{FSID}/osd?pool=9", b"", 404, "not_found"),
        ("POST", f"/v1/cluster/{FSID}/pool", b"{", 400, "invalid"),
        ("POST", f"/v1/cluster/{FSID}/pool", b"[]", 400, "invalid"),
        ("POST", f"/v1/cluster/{FSID}/pool", b"\xff", 400, "invalid"),
        ("POST", f"/v1/cluster/{FSID}/pool", b"[" * 100_000, 400, "invalid"),
        ("POST", f"/v1/cluster/{FSID}/pool", b'{"name": "a\\u0000"}', 400, "invalid"),
        ("POST", f"/v1/cluster/{FSID}/pool", b"{}", 400, "invalid"),
        ("POST", f"/v1/cluster/{FSID}/pool", b'{"name": "data", "pg_num": 8}', 409, "conflict"),
        ("POST", f"/v1/cluster/{FSID}/osd", b"{}", 405, "method_not_allowed"),
        ("PUT", f"/v1/cluster/{FSID}/osd/0", b"{}", 405, "method_not_allowed"),
        ("DELETE", f"/v1/cluster/{FSID}/osd/0", b"", 405, "method_not_allowed"),
        ("PATCH", f"/v1/cluster/{FSID}/mon/a", b"{}", 405, "method_not_allowed"),
        ("PATCH", f"/v1/cluster/{FSID}/osd/1", b'{"up": true}', 400, "invalid"),
        ("PATCH", f"/v1/cluster/{FSID}/osd/1", b'{"reweight": "x"}', 400, "invalid"),
        ("PATCH", f"/v1/cluster/{FSID}/osd/77", b'{"in": true}', 404, "not_found"),
        ("PATCH", f"/v1/cluster/{FSID}/osd_config", b'{"noout": 2}', 400, "invalid"),
        ("POST", f"/v1/cluster/{FSID}/osd/1/command/scrub", b"", 403, "command_not_valid"),
        ("POST", f"/v1/cluster/{FSID}/osd/0/command/explode", b"", 403, "command_not_valid"),
        ("POST", "/v1/request/no-such-request/command/cancel", b"", 404, "not_found"),
    ],
)
def test_invalid_calls_are_rejected_with_a_reason(
    cthulhu: CthulhuProcess, method: str, path: str, body: bytes, status: int, code: str
) -> None:
    answered, problem = raw(cthulhu, method, path, body)
    assert (answered, problem["status"], problem["code"]) == (status, status, code), problem
    assert problem["detail"]
    assert "Traceback" not in str(problem)


def test_a_body_that_is_too_large_is_not_read(cthulhu: CthulhuProcess) -> None:
    connection = http.client.HTTPConnection("cthulhu")
    connection.sock = socket.socket(socket.AF_UNIX)
    connection.sock.connect(str(cthulhu.socket))
    connection.putrequest("POST", f"/v1/cluster/{FSID}/pool")
    connection.putheader("Content-Length", str(17 * 1024 * 1024))
    connection.endheaders()
    reply = connection.getresponse()
    assert (reply.status, msgspec.json.decode(reply.read())["code"]) == (413, "too_large")
    connection.close()


def test_a_cluster_out_of_contact_cannot_be_changed(cthulhu: CthulhuProcess) -> None:
    fsid = str(uuid4())
    period = {"period": 0.001, "fsid": fsid, "name": "silent"}
    event = {"id": MINION, "data": period | {"objects": {"osd_map": packed(3, a_map(3))}}}
    cthulhu.gateway.event(f"ceph/cluster/{fsid}", event)
    clusters = cthulhu.rpc.list
    wait_for(lambda: fsid in clusters("cluster").body.decode(), cthulhu.log)
    wait_for(lambda: clusters("osd", fsid=fsid).headers["X-Calamari-Stale"] == "true", cthulhu.log)
    assert len(clusters("osd", fsid=fsid).decode()) == 3


def test_another_user_is_refused(cthulhu: CthulhuProcess) -> None:
    if os.getuid() != 0:
        pytest.skip("only root can become another user")
    program = (
        "import os, socket, sys\n"
        "client = socket.socket(socket.AF_UNIX)\n"
        "os.chdir(os.path.dirname(sys.argv[1]))\n"
        "os.setgroups([]); os.setgid(int(sys.argv[2])); os.setuid(65534)\n"
        "client.connect('cthulhu.sock')\n"
        "try:\n"
        "    client.sendall(b'GET /v1/status HTTP/1.0\\r\\n\\r\\n')\n"
        "    print(len(client.recv(100)))\n"
        "except ConnectionError:\n"
        "    print(0)\n"
    )

    def attempt(gid: int) -> subprocess.CompletedProcess[str]:
        return subprocess.run(
            [sys.executable, "-c", program, str(cthulhu.socket), str(gid)],
            capture_output=True,
            text=True,
            check=False,
        )

    cthulhu.directory.chmod(0o755)
    assert "PermissionError" in attempt(65534).stderr  # the mode of the socket keeps it out
    refused = attempt(os.getgid())  # and inside our group, the uid does
    assert refused.stdout == "0\n", refused.stderr
    assert "Refused an RPC connection of uid 65534" in cthulhu.log.read_text()


# The stream


def test_the_stream_publishes_changes(cthulhu: CthulhuProcess) -> None:
    stream = cthulhu.rpc.stream(f"{cthulhu.rpc.status().instance}-999999")
    messages = (message for message in stream if message is not None)
    assert next(messages).type == "resync"
    epoch = show(cthulhu, osds=[{"osd": 0, "up": 0, "in": 1, "weight": 1.0}])
    message = next(m for m in messages if m.type == "map" and m.data["version"] == epoch)
    assert message.fsid == FSID
    assert message.data["summary"]["changed"][0] == {"id": 0, "up": False, "in": True}
    assert {"osd", "pool", "osd_config"} <= set(message.data["resources"])


# Starting


def map_is_stored(cthulhu: CthulhuProcess, epoch: int) -> bool:
    database = sqlite3.connect(cthulhu.directory / "calamari.db")
    query = "SELECT version FROM cthulhu_sync_object WHERE sync_type = 'osd_map'"
    versions = [row[0] for row in database.execute(query)]
    database.close()
    return str(epoch) in versions


def test_a_restart_serves_the_last_maps_as_stale_with_their_age(database: Path) -> None:
    with cthulhu_process(database.parent / "b", database) as cthulhu:
        epoch = show(cthulhu)
        rows = cthulhu.get("osd")
        wait_for(lambda: map_is_stored(cthulhu, epoch))
        etag = cthulhu.rpc.list("osd", fsid=FSID).headers["ETag"]
        cthulhu.kill()
        time.sleep(1)
        cthulhu.start()
        reply = cthulhu.rpc.list("osd", fsid=FSID)
        assert reply.decode() == rows
        assert reply.headers["ETag"] == etag
        assert reply.headers["X-Calamari-Version"] == f"osd_map={epoch}"
        assert reply.headers["X-Calamari-Stale"] == "true"
        assert float(reply.headers["X-Calamari-Age"]) >= 1.0
        cthulhu.gateway.cluster_says(versions={"osd_map": epoch})
        wait_for(lambda: cthulhu.rpc.list("osd", fsid=FSID).headers["X-Calamari-Stale"] == "false")
        second = cthulhu.run()
        assert second.returncode == 2
        assert "another cthulhu uses this database" in second.stderr


def test_a_change_is_taken_as_soon_as_a_restarted_cthulhu_answers(database: Path) -> None:
    with cthulhu_process(database.parent / "d", database) as cthulhu:
        epoch = show(cthulhu)
        wait_for(lambda: map_is_stored(cthulhu, epoch))
        cthulhu.kill()
        # A restart is short while it takes under 15 s, which a busy machine may need for it.
        with cthulhu.config.open("a") as config:
            config.write("[cthulhu]\nfavorite_timeout_factor = 100\n")
        cthulhu.start()
        assert cthulhu.rpc.update("osd", "0", {"in": False}, fsid=FSID).status == 202
        # Who was away for longer first hears what is new: the change waits for that.
        cthulhu.kill()
        with sqlite3.connect(cthulhu.directory / "calamari.db") as rows:
            rows.execute("UPDATE cthulhu_cluster SET update_time = '2026-01-01 00:00:00'")
        cthulhu.start()
        with ThreadPoolExecutor() as pool:
            change = pool.submit(cthulhu.rpc.update, "osd", "2", {"in": False}, fsid=FSID)
            with pytest.raises(TimeoutError):
                change.result(timeout=0.5)
            cthulhu.gateway.cluster_says(versions={"osd_map": epoch})
            assert change.result(timeout=30).status == 202


def test_a_start_without_a_database_says_what_to_do(database: Path, tmp_path: Path) -> None:
    empty = tmp_path / "empty.db"
    empty.touch()
    cthulhu = CthulhuProcess(database.parent / "c", empty)
    result = cthulhu.run()
    cthulhu.close()
    assert result.returncode == 2
    assert "calamari-ctl initialize" in result.stderr
    assert "Traceback" not in result.stderr
