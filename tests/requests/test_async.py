"""Long commands as requests: output as it comes, a cancel that ends them, and crashes on the way."""

from __future__ import annotations

import signal
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from calamari_demo import processes
from tests.fixtures.changes import accepted, carried_out, create_pool, wait_until_it_knows_enough
from tests.fixtures.listening import heard
from tests.fixtures.stack import Calamari

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(400)]

MARK = "calamari-async"


@pytest.fixture(autouse=True)
def _as_it_was(calamari: Calamari) -> Iterator[None]:
    wait_until_it_knows_enough(calamari)
    yield
    for program in programs():
        processes.send(program, signal.SIGKILL)
    calamari.start("cthulhu")
    for host in calamari.cluster.hosts:
        calamari.salt.start_minion(host)


@pytest.fixture
def image(calamari: Calamari, pool_name: str) -> str:
    """An image on which `rbd bench` can work for as long as it likes."""
    create_pool(calamari, pool_name)
    name = f"{pool_name}/{MARK}"
    for words in (
        ["rbd", "create", name, "-s8M"],
        # Ten writes a second: it must run for long, not exhaust the machine.
        ["rbd", "config", "image", "set", name, "rbd_qos_iops_limit", "10"],
    ):
        answer = calamari.admin.post(calamari.cluster_path("cli"), {"command": words}).json()
        assert answer["status"] == 0, answer
    return name


def start(calamari: Calamari, *words: str, **more: Any) -> str:
    path = calamari.cluster_path("async_command")
    return accepted(calamari.admin.post(path, {"command": list(words)} | more))


def bench(calamari: Calamari, image: str) -> str:
    """Writes for ever, slowly, and says how it goes each second."""
    words = ["rbd", "bench", "--io-type", "write", "--io-threads", "1"]
    request_id = start(calamari, *words, "--io-size", "512", "--io-total", "100G", image)
    calamari.wait_for(programs, 60, why="the program runs")
    return request_id


def programs() -> list[int]:
    """The `rbd bench` of these tests, wherever it runs."""
    found = []
    for entry in Path("/proc").iterdir():
        try:
            words = (entry / "cmdline").read_bytes().split(b"\0") if entry.name.isdigit() else []
        except OSError:
            continue
        if words[:1] == [b"rbd"] and any(word.endswith(MARK.encode()) for word in words):
            found.append(int(entry.name))
    return found


def request(calamari: Calamari, request_id: str) -> dict[str, Any]:
    row: dict[str, Any] = calamari.admin.get(f"request/{request_id}").json()
    return row


def output(calamari: Calamari, request_id: str, offset: int = 0) -> dict[str, Any]:
    reply = calamari.admin.get(f"request/{request_id}/output?offset={offset}")
    assert reply.status_code == 200, reply
    told: dict[str, Any] = reply.json()
    return told


def test_a_command_runs_to_its_end_and_its_output_is_there(calamari: Calamari) -> None:
    reply = calamari.admin.post(
        calamari.cluster_path("async_command"), {"command": "osd tree -f json", "timeout": 60}
    )
    row = carried_out(calamari, reply)
    assert row["headline"] == "Running ceph osd tree -f json"
    told = output(calamari, row["id"])
    assert (told["finished"], told["exit_status"], told["incomplete"]) == (True, 0, False)
    assert '"osd.0"' in told["text"]
    assert told["next"] == told["total"] == len(told["text"].encode())
    assert output(calamari, row["id"], 5)["text"] == told["text"][5:]


def test_a_command_that_fails_fails_with_its_last_words(calamari: Calamari) -> None:
    row = calamari.wait_for_request(start(calamari, "osd", "nonsense"))
    assert (row["phase"], row["error"]) == ("failed", True)
    assert row["error_message"].startswith("Exit status 22: ")
    assert output(calamari, row["id"])["exit_status"] == 22


def test_it_is_ended_when_its_time_is_over(calamari: Calamari, image: str) -> None:
    words = ["rbd", "bench", "--io-type", "write", "--io-size", "512", "--io-total", "100G", image]
    row = calamari.wait_for_request(start(calamari, *words, timeout=3))
    assert (row["phase"], row["error_message"]) == ("failed", "Timed out after 3 s")
    assert programs() == []


def test_output_comes_while_it_runs_and_cancel_ends_it_on_the_host(
    calamari: Calamari, image: str
) -> None:
    with heard(calamari, "output") as messages:
        request_id = bench(calamari, image)
        first = calamari.wait_for(lambda: output(calamari, request_id)["next"], 60)
        calamari.wait_for(lambda: output(calamari, request_id, first)["text"], 60)
        calamari.wait_for(lambda: len(messages) >= 2, 60, why="it is told on the stream")
    assert request(calamari, request_id)["phase"] == "submitted"
    said = [message["data"] for message in messages if message["data"]["id"] == request_id]
    whole = output(calamari, request_id)["text"]
    assert all(whole[each["offset"] : each["next"]] == each["text"] for each in said)

    answer = calamari.admin.post(f"request/{request_id}/cancel")
    assert answer.status_code == 200
    row = calamari.wait_for_request(request_id)
    assert (row["phase"], row["error_message"]) == ("cancelled", "Cancelled")
    assert programs() == []
    assert output(calamari, request_id)["exit_status"] is not None


def test_cthulhu_is_killed_and_finds_the_program_again(calamari: Calamari, image: str) -> None:
    request_id = bench(calamari, image)
    before = programs()
    calamari.kill("cthulhu")
    calamari.start("cthulhu")
    assert request(calamari, request_id)["phase"] == "submitted"
    seen = calamari.wait_for(lambda: output(calamari, request_id)["next"], 60)
    calamari.wait_for(lambda: output(calamari, request_id, seen)["text"], 60)
    assert programs() == before  # the same one, and no other
    calamari.admin.post(f"request/{request_id}/cancel")
    assert calamari.wait_for_request(request_id)["phase"] == "cancelled"
    assert programs() == []


def minion_processes(calamari: Calamari, fqdn: str) -> list[int]:
    """The minion and what it forked, but not the keeper of a program, which has left it."""
    host = next(host for host in calamari.cluster.hosts if host.fqdn == fqdn)
    found = []
    for process in processes.find(calamari.salt.directory):
        words = Path(f"/proc/{process.pid}/cmdline").read_bytes()
        is_ours = process.name == f"salt-minion.{host.name}"
        # MARK is also in the command line of the wrapper that enters a container
        if is_ours and b"async_programs" not in words and MARK.encode() not in words:
            found.append(process.pid)
    return found


def test_the_minion_is_killed_and_the_program_goes_on(calamari: Calamari, image: str) -> None:
    request_id = bench(calamari, image)
    server = calamari.wait_for(lambda: request(calamari, request_id)["server"], 30)
    before = programs()
    killed = minion_processes(calamari, server)
    for pid in killed:
        processes.send(pid, signal.SIGKILL)
    calamari.wait_for(lambda: not any(processes.is_alive(pid) for pid in killed), 20)
    calamari.salt.start_minion(next(h for h in calamari.cluster.hosts if h.fqdn == server))

    def told_more() -> bool:
        reply = calamari.admin.get(f"request/{request_id}/output")
        return reply.status_code == 200 and not reply.json()["incomplete"]

    calamari.wait_for(told_more, 120, why="the minion answers again")
    assert programs() == before
    calamari.admin.post(f"request/{request_id}/cancel")
    assert calamari.wait_for_request(request_id, 120)["phase"] == "cancelled"
    assert programs() == []


def test_a_program_that_died_with_its_keeper_is_not_said_to_have_failed(
    calamari: Calamari, image: str
) -> None:
    request_id = bench(calamari, image)
    for process in processes.find(calamari.salt.directory):
        if b"async_programs" in Path(f"/proc/{process.pid}/cmdline").read_bytes():
            processes.send(process.pid, signal.SIGKILL)
    calamari.wait_for(lambda: not programs(), 10)
    said = "may have been partly executed"
    calamari.wait_for(lambda: said in request(calamari, request_id)["status"], 60)
    assert request(calamari, request_id)["phase"] == "unknown"
    calamari.admin.post(f"request/{request_id}/cancel")
    row = calamari.wait_for_request(request_id, 60)
    assert (row["phase"], row["status"]) == ("cancelled", "Cancelled; the program has been killed")


def test_what_it_may_not_do_is_refused_at_once(calamari: Calamari) -> None:
    path = calamari.cluster_path("async_command")
    assert calamari.admin.post(path, {"command": "rbd import /etc/passwd x"}).status_code == 403
    assert calamari.admin.post(path, {"command": "osd tree", "timeout": 0}).status_code == 400
    assert calamari.admin.post(path, {}).json()["field"] == "command"


def test_a_request_that_is_no_program_has_no_output(calamari: Calamari) -> None:
    row = carried_out(calamari, calamari.admin.post(calamari.cluster_path("osd/0/command/scrub")))
    assert calamari.admin.get(f"request/{row['id']}/output").status_code == 404
