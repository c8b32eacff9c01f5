"""Modules of the managers, out of answers like those of Ceph 16.2."""

from __future__ import annotations

from typing import Any

import pytest

from cthulhu.cluster.view import ClusterView
from cthulhu.errors import Conflict
from cthulhu.requests.query_expectations import ModuleIs
from cthulhu.resources.mgr_module import MgrModuleRequestFactory, rows_of
from tests.fixtures.service.checked_factory import Checked


def option(name: str, **more: Any) -> dict[str, Any]:
    return {"name": name, "type": "str", "level": "advanced", "default_value": "", **more}


LISTED = {"always_on_modules": ["balancer"], "enabled_modules": ["zabbix"], "disabled_modules": []}
DUMP = {
    "active_name": "x",
    "modules": ["zabbix", "gone"],
    "available_modules": [
        {
            "name": "balancer",
            "can_run": True,
            "error_string": "",
            "module_options": {"active": option("active", type="bool", default_value="True")},
        },
        {
            "name": "influx",
            "can_run": False,
            "error_string": "influxdb python module not found",
            "module_options": {"password": option("password"), "username": option("username")},
        },
        {"name": "zabbix", "can_run": True, "error_string": "", "module_options": {}},
    ],
}


def entry(section: str, name: str, value: str, mask: str = "") -> dict[str, str]:
    return {"section": section, "mask": mask, "name": name, "value": value}


def test_a_module_is_reported_with_why_it_runs_or_cannot() -> None:
    rows = {row.id: row for row in rows_of(LISTED, DUMP, [])}
    assert list(rows) == ["balancer", "gone", "influx", "zabbix"]
    assert (rows["balancer"].enabled, rows["balancer"].always_on) == (True, True)
    assert (rows["zabbix"].enabled, rows["zabbix"].always_on) == (True, False)
    assert (rows["influx"].can_run, rows["influx"].error) == (
        False,
        "influxdb python module not found",
    )
    # Enabled once, and in no manager of this release.
    assert (rows["gone"].enabled, rows["gone"].can_run) == (True, None)


def test_newer_managers_report_force_disabled_modules() -> None:
    """And of errors of modules that run."""
    told = {"name": "balancer", "can_run": True, "error_string": "no attribute 'NOTIFY_TYPES'"}
    listed = LISTED | {"force_disabled_modules": ["balancer"]}
    (row, *_) = rows_of(listed, DUMP | {"available_modules": [told]}, [])
    assert (row.id, row.enabled, row.always_on, row.error) == ("balancer", False, False, None)


def test_an_option_has_the_value_of_the_narrowest_section_and_a_secret_none() -> None:
    configured = [
        entry("mgr.x", "mgr/balancer/active", "false"),
        entry("mgr", "mgr/balancer/active", "true"),
        entry("mgr.other", "mgr/balancer/active", "true"),
        entry("mgr", "mgr/influx/password", "very-private"),
    ]
    rows = {row.id: row for row in rows_of(LISTED, DUMP, configured)}
    (active,) = rows["balancer"].options
    assert (active.id, active.default, active.value) == ("mgr/balancer/active", "true", "false")
    password, username = rows["influx"].options
    assert (password.value, password.is_set) == (None, True)
    assert (username.value, username.is_set) == ("", False)


class Answering(ClusterView):
    """A view whose monitors answer with the above."""

    def __init__(self) -> None:
        self.name = "ceph"

    def ask(self, commands: Any, timeout: float = 0) -> list[Any]:
        assert [prefix for prefix, _ in commands] == ["mgr module ls", "mgr dump"]
        return [LISTED, DUMP]


def test_a_module_is_disabled_once_and_confirmed_by_the_map() -> None:
    factory = Checked("mgr_module", MgrModuleRequestFactory(Answering()))
    plan = factory.update("zabbix", {"enabled": False})
    assert plan is not None
    assert plan.commands == [("mgr module disable", {"module": "zabbix"})]
    assert plan.asks == [ModuleIs("zabbix", False)]
    assert not plan.asks[0].holds(DUMP)
    assert plan.asks[0].holds({**DUMP, "modules": []})
    assert factory.update("zabbix", {"enabled": True}) is None


@pytest.mark.parametrize(
    ("name", "enabled", "words"),
    [("balancer", False, "always runs"), ("influx", True, "influxdb python module not found")],
)
def test_what_ceph_would_refuse_is_refused_with_the_reason(
    name: str, enabled: bool, words: str
) -> None:
    with pytest.raises(Conflict, match=words):
        Checked("mgr_module", MgrModuleRequestFactory(Answering())).update(
            name, {"enabled": enabled}
        )
