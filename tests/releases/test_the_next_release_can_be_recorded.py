"""`make release-set` needs an example of each kind of argument that today's code takes."""

from __future__ import annotations

import pytest

from calamari_client.main import make_parser

from .interfaces import client_lines, command_lines
from .orchestrator_calls import host_calls, refused_host_calls
from .python_names import documented
from .released import REPOSITORY


def test_each_function_for_managed_hosts_has_a_call_that_it_accepts() -> None:
    """A new rule needs a value in `orchestrator_calls.VALUES`."""
    assert list(refused_host_calls(host_calls())) == []


@pytest.mark.thorough
def test_each_command_has_a_line() -> None:
    """A new type of argument may need a value in `interfaces.TYPED_VALUES`."""
    parser = make_parser()
    assert all("shared" in parser.parse_args(line.split()[1:]) for line in client_lines())
    assert "calamari-ctl standby switchover" in set(command_lines())


def test_the_names_that_the_manual_imports_are_found() -> None:
    assert any(it.startswith("cthulhu.checkup.check.check(") for it in documented(REPOSITORY))
