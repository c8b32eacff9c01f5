"""Ceph's own programs by POST cli: run as they are, with the tool, the limit and the refusals."""

from __future__ import annotations

import json
from typing import Any

import pytest

from tests.fixtures.changes import create_pool, wait_until_it_knows_enough
from tests.fixtures.stack import Calamari

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]


@pytest.fixture(autouse=True)
def _as_it_was(calamari: Calamari) -> None:
    wait_until_it_knows_enough(calamari)


def cli(calamari: Calamari, command: Any, **more: Any) -> Any:
    return calamari.admin.post(calamari.cluster_path("cli"), {"command": command} | more)


def test_a_text_and_a_list_of_words_do_the_same(calamari: Calamari) -> None:
    for command in ("osd stat -f json", "ceph osd stat -f json", ["osd", "stat", "-f", "json"]):
        reply = cli(calamari, command)
        assert reply.status_code == 200, reply
        assert reply.json().keys() == {"out", "err", "status"}
        assert reply.json()["status"] == 0
        assert json.loads(reply.json()["out"])["num_osds"] == 3


def test_a_command_that_fails_is_still_answered_with_200(calamari: Calamari) -> None:
    answer = cli(calamari, "osd nonsense").json()
    assert answer["status"] == 22
    assert "EINVAL" in answer["err"]


def test_rbd_and_radosgw_admin_are_chosen_by_the_first_word(
    calamari: Calamari, pool_name: str
) -> None:
    create_pool(calamari, pool_name)
    made = cli(calamari, ["rbd", "create", f"{pool_name}/a b", "--size", "8M"]).json()
    assert made["status"] == 0, made
    assert cli(calamari, f"rbd ls {pool_name}").json()["out"] == "a b\n"
    answer = cli(calamari, "radosgw-admin --version").json()
    assert answer["status"] == 0 or "not installed" in answer["err"]


def test_no_shell_is_involved(calamari: Calamari) -> None:
    answer = cli(calamari, "osd stat ; touch /tmp/calamari-was-here").json()
    assert answer["status"] != 0


def test_its_time_is_limited(calamari: Calamari) -> None:
    answer = cli(calamari, "tell osd.0 bench 9000000000 4096", timeout=2).json()
    assert answer["status"] != 0, answer


@pytest.mark.parametrize(
    ("body", "field"),
    [
        ({}, "command"),
        ({"command": ""}, "command"),
        ({"command": []}, "command"),
        ({"command": 7}, "command"),
        ({"command": {"a": 1}}, "command"),
        ({"command": ["osd", 7]}, "command"),
        ({"command": "osd 'tree"}, "command"),
        ({"command": "osd tree", "timeout": 301}, "timeout"),
        ({"command": "osd tree", "timeout": 0}, "timeout"),
    ],
)
def test_bad_input_is_400_with_the_field(calamari: Calamari, body: Any, field: str) -> None:
    reply = calamari.admin.post(calamari.cluster_path("cli"), body)
    assert (reply.status_code, reply.json()["field"]) == (400, field)


def test_what_reaches_into_the_host_is_403_and_says_why(calamari: Calamari) -> None:
    for command in ("osd getmap -o /tmp/x", "status --log-file=/tmp/x", "rbd export a /tmp/x"):
        reply = cli(calamari, command)
        assert (reply.status_code, reply.json()["code"]) == (403, "command_not_valid")
        assert "on the host" in reply.json()["detail"]


def test_a_cluster_that_is_not_known_is_404(calamari: Calamari) -> None:
    reply = calamari.admin.post(f"cluster/{'0' * 8}/cli", {"command": "status"})
    assert reply.status_code == 404
