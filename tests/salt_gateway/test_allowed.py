from __future__ import annotations

from pathlib import Path

import pytest

from salt_gateway import allowed
from tests.releases.interfaces import agent_functions

SALT = Path(__file__).resolve().parents[2] / "salt"


@pytest.mark.parametrize("module", ["ceph", "ceph_daemon"])
def test_every_public_function_of_our_modules_is_on_the_list(module: str) -> None:
    names = {line.partition("(")[0] for line in agent_functions(SALT)}
    public = {name for name in names if name.startswith(f"{module}.")}
    assert public == {name for name in allowed.FUNCTIONS if name.startswith(f"{module}.")}


@pytest.mark.parametrize("name", ["cmd.run", "ceph._settings", "state.apply", "saltutil.wheel"])
def test_anything_else_is_not(name: str) -> None:
    assert name not in allowed.FUNCTIONS


@pytest.mark.parametrize(
    ("tag", "passed_on"),
    [
        ("ceph/server", True),
        ("ceph/cluster/11111111", True),
        ("salt/job/20261121144609655305/ret/node1.example.com", True),
        ("salt/job/20261121144609655305/new", False),
        ("salt/minion/node1/start", True),
        ("salt/minion/refresh/node1", False),
        ("salt/auth", True),
        ("salt/key", True),
        ("salt/auth/more", False),
        ("salt/presence/present", False),
        ("minion_start", False),
        ("cephalopod", False),
    ],
)
def test_only_our_events_are_forwarded(tag: str, passed_on: bool) -> None:
    assert allowed.forwarded(tag) is passed_on
