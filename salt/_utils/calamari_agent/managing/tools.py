"""Run host tools, and raise an error if they fail."""

from __future__ import annotations

import errno
from collections.abc import Mapping, Sequence

from .. import programs
from ..protocol.problems import AgentError, refusal
from . import files


def run(
    *args: str,
    limit: float = 60,
    more: Mapping[str, str] | None = None,
    accepted: Sequence[int] = (),
    owner: files.Owner | None = None,
    secret: str = "",
) -> str:
    """Return a program's output. The program is killed if the agent dies.

    Raises AgentError (`package_missing`, `program_failed`) unless the exit status is 0 or in
    `accepted`. `owner`: the user to run as; a program that switches user itself would survive the
    agent. `secret` is its stdin, and is redacted in messages.
    """
    user = (owner.uid, owner.gid) if owner else None
    done = programs.run(args, secret.encode(), limit=limit, dies_with_us=True, more=more, user=user)
    if done["status"] == errno.ENOENT and "not installed" in done["err"]:
        raise refusal(
            "package_missing",
            done["err"],
            f"Install the package that has {args[0]} (ceph_daemon.install does)",
            errno.ENOENT,
        )
    if done["status"] and done["status"] not in accepted:
        hidden = [text.replace(secret, "…") if secret else text for text in (*args, done["err"])]
        message = last_lines(hidden.pop() or done["out"], done["status"])
        raise failure(hidden, message)
    return str(done["out"])


def failure(args: Sequence[str], message: str) -> AgentError:
    return refusal(
        "program_failed",
        f"`{shown(args)}` failed: {message}",
        "Run the command on the host to see its full output",
        errno.EIO,
    )


def shown(args: Sequence[str]) -> str:
    """A command line short enough for a message."""
    line = " ".join(args)
    return line if len(line) <= 200 else line[:200] + " …"


def last_lines(text: str, status: int, most: int = 4) -> str:
    lines = [line.strip() for line in text.splitlines() if line.strip()]
    return "; ".join(lines[-most:]) or f"exit status {status}"
