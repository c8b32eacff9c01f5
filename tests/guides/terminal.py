"""Runs a command line in a terminal, so that it prints and asks what an operator would see."""

from __future__ import annotations

import os
import pty
import re
import select
import signal
import subprocess
import time
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

CLEAR_SCREEN = "\x1b[2J"
ESCAPE_SEQUENCE = re.compile(r"\x1b\[[\d;?]*[A-Za-z]")


@dataclass(frozen=True)
class Ended:
    status: int
    screen: str


def run(
    command: str,
    directory: Path,
    environment: Mapping[str, str],
    answers: Mapping[str, str],
    timeout: float,
) -> Ended:
    """Run the command with bash, and type the answer whenever its output ends with a prompt.

    The keys of `answers` are the ends of those prompts. Raise TimeoutError with the screen.
    """
    ours, theirs = pty.openpty()
    process = subprocess.Popen(
        ["setsid", "--ctty", "bash", "-o", "pipefail", "-c", command],
        cwd=directory,
        env=environment,
        stdin=theirs,
        stdout=theirs,
        stderr=theirs,
    )
    os.close(theirs)
    try:
        printed = _converse(ours, answers, time.monotonic() + timeout)
        return Ended(process.wait(30), as_displayed(printed))
    finally:
        if process.poll() is None:
            with suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)
            process.wait()
        os.close(ours)


def _converse(terminal: int, answers: Mapping[str, str], deadline: float) -> bytes:
    printed = b""
    while select.select([terminal], [], [], max(0, deadline - time.monotonic()))[0]:
        try:
            printed += os.read(terminal, 65536)
        except OSError:  # Linux reports the end of a terminal as EIO
            return printed
        for prompt, answer in answers.items():
            if printed.endswith(prompt.encode()):
                os.write(terminal, f"{answer}\n".encode())
    raise TimeoutError(f"The command has not ended:\n{as_displayed(printed)}")


def as_displayed(printed: bytes) -> str:
    """Return what is left on the screen after lines have been overwritten."""
    text = printed.decode().rpartition(CLEAR_SCREEN)[2]
    lines = ESCAPE_SEQUENCE.sub("", text).split("\r\n")
    return "\n".join(line.rpartition("\r")[2].rstrip() for line in lines).strip("\n")
