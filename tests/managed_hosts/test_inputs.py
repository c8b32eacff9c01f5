"""What callers say is checked before anything is done."""

from __future__ import annotations

import inspect
from typing import Any

import pytest

from calamari_agent.managing import api
from calamari_agent.managing.inputs import RULES, checked, rule_of
from calamari_agent.managing.site import monitor_address
from calamari_agent.protocol.problems import AgentError

FSID = "0f9a4f0e-5a1c-4f64-8b0e-1f2d3c4b5a69"
MON = {"fsid": FSID, "mon": "a", "address": "[v2:10.0.0.1:3300,v1:10.0.0.1:6789]", "mgr": "x"}


def test_good_arguments_are_passed_on() -> None:
    assert checked(api.FUNCTIONS["bootstrap"], {**MON, "settings": None}) == MON


@pytest.mark.parametrize(
    ("function", "arguments", "field"),
    [
        ("bootstrap", {**MON, "fsid": FSID.upper()}, "fsid"),
        ("bootstrap", {**MON, "mon": "../a"}, "mon"),
        ("bootstrap", {**MON, "settings": ["x"]}, "settings"),
        ("bootstrap", {**MON, "colour": "red"}, "colour"),
        ("bootstrap", {"fsid": FSID}, "mon"),
        ("bootstrap", ["x"], "arguments"),
        ("start", {"fsid": FSID, "name": "osd"}, "name"),
        ("create", {"fsid": FSID, "type": "disk", "id": "a", "service": "x"}, "type"),
        ("create_osd", {"fsid": FSID, "uuid": FSID, "data": "sdb", "service": "x"}, "data"),
        (
            "create_osd",
            {"fsid": FSID, "uuid": FSID, "data": "/dev/x", "service": "", "id": -1},
            "id",
        ),
        ("install", {"types": ["mon", "x"]}, "types"),
        ("install", {"types": ["mon"], "version": "18; reboot"}, "version"),
        ("light", {"path": "/dev/sdb", "light": "ident", "on": 1}, "on"),
    ],
)
def test_bad_ones_are_named(function: str, arguments: Any, field: str) -> None:
    with pytest.raises(AgentError) as caught:
        checked(api.FUNCTIONS[function], arguments)
    assert (caught.value.problem["code"], caught.value.problem["field"]) == ("invalid", field)


@pytest.mark.parametrize(
    ("text", "ip", "ports"),
    [
        ("[v2:10.0.0.1:3300,v1:10.0.0.1:6789]", "10.0.0.1", [3300, 6789]),
        ("[v2:[fd00::1]:3300/0,v1:[fd00::1]:6789/0]", "fd00::1", [3300, 6789]),
    ],
)
def test_an_address_of_a_monitor_is_taken_apart(text: str, ip: str, ports: list[int]) -> None:
    assert monitor_address(text) == (ip, ports)


@pytest.mark.parametrize("function", api.FUNCTIONS.values(), ids=api.FUNCTIONS)
def test_every_parameter_has_a_rule(function: Any) -> None:
    _, *parameters = inspect.signature(function).parameters.values()
    assert {rule_of(parameter) for parameter in parameters} <= set(RULES)
