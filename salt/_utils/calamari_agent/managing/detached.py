"""Runs a package manager so that it finishes even if the minion stops.

A minion that stops ends its jobs and all their descendants, and an update of Salt itself stops the
minion. So the program gets another parent, its own systemd scope, and files for its output. It keeps
the job's lock, which makes a repeated job or a reboot wait for it.
"""

from __future__ import annotations

import subprocess
from collections.abc import Mapping
from dataclasses import dataclass
from typing import TextIO

from .. import programs
from . import files, tools
from .host import Host
from .systemd_units import SystemdUnits

SCRIPT = """\
# Standard input is the lock. The program does not inherit it, because it may start daemons.
"$@" </dev/null >"$0.out" 2>"$0.err"
echo $?
"""
IN_OWN_SCOPE = ("systemd-run", "--scope", "--quiet", "--description=Calamari's package update")
TIMED_OUT_STATUS = 124


@dataclass(frozen=True)
class Runner:
    host: Host
    lock: TextIO
    """From `Host.lock`."""

    def run(self, *args: str, limit: float, more: Mapping[str, str] | None = None) -> str:
        """Run a program for at most `limit` seconds, and return its output.

        `more` is added to its environment. Raises AgentError (`program_failed`).
        """
        script = self.host.settings.make_state_dir() / "package-update"
        files.write(script, SCRIPT)
        scope = IN_OWN_SCOPE if isinstance(self.host.units, SystemdUnits) else ()
        time_limit = ("timeout", "--foreground", "--kill-after=60", f"{limit:g}")
        # setsid exits at once, but the pipes stay open until the script ends
        launch = subprocess.run(
            ["setsid", "--fork", *scope, "sh", str(script), *time_limit, *args],
            stdin=self.lock,
            capture_output=True,
            text=True,
            env={**programs.environment(), **(more or {})},
            check=False,
        )
        if not launch.stdout:
            raise tools.failure(args, launch.stderr.strip() or "it was killed")
        status = int(launch.stdout)
        if status == TIMED_OUT_STATUS:
            raise tools.failure(args, f"timed out after {limit:g} s")
        output = script.with_suffix(".out").read_text(errors="replace")
        if status:
            errors = script.with_suffix(".err").read_text(errors="replace")
            raise tools.failure(args, tools.last_lines(errors or output, status))
        return output
