"""`host with` checks the grant before its command, and leaves no reservation that nobody waits for.

The server is scripted. `test_patching_by_key.py` has a real one.
"""

from __future__ import annotations

import signal
from types import SimpleNamespace

import pytest

from calamari_client import reservations
from calamari_client.commands.maintenance import _with_host
from calamari_client.errors import CommandError


class Server:
    timeout, as_json, program = 5, False, "calamari"

    def __init__(self, *checks, **fields):
        self.row = {"id": "1", "host": "n1", "state": "granted", "status": "-", "is_overdue": False}
        self.row |= {"ended_at": None, "verdict": {"state": "ok"}, **fields}
        self.checks, self.sent, self.say = iter(checks), [], lambda line: None

    def warn(self, line):
        pass

    def read(self, *_):
        return self.row | ({"state": "complete"} if "release" in self.sent else {})

    def send(self, resource, operation, *_, **__):
        self.sent.append(operation)
        verdict = {"verdict": {"state": next(self.checks)}} if operation == "check" else {}
        return SimpleNamespace(data=self.row | verdict)

    def run(self, status=0, accept_255=False):
        words = ["sh", "-c", f"exit {status}"]
        _with_host(
            SimpleNamespace(words=words, fields={}, finished=False, accept_255=accept_255), self
        )
        return self.sent


def test_it_waits_until_a_check_allows_the_stop(monkeypatch):
    monkeypatch.setattr(reservations, "POLL_INTERVAL", 0)
    assert Server("error", "unknown", "ok").run() == ["create", *["check"] * 3, "release"]


def test_under_cephadm_the_status_255_counts_as_a_reboot_only_on_request():
    with pytest.raises(CommandError, match="n1 stays reserved"):
        Server("ok", sees_reboot=False).run(255)
    assert "release" in Server("ok", sees_reboot=False).run(255, accept_255=True)


@pytest.mark.parametrize("number", [signal.SIGTERM, signal.SIGHUP])
def test_a_signal_withdraws_a_queued_reservation(number):
    server = Server(state="queued")
    server.say = lambda line: signal.raise_signal(number)
    former = signal.signal(number, signal.SIG_DFL)
    try:
        with pytest.raises(KeyboardInterrupt):
            server.run()
    finally:
        signal.signal(number, former)
    assert server.sent == ["create", "release"]


def test_ctrl_c_after_the_command_says_that_calamari_still_waits_for_the_host():
    def read(*_):
        if "release" in server.sent:
            raise KeyboardInterrupt
        return server.row

    server = Server("ok")
    server.read = read
    with pytest.raises(CommandError, match="Calamari still waits for the host") as raised:
        server.run()
    assert raised.value.code == "interrupted"
