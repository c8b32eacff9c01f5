"""The gateway, the salt-master or the minion is killed in the middle of a request."""

from __future__ import annotations

import signal
import time

import pytest

from tests.fixtures.freezing import (
    SALT_IN_TIME,
    Stopwatch,
    frozen,
    host_of,
    is_minion,
    is_mon,
    kill_minion,
)
from tests.fixtures.stack import Calamari

from .test_kill_in_each_state import _as_it_was, assert_created_once, post_pool, wait_for_phase

__all__ = ["_as_it_was"]

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(240)]


def test_a_request_survives_a_kill_of_the_gateway(calamari: Calamari, pool_name: str) -> None:
    with frozen(calamari, is_minion):
        request_id = post_pool(calamari, pool_name)
        wait_for_phase(calamari, request_id, "submitted")
        calamari.kill("salt-gateway")
    time.sleep(2)  # the return finds no gateway that could hear it
    watch = Stopwatch(SALT_IN_TIME)
    calamari.start("salt-gateway")
    assert_created_once(calamari, request_id, pool_name, watch.left)


def test_a_request_survives_a_kill_of_the_salt_master(calamari: Calamari, pool_name: str) -> None:
    salt = calamari.salt
    with frozen(calamari, is_minion):
        request_id = post_pool(calamari, pool_name)
        wait_for_phase(calamari, request_id, "submitted")
        salt.stop_master(signal.SIGKILL)
    time.sleep(2)  # the minion executes, and cannot return
    watch = Stopwatch(SALT_IN_TIME)
    salt.start_master()
    assert_created_once(calamari, request_id, pool_name, watch.left)


def test_a_request_survives_a_kill_of_its_minion_before_it_began(
    calamari: Calamari, pool_name: str
) -> None:
    with frozen(calamari, is_minion):
        request_id = post_pool(calamari, pool_name)
        row = wait_for_phase(calamari, request_id, "submitted")
        kill_minion(calamari, row["server"])
    watch = Stopwatch(SALT_IN_TIME)
    calamari.salt.start_minion(host_of(calamari, row["server"]))
    assert_created_once(calamari, request_id, pool_name, watch.left)


def test_a_request_survives_a_kill_of_its_minion_in_the_middle_of_a_command(
    calamari: Calamari, pool_name: str
) -> None:
    with frozen(calamari, is_mon):
        request_id = post_pool(calamari, pool_name)
        row = wait_for_phase(calamari, request_id, "submitted")
        journal = calamari.salt.minion_dir(host_of(calamari, row["server"]))
        calamari.wait_for(lambda: list(journal.rglob(f"{request_id}.1.json")), 10)
        kill_minion(calamari, row["server"])
    watch = Stopwatch(SALT_IN_TIME)
    calamari.salt.start_minion(host_of(calamari, row["server"]))
    assert_created_once(calamari, request_id, pool_name, watch.left)
