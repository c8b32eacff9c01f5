"""The agent sees in the kernel's table whether its minion is connected to the master."""

from __future__ import annotations

import socket

import pytest

from calamari_agent import master_link
from calamari_agent.master_link import MasterLink


def test_a_connection_that_was_there_and_is_gone_is_lost(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(master_link, "POLL_INTERVAL", 0.0)
    with socket.create_server(("127.0.0.1", 0)) as master:
        link = MasterLink(master.getsockname()[1])
        assert not link.is_lost(), "it never was there"
        with socket.create_connection(master.getsockname()) as minion:
            accepted, _ = master.accept()
            assert not link.is_lost()
            minion.shutdown(socket.SHUT_RDWR)
            accepted.close()
        assert link.is_lost()
        with socket.create_connection(master.getsockname()):
            assert not link.is_lost(), "it has connected anew"
