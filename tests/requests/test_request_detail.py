"""How a request was asked for, and what one would type: never a secret, never half a command."""

from __future__ import annotations

from typing import Any

import pytest

from cthulhu.base.redaction import HIDDEN
from cthulhu.requests.caller import MAX_KEPT, call_of
from cthulhu.requests.detail import command_lines, failure_message
from cthulhu.requests.plan import Command, Plan


def typed(*commands: Command, kind: str = "osd_map") -> list[str]:
    return command_lines(Plan(kind=kind, headline="", commands=list(commands)))


@pytest.mark.parametrize(
    ("command", "line"),
    [
        (("osd set", {"key": "noout"}), "ceph osd set noout"),
        (("osd out", {"ids": ["1", "2"]}), "ceph osd out 1 2"),
        (("osd pool rename", {"srcpool": "a b", "destpool": "c"}), "ceph osd pool rename 'a b' c"),
        (
            ("osd pool create", {"pool": "a", "pg_num": 8, "pool_type": "replicated", "size": 2}),
            "ceph osd pool create a 8 replicated --size 2",
        ),
        (
            ("osd destroy", {"id": 1, "__target__": ["mgr"], "force": True}),
            "ceph osd destroy 1 --force",
        ),
        (
            ("config set", {"who": "osd", "name": "a_secret", "value": "x"}),
            f"ceph config set osd a_secret '{HIDDEN}'",
        ),
        (("calamari cache flush", {"pool": "hot"}), "rados -p hot cache-flush-evict-all"),
    ],
)
def test_commands_are_shown_as_command_lines(command: Command, line: str) -> None:
    assert typed(command) == [line]


def test_a_program_is_shown_without_its_secrets() -> None:
    options = {"args": ["config-key", "set", "name", "hunter2"], "limit": 60}
    assert typed(("ceph", options), kind="async_command") == [
        f"ceph config-key set name '{HIDDEN}'"
    ]


def test_what_only_our_agent_can_do_is_no_command() -> None:
    assert typed(("calamari crush text", {"text": "…"})) == []
    assert typed(("ceph.selftest_wait", {"arg": [1]}), kind="salt") == []


def test_a_failure_lists_the_commands_already_executed() -> None:
    commands: list[Command] = [("osd set", {"key": key}) for key in "abcdefgh"]
    plan = Plan(kind="osd_map", headline="", commands=commands)
    assert failure_message(plan, 0, "No") == "No"
    assert (
        failure_message(plan, 1, "No")
        == "No. Already executed, and not rolled back: ceph osd set a"
    )
    assert failure_message(plan, 7, "No").endswith("; ceph osd set e; and 2 more")
    program = Plan(kind="async_command", headline="", commands=[("ceph", {"args": ["x"]})])
    assert failure_message(program, 1, "It ended with 1") == "It ended with 1"


@pytest.mark.parametrize(
    ("body", "kept", "complete"),
    [
        ({"in": False}, {"in": False}, True),
        ({}, None, True),
        ({"name": "rgw_password", "value": "x"}, {"name": "rgw_password", "value": HIDDEN}, False),
        ({"text": "x" * MAX_KEPT}, None, False),
    ],
)
def test_a_call_can_be_repeated_only_when_nothing_was_left_out(
    body: dict[str, Any], kept: object, complete: bool
) -> None:
    call = call_of("PATCH", ["osd", "a/b"], body)
    assert (call.path, call.body, call.complete) == ("osd/a%2Fb", kept, complete)
