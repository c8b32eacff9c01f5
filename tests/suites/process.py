"""One run of pytest, with its log and its report."""

from __future__ import annotations

import os
import signal
import subprocess
import time
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path

from . import outcomes

GRACE = 90
"""Seconds for fixtures to end their daemons after an interrupt."""
SILENCE = 3 * 3600
"""Seconds without a report after which it hangs. Tests have time-outs, but some fixtures do not."""


class Process:
    """`{report}` in the command is replaced by the report's path."""

    def __init__(self, command: Sequence[str], tree: Path, log: Path, seed: int) -> None:
        self.log = log
        self.seed = seed
        self.report = log.with_suffix(".jsonl")
        self.report.touch()
        self.hung = False
        self._interrupted_at: float | None = None
        words = [word.replace("{report}", str(self.report)) for word in command]
        environment = os.environ | {"CALAMARI_SEED": str(seed)}
        environment.pop("PYTEST_ADDOPTS", None)  # it could leave tests out
        with log.open("w") as output:
            self._process = subprocess.Popen(
                # It is interrupted if the runner is killed. A runner that was started in the
                # background would pass on an ignored SIGINT.
                ["setpriv", "--pdeathsig=INT", "env", "--default-signal=INT", *words],
                cwd=tree,
                env=environment,
                stdin=subprocess.DEVNULL,
                stdout=output,
                stderr=output,
                start_new_session=True,
            )

    @property
    def was_interrupted(self) -> bool:
        return self._interrupted_at is not None and not self.hung

    def poll(self) -> int | None:
        """Its exit status, or None while it runs."""
        if self._process.poll() is None:
            if self._interrupted_at is None:
                self.hung = time.time() - self.report.stat().st_mtime > SILENCE
                if self.hung:
                    self.interrupt()
            elif time.monotonic() - self._interrupted_at > GRACE:
                self._signal(signal.SIGKILL)
        return self._process.returncode

    def interrupt(self) -> None:
        if self._interrupted_at is None and self._process.poll() is None:
            self._interrupted_at = time.monotonic()
            self._signal(signal.SIGINT)

    def outcomes(self) -> dict[str, outcomes.Outcome]:
        return outcomes.read(self.report)

    def _signal(self, number: int) -> None:
        with suppress(ProcessLookupError):
            os.killpg(self._process.pid, number)
