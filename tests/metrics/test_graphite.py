"""/graphite of a running web process, over a real carbon-cache: what it shows, and what it survives."""

from __future__ import annotations

import os
import re
import signal
import threading
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any
from urllib.parse import urlencode

import pytest
import urllib3

from calamari_demo import ports, processes
from calamari_demo.server import CalamariServer
from tests.fixtures.ceph import NewPath

from .carbons import Carbons

pytestmark = [pytest.mark.slow, pytest.mark.rotating]

SERIES = [f"servers.node{number}_demo.loadavg.01" for number in range(60)]
EVIL = f"aliasSub(alias({SERIES[0]},'{'a' * 40}!'),'(a|a)*$','x')"
SECONDS = 6
Get = Callable[..., Any]


@pytest.fixture(scope="module")
def carbon(new_path: NewPath) -> Iterator[Carbons]:
    """With one point of each series on the disk."""
    band = ports.claim_band(600)
    directory = new_path("graphite")
    directory.mkdir()
    made = Carbons(directory, band.start)
    made.configure()
    made.start()
    try:
        made.send([(name, number) for number, name in enumerate(SERIES)])
        for number, name in enumerate(SERIES):
            made.wait_on_disk(name, number)
        yield made
    finally:
        made.stop_all()
        band.release()


@pytest.fixture(scope="module")
def web(carbon: Carbons) -> Iterator[CalamariServer]:
    """The web process alone: metrics need nothing of the others."""
    settings = {
        "graphite": {
            **carbon.settings,
            "storage_path": str(carbon.config.graphite_path),
            "render_seconds": str(SECONDS),
        },
        "calamari_web": {"workers": "1"},
    }
    directory = carbon.directory / "web"
    server = CalamariServer(directory, carbon.port + 100, directory / "no-salt", settings)
    server.configure()
    server.initialize()
    server.launch("web")
    try:
        server.wait_ready("web")
        yield server
    finally:
        server.stop()


@pytest.fixture(scope="module")
def get(web: CalamariServer) -> Get:
    body = {"username": "admin", "password": web.password(), "name": "test", "read_only": True}
    token = web.admin().post("auth/token", body).json()["token"]
    pool = urllib3.PoolManager(headers={"Authorization": f"Token {token}"}, maxsize=4)

    def answer(path: str, **query: Any) -> Any:
        url = f"{web.url}{path}?{urlencode(query, doseq=True)}"
        return pool.request("GET", url, timeout=60, retries=False)

    return answer


def engines(web: CalamariServer) -> list[int]:
    """Pids of the processes that draw."""
    pid = processes.pid_of(web.directory, "web")
    assert pid is not None
    found = []
    for worker in children(pid):
        found += [child for child in children(worker) if b"graphite.engine" in command(child)]
    return found


def children(pid: int) -> list[int]:
    return [int(word) for word in Path(f"/proc/{pid}/task/{pid}/children").read_text().split()]


def command(pid: int) -> bytes:
    return Path(f"/proc/{pid}/cmdline").read_bytes()


def known(reply: Any) -> list[float]:
    assert reply.status == 200, reply.data
    return [value for each in reply.json() for value, _ in each["datapoints"] if value is not None]


def test_points_that_only_carbon_s_memory_has_are_shown(carbon: Carbons, get: Get) -> None:
    carbon.stop()
    path = carbon.config.carbon_config / "carbon.conf"
    path.write_text(re.sub(r"(?m)^(MAX_UPDATES_PER_SECOND) = .*$", r"\1 = 1", path.read_text()))
    carbon.start()
    carbon.send([(name, 1000 + number) for number, name in enumerate(SERIES)])
    assert processes.wait_until(lambda: len(carbon.in_memory("a", SERIES)) > 50, 20, 0.1)
    by_name = get("/graphite/render", target=SERIES, format="json", **{"from": "-10min"})
    by_pattern = get("/graphite/render", target="servers.*.loadavg.01", format="json")
    unwritten = {1000 + SERIES.index(name) for name in carbon.in_memory("a", SERIES)}
    assert len(unwritten) > 5
    for reply in (by_name, by_pattern):
        shown = {value for value in known(reply) if value >= 1000}
        last = {[it for it, _ in each["datapoints"] if it is not None][-1] for each in reply.json()}
        assert unwritten <= last
        assert shown <= {1000 + number for number in range(len(SERIES))}
        # While carbon waits for its rate limit, one series is neither in its cache nor on the disk
        assert len(shown) >= len(SERIES) - 1


def test_a_carbon_cache_that_is_gone_hides_nothing_of_what_is_on_disk(
    carbon: Carbons, get: Get
) -> None:
    carbon.stop()
    try:
        started = time.monotonic()
        for _ in range(5):
            reply = get("/render", target=SERIES[3], format="json", **{"from": "-1h"})
            # The second, of the test above, may have replaced the first meanwhile.
            assert {3.0, 1003.0} & set(known(reply))
        assert time.monotonic() - started < 20
    finally:
        carbon.start()


def test_an_engine_that_was_killed_is_replaced(web: CalamariServer, get: Get) -> None:
    assert get("/render", target=SERIES[0]).status == 200
    before = engines(web)
    assert before
    for pid in before:
        os.kill(pid, signal.SIGKILL)
    # At once: whoever comes first after it must not pay for it
    reply = get("/render", target=SERIES[0])
    assert (reply.status, reply.data[:4]) == (200, b"\x89PNG")
    assert not set(before) & set(engines(web))


def test_others_go_on_while_one_expression_computes_for_ever(web: CalamariServer, get: Get) -> None:
    told: list[Any] = []
    hog = threading.Thread(target=lambda: told.append(get("/render", target=EVIL, format="json")))
    hog.start()
    slowest = 0.0
    calls = 0
    while hog.is_alive():
        started = time.monotonic()
        assert get("/graphite/version").status == 200
        slowest = max(slowest, time.monotonic() - started)
        calls += 1
        time.sleep(0.05)
    # The other engine draws meanwhile
    assert get("/render", target=SERIES[1]).status == 200
    (reply,) = told
    assert (reply.status, reply.json()["code"]) == (503, "metrics_too_slow")
    assert calls > 10
    assert slowest < SECONDS / 2
    assert len(engines(web)) <= 2


def test_nothing_is_written_beside_the_log(web: CalamariServer, get: Get) -> None:
    assert get("/render", target="nosuch(", format="json").status == 400
    names = {path.name for path in web.log_dir.iterdir()}
    assert names <= {"web.log", "carbon-cache.log"}
    assert "Traceback" not in (web.log_dir / "web.log").read_text()


def test_the_engines_end_with_the_web_process_even_when_it_is_killed(
    web: CalamariServer, get: Get
) -> None:
    assert get("/render", target=SERIES[0]).status == 200
    pid = processes.pid_of(web.directory, "web")
    assert pid is not None
    running = engines(web)
    workers = children(pid)
    assert running
    for each in (pid, *workers):
        os.kill(each, signal.SIGKILL)
    try:
        gone = processes.wait_until(
            lambda: not any(Path(f"/proc/{each}").exists() and command(each) for each in running),
            15,
            0.1,
        )
        assert gone, running
    finally:
        web.launch("web")
        web.wait_ready("web")
