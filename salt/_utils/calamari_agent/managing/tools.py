"""Programs that have to succeed."""

from __future__ import annotations

import errno
from collections.abc import Mapping, Sequence

from .. import programs
from . import files
from .refusals import refusal


def run(
    *words: str,
    limit: float = 60,
    more: Mapping[str, str] | None = None,
    accepted: Sequence[int] = (),
    owner: files.Owner | None = None,
    secret: str = "",
) -> str:
    """What a program prints. It is ended with us. Raises AgentError (`package_missing`,
    `program_failed`) with its last words, unless its exit status is 0 or `accepted`.
    `owner`: as whom it runs. A program that changes its user itself would survive us.
    `secret` is its input, and appears in no message."""
    user = (owner.uid, owner.gid) if owner else None
    done = programs.run(
        words, secret.encode(), limit=limit, dies_with_us=True, more=more, user=user
    )
    if done["status"] == errno.ENOENT and "not installed" in done["err"]:
        raise refusal(
            "package_missing",
            done["err"],
            f"Install the package that has {words[0]} (ceph_daemon.install does)",
            errno.ENOENT,
        )
    if done["status"] and done["status"] not in accepted:
        hidden = [text.replace(secret, "…") if secret else text for text in (*words, done["err"])]
        said = last_lines(hidden.pop() or done["out"], done["status"])
        raise refusal(
            "program_failed",
            f"`{shown(hidden)}` failed: {said}",
            "Run the command on the host to see all that it says",
            errno.EIO,
        )
    return str(done["out"])


def shown(words: Sequence[str]) -> str:
    """A command line short enough for a message."""
    line = " ".join(words)
    return line if len(line) <= 200 else line[:200] + " …"


def last_lines(text: str, status: int, most: int = 4) -> str:
    lines = [line.strip() for line in text.splitlines() if line.strip()]
    return "; ".join(lines[-most:]) or f"exit status {status}"
