"""What carbon says is kept to a measure."""

from __future__ import annotations

import io
import subprocess
import sys

import pytest

from cthulhu.metrics.carbon_process import LimitedOutput


def test_a_flood_of_messages_is_cut_and_counted() -> None:
    seconds = 0.0
    target = io.StringIO()
    output = LimitedOutput(target, most=3, clock=lambda: seconds)
    for number in range(10):
        output.write(f"{number}\n")
    assert target.getvalue() == "0\n1\n2\n"
    seconds = 61.0
    output.write("later\n")
    assert target.getvalue().endswith("2\n(7 messages were suppressed)\nlater\n")
    output.flush()


CLOSE_A_CONNECTION = """
from cthulhu.metrics import carbon_process, old_python
old_python.install()
carbon_process.free_closed_connections()

import socket
from carbon import events, protocols, state
from twisted.internet import error, reactor, tcp
from twisted.python.failure import Failure

state.events = events
protocols.settings.update(METRIC_CLIENT_IDLE_TIMEOUT=3600, TCP_KEEPALIVE=False)
receiver = protocols.MetricLineReceiver()
connection = tcp.Server(socket.socket(), receiver, ("127.0.0.1", 1), None, 0, reactor)
receiver.makeConnection(connection)
assert reactor.getDelayedCalls()
connection.connectionLost(Failure(error.ConnectionDone()))
assert not reactor.getDelayedCalls()
"""


@pytest.mark.thorough
def test_no_timer_keeps_a_closed_connection_in_memory() -> None:
    """It runs in a process of its own, because Twisted installs a global reactor."""
    subprocess.run([sys.executable, "-c", CLOSE_A_CONNECTION], check=True)
