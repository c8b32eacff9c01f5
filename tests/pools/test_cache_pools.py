"""Emptying a cache pool: the program's own words when it cannot, and nothing to say when it can."""

from __future__ import annotations

import errno
import multiprocessing
import os
import time
from collections.abc import Callable
from pathlib import Path
from types import SimpleNamespace
from typing import Any, cast

import pytest

from calamari_agent import cache_pools
from calamari_agent.ceph_conf import Credentials
from calamari_agent.containers import OF_HOST
from calamari_agent.mon_client import MonClient
from calamari_agent.settings import Settings
from calamari_demo import processes

CLIENT = cast(
    MonClient,
    SimpleNamespace(
        conf=SimpleNamespace(path=Path("/etc/ceph/ceph.conf")),
        tools=OF_HOST,
        settings=Settings(),
        credentials=Credentials(client="client.calamari", keyring="/etc/ceph/keyring"),
    ),
)


@pytest.fixture
def rados(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Any:
    """Puts a program `rados` with this script in front of the real one."""

    def install(script: str) -> None:
        program = tmp_path / "rados"
        program.write_text(f"#!/bin/sh\n{script}\n")
        program.chmod(0o700)
        monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")

    return install


def test_an_emptied_cache_has_nothing_to_say(rados: Any, tmp_path: Path) -> None:
    rados(f'echo "$@" > {tmp_path}/said')
    assert cache_pools.flush(CLIENT, {"pool": "hot one"}) == (0, b"", "")
    assert "--pool=hot one cache-flush-evict-all" in (tmp_path / "said").read_text()


def test_an_object_in_use_is_reported(rados: Any) -> None:
    rados("echo 'failed to evict /o1: (16) Device or resource busy' >&2; exit 1")
    code, _, said = cache_pools.flush(CLIENT, {"pool": "hot"})
    assert code == -errno.EBUSY
    assert said.startswith("Cache pool hot could not be emptied: failed to evict /o1")


def test_the_flush_ends_with_whoever_asked_for_it(rados: Any, tmp_path: Path) -> None:
    rados(f"echo $$ > {tmp_path}/pid; exec sleep 100")
    job = multiprocessing.get_context("fork").Process(
        target=cache_pools.flush, args=(CLIENT, {"pool": "hot"})
    )
    job.start()
    written = tmp_path / "pid"
    assert soon(lambda: written.exists() and written.read_text().strip())
    program = int(written.read_text())
    assert processes.is_alive(program)
    job.kill()
    job.join()
    assert soon(lambda: not processes.is_alive(program))


def soon(what: Callable[[], Any]) -> bool:
    deadline = time.monotonic() + 10
    while not what() and time.monotonic() < deadline:
        time.sleep(0.02)
    return bool(what())


def test_a_host_without_the_program_says_so(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("PATH", str(tmp_path))
    code, _, said = cache_pools.flush(CLIENT, {"pool": "hot"})
    assert (code, "rados is not installed" in said) == (-errno.EBUSY, True)
