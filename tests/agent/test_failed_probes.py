"""The advice for a cluster that does not tell its state follows from the cause."""

from __future__ import annotations

import errno

from calamari_agent.heartbeat import command_problem
from calamari_agent.protocol.problems import CommandError
from calamari_agent.settings import Settings


def test_a_refusal_is_laid_to_the_key(agent_settings: Settings) -> None:
    found = command_problem(agent_settings, "f", CommandError(errno.EACCES, "access denied"))
    assert 'caps mgr = "allow r"' in found["fix"]


def test_a_time_out_is_not(agent_settings: Settings) -> None:
    found = command_problem(agent_settings, "f", CommandError(errno.ETIMEDOUT, "timed out"))
    assert "in time" in found["message"]
    assert "caps" not in found["fix"]


def test_nor_is_a_missing_program(agent_settings: Settings) -> None:
    found = command_problem(
        agent_settings, "f", CommandError(errno.ENOENT, "ceph is not installed")
    )
    assert "caps" not in found["fix"]
