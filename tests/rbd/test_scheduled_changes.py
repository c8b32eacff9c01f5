"""An `rbd` that hangs does not hold up the other images of a snapshot schedule."""

from __future__ import annotations

import json

from calamari_agent.protocol.rbd import TRY
from calamari_agent.rbd import program, scheduled


def test_a_program_that_hangs_is_ended_and_becomes_the_result(monkeypatch):
    monkeypatch.setattr(program, "_command", lambda *_: ["sleep", "600"])
    monkeypatch.setattr(scheduled, "LIMIT", 0.05)
    code, result, _ = scheduled.COMMANDS[TRY](None, {"args": []})
    assert code == 0
    assert json.loads(result) == {"done": False, "error": "rbd did not finish within 0.05 s"}
