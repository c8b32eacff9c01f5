"""A server that cannot confine Ceph's programs opens no image's data.

The kernel's answer is replaced, because the machines that run the tests have Landlock.
"""

from __future__ import annotations

from types import SimpleNamespace

import pytest

from calamari_agent.connections import confine
from calamari_agent.containers import Tools
from calamari_agent.protocol.problems import CommandError
from calamari_agent.rbd import commands, many
from calamari_ctl.serve.ceph_client import limitations

OPEN_DATA = [
    "copy --image=a --dest=b",
    "deep copy --image=a --dest=b",
    "-p rbd cp a b",
    "export rbd/a -",
    "resize --image=a --size=1M --allow-shrink",
    "migration execute rbd/a",
]


@pytest.fixture
def on_server(tmp_path, monkeypatch):
    monkeypatch.setattr(confine, "kernel_has_landlock", lambda: False)
    monkeypatch.delenv(confine.MORE_READABLE, raising=False)
    return Tools(connection=tmp_path)


@pytest.mark.parametrize("words", OPEN_DATA)
def test_rbd_is_refused_on_the_server_unless_the_sandbox_was_turned_off(
    on_server, monkeypatch, words
):
    argv = ["rbd", *words.split()]
    with pytest.raises(CommandError, match="offers no Landlock"):
        on_server.command(argv)
    assert Tools().command(argv) == argv
    monkeypatch.setenv(confine.MORE_READABLE, "/")
    assert on_server.command(argv) == argv


@pytest.mark.parametrize(
    "words",
    ["snap create --image=copy --snap=s", "resize --size=9G", "mirror image enable journal"],
)
def test_other_changes_go_on(on_server, words):
    assert on_server.command(["rbd", *words.split()])[-1] == words.split()[-1]


@pytest.mark.parametrize("command", [commands.rollback, commands.flatten, many.read])
def test_a_command_of_several_steps_is_refused_before_its_first(on_server, command):
    with pytest.raises(CommandError, match="offers no Landlock"):
        command(SimpleNamespace(tools=on_server), {"action": "checksums"})


def test_the_server_says_so_when_it_starts(on_server, tmp_path):
    assert any("cannot be copied" in line for line in limitations(tmp_path))
