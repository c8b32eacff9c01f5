"""Fault 14: ports of the service's parts stood open on all addresses, without a login."""

from __future__ import annotations

import stat
from pathlib import Path

import psutil
import pytest

from tests.fixtures.stack import Calamari

pytestmark = [pytest.mark.slow, pytest.mark.blocking("ceph20")]

LOOPBACK = {"127.0.0.1", "::1"}


def listening(pid: int) -> set[str]:
    """The addresses on which a process or one of its children listens."""
    process = psutil.Process(pid)
    return {
        socket.laddr.ip
        for member in (process, *process.children(recursive=True))
        for socket in member.net_connections("tcp")
        if socket.status == psutil.CONN_LISTEN
    }


def test_only_the_web_process_listens_on_tcp_and_only_on_loopback(calamari: Calamari) -> None:
    pids = calamari.server.pids()
    for name in ("salt-gateway", "cthulhu", "web"):
        pid = pids[name]
        assert pid is not None
        addresses = listening(pid)
        assert addresses <= LOOPBACK, (name, addresses)
        assert bool(addresses) == (name == "web"), (name, addresses)


def test_what_the_parts_say_to_each_other_goes_over_private_sockets(calamari: Calamari) -> None:
    run_dir = calamari.config.parent / "run"
    sockets = [path for path in run_dir.iterdir() if path.is_socket()]
    assert {path.name for path in sockets} == {"cthulhu.sock", "salt-gateway.sock"}
    for path in sockets:
        assert not stat.S_IMODE(path.stat().st_mode) & stat.S_IRWXO, path


def test_no_shipped_configuration_listens_on_all_addresses() -> None:
    conf = Path(__file__).parents[2] / "conf"
    for path in conf.rglob("*"):
        if path.is_file():
            assert "0.0.0.0" not in path.read_text(), path
