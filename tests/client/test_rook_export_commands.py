"""REST and both command lines take Rook's export, and neither repeat nor audit its keys."""

from __future__ import annotations

import shlex
from unittest.mock import Mock
from urllib.parse import urlencode

import pytest

from calamari_api.resources.server import AgentProblem
from calamari_rest.roles import Role
from cthulhu.connections.checking import CannotConnect
from cthulhu.connections.inputs import Access
from tests.connections.rook_exports import OTHER_SECRETS, USER, as_json, as_shell
from tests.fixtures.web.two_clusters import OURS, call, get
from tests.fixtures.writes import KEY

pytestmark = [pytest.mark.thorough, pytest.mark.usefixtures("web_in_process")]

ACCESS = Access("127.0.0.1:1", USER, KEY, OURS)
EXPORTS = [write(ACCESS.mon_host, OURS, KEY) for write in (as_shell, as_json)]


@pytest.fixture
def check(monkeypatch):
    """Replace the attempt to connect by one that finds no monitor."""
    cause = AgentProblem("monitors_unreachable", "No monitor answers", "")
    mock = Mock(side_effect=CannotConnect(cause, "mon_host"))
    monkeypatch.setattr("cthulhu.connections.keeper.check", mock)
    return mock


def secrets_in(value):
    return [secret for secret in OTHER_SECRETS if secret in str(value)]


def test_rest_takes_it_in_any_field_and_names_that_field_in_a_fault(two, check):
    for export in EXPORTS:
        for field in ("mon_host", "ceph_conf", "key", "keyring", "user", "name"):
            problem = call(two.admin, "POST", "connection", {field: export}).json()
            assert problem["field"] == field
            assert not secrets_in(problem)
        form = urlencode({"mon_host": export})
        two.admin.post("/api/v2/connection", form, "application/x-www-form-urlencoded")
    assert [attempt.args[1] for attempt in check.call_args_list] == [ACCESS] * 10
    trail = get(two.admin, "audit?page_size=100")
    assert "mon_host=" in str(trail)
    assert not secrets_in(trail)


@pytest.mark.parametrize("program", ["calamari", "calamari-ctl"])
def test_a_command_takes_it_in_any_option(
    two, check, act_as, typed, monkeypatch, tmp_path, program
):
    monkeypatch.setenv("CALAMARI_CONFIG", str(two.manager.config.path))
    act_as(Role.SUPERUSER)
    path = tmp_path / "export"
    for export in EXPORTS:
        path.write_text(export)
        text = shlex.quote(export)
        for option in (
            "--keyring -",
            "--key",
            f"--key-file {path}",
            f"--ceph-conf {path}",
            f"--mon-host {text}",
        ):
            ran = typed(f"{program} connection create {option}", export)
            assert "No monitor answers" in ran.err
            assert check.call_args.args[1] == ACCESS
            assert not secrets_in(ran)
        ran = typed(f"{program} connection create --ceph-conf {text}")
        assert ran.said == ["Give the name of a file, not its text"]
        path.write_text("")
        ran = typed(f"{program} connection create --mon-host 192.0.2.1 --keyring {path}")
        assert ran.said == [f"The file {path} is empty"]
    assert not secrets_in(get(two.admin, "audit?page_size=100"))
