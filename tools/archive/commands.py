"""Running the programs that a build needs."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

REPOSITORY = Path(__file__).resolve().parents[2]


class BuildFailed(Exception):
    """Its text is the reason, for the user."""


def run(*words: str | Path, cwd: Path | None = None, **variables: str) -> str:
    """Run a program with these further variables, and return its output. Raises BuildFailed."""
    try:
        done = subprocess.run(
            words,
            cwd=cwd,
            env=os.environ | {"LC_ALL": "C.UTF-8"} | variables,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            errors="replace",
            check=False,
        )
    except OSError as error:
        raise BuildFailed(f"{words[0]} cannot be run: {error.strerror}") from error
    if done.returncode:
        reason = (done.stderr or done.stdout).strip()[-1500:]
        raise BuildFailed(f"{Path(words[0]).name} has failed: {reason}")
    return done.stdout


def say(text: str) -> None:
    print(f"==> {text}", file=sys.stderr, flush=True)
