"""The minion can still sign in to its master after a task that waited for that was cancelled.

A sleep stands for the master, because a real one leaves only a moment for the cancellation.
"""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path

import pytest

pytestmark = pytest.mark.thorough

MINION = Path(__file__).parents[2] / "minion"
PROGRAM = """
import asyncio, sys
import lean_salt_minion, salt.crypt

async def main():
    auth = object.__new__(salt.crypt.AsyncAuth)
    auth.io_loop = asyncio.get_running_loop()

    async def sign_in():
        await asyncio.sleep(0.1)
        auth._authenticate_future.set_result(True)

    async def channel():
        await auth.authenticate()

    auth._authenticate = sign_in
    waiting = asyncio.create_task(channel())
    await asyncio.sleep(0)
    waiting.cancel()
    await asyncio.sleep(0.2)
    print(auth.authenticated)

if sys.argv[1] == "lean":
    lean_salt_minion.shield_sign_in()
asyncio.run(main())
"""


def sign_in(minion):
    command = [sys.executable, "-c", PROGRAM, minion]
    return subprocess.run(command, cwd=MINION, capture_output=True, text=True, timeout=120)


def test_the_sign_in_ends_although_a_channel_was_closed_meanwhile():
    assert sign_in("lean").stdout == "True\n"


def test_salt_itself_still_needs_that_patch():
    errors = sign_in("stock").stderr
    assert "InvalidStateError" in errors
    assert "CancelledError" in errors
