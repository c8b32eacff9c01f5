"""Whatever was written for an earlier release works on: its calls, command lines, settings, functions."""

from __future__ import annotations

from functools import cache
from pathlib import Path

import pytest

from calamari_client.main import make_parser
from calamari_ctl import main as ctl
from calamari_rest.views.schema import openapi_document
from cthulhu.config import Config

from .api_losses import losses
from .api_shape import shapes_of
from .interfaces import agent_commands, agent_functions, sign_on_keys
from .orchestrator_calls import lost_of_the_module, refused_host_calls
from .released import REPOSITORY, each_release_with, json_of, lines_of, require_nothing_lost
from .signatures import lost_functions, lost_imports


@each_release_with("api.json")
@pytest.mark.thorough
def test_the_api_takes_and_answers_all_that_it_did(release: Path) -> None:
    now = shapes_of(openapi_document())
    require_nothing_lost(losses(json_of(release / "api.json"), now), release)


@each_release_with("calamari-ctl.txt")
@pytest.mark.thorough
def test_calamari_ctl_takes_every_command_line(
    release: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    """There is no configuration here, so a line that makes sense fails, or is unknown to Nagios."""
    monkeypatch.setenv("CALAMARI_CONFIG", "/nonexistent/calamari.conf")
    monkeypatch.setattr(ctl, "_parser", cache(ctl._parser))  # building it takes most of the time
    refused = []
    for line in lines_of(release / "calamari-ctl.txt"):
        try:
            assert ctl.main(line.split()[1:]) == (3 if "--nagios" in line else 1)
        except SystemExit:
            refused.append(f"{line}: {capsys.readouterr().err.splitlines()[-1]}")
    require_nothing_lost(refused, release)


@each_release_with("calamari.txt")
@pytest.mark.thorough
def test_calamari_takes_every_command_line(
    release: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    """The lines are only parsed, so no server is called."""
    parser, refused = make_parser(), []
    for line in lines_of(release / "calamari.txt"):
        try:
            assert "shared" in parser.parse_args(line.split()[1:]), line
        except SystemExit:
            refused.append(f"{line}: {capsys.readouterr().err.splitlines()[-1]}")
    require_nothing_lost(refused, release)


@each_release_with("sign-on.txt")
def test_every_key_of_single_sign_on_is_still_read(release: Path) -> None:
    require_nothing_lost(lost_functions(lines_of(release / "sign-on.txt"), sign_on_keys()), release)


@each_release_with("every-key.conf")
def test_every_key_of_calamari_conf_still_counts(release: Path) -> None:
    require_nothing_lost(Config.load(release / "every-key.conf").warnings, release)


@each_release_with("agent.txt")
def test_the_agents_functions_take_what_they_did(release: Path) -> None:
    then = lines_of(release / "agent.txt")
    require_nothing_lost(lost_functions(then, agent_functions(REPOSITORY / "salt")), release)


@each_release_with("agent-commands.txt")
def test_the_agent_knows_the_commands_that_stored_requests_name(release: Path) -> None:
    then = lines_of(release / "agent-commands.txt")
    require_nothing_lost(lost_functions(then, agent_commands()), release)


@each_release_with("ceph_daemon.txt")
def test_managed_hosts_take_the_arguments_that_they_did(release: Path) -> None:
    require_nothing_lost(refused_host_calls(lines_of(release / "ceph_daemon.txt")), release)


@each_release_with("ceph.txt")
def test_ceph_has_the_commands_options_and_methods_of_our_module(release: Path) -> None:
    require_nothing_lost(lost_of_the_module(lines_of(release / "ceph.txt"), REPOSITORY), release)


@each_release_with("imports.txt")
@pytest.mark.thorough
def test_what_the_manual_said_to_import_is_there_and_takes_what_it_did(release: Path) -> None:
    require_nothing_lost(lost_imports(lines_of(release / "imports.txt")), release)
