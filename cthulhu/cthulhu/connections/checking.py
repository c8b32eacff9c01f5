"""Tries a cluster's addresses and key, in a process of its own: librados blocks, and may abort."""

from __future__ import annotations

import logging
import sys
import tempfile
from dataclasses import replace
from pathlib import Path

import msgspec
from gevent import subprocess

from calamari_api.resources.server import AgentProblem

from ..config import Config
from ..errors import CalamariError
from ..persistence.connections import Findings
from .files import write_access
from .inputs import Access

log = logging.getLogger(__name__)

TIMEOUT = 20.0
"""Seconds. Each step has a shorter limit, so only an overloaded server or cluster reaches it."""


class CannotConnect(CalamariError):
    """`errors` has the `cause`, which is a problem's code, and its `fix`."""

    status, code, title = 400, "cannot_connect", "Cannot connect to the cluster"

    def __init__(self, cause: AgentProblem, field: str | None) -> None:
        detail = f"{cause.message}. {cause.fix}" if cause.fix else cause.message
        errors = {field: [detail]} if field else {}
        super().__init__(
            detail, field=field, errors=errors | {"cause": [cause.code], "fix": [cause.fix]}
        )
        self.cause = cause


class _Refusal(AgentProblem, frozen=True):
    field: str | None = None


class _Refused(msgspec.Struct):
    refusal: _Refusal | None = None


def check(config: Config, access: Access) -> Findings:
    """Raises CannotConnect if the cluster cannot be used, or is not that of `access.fsid`."""
    with tempfile.TemporaryDirectory(prefix="check-", dir=config.run_dir) as directory:
        write_access(Path(directory), replace(access, fsid=None))
        output = _run([sys.executable, "-m", "calamari_agent.connections.check", directory])
    if refusal := msgspec.json.decode(output, type=_Refused).refusal:
        raise CannotConnect(AgentProblem(refusal.code, refusal.message, refusal.fix), refusal.field)
    found = msgspec.json.decode(output, type=Findings)
    if access.fsid not in (None, found.fsid):
        message = f"These monitors belong to the cluster {found.fsid}, not to {access.fsid!s:.40}"
        fix = "Use the addresses in `ceph mon dump` of that cluster"
        raise CannotConnect(AgentProblem("fsid_mismatch", message, fix), "mon_host")
    return found


def _run(words: list[str]) -> bytes:
    try:
        done = subprocess.run(words, capture_output=True, timeout=TIMEOUT, stdin=subprocess.DEVNULL)
    except subprocess.TimeoutExpired:
        message = f"The check of the cluster did not end within {TIMEOUT:.0f} s"
        raise CannotConnect(AgentProblem("check_failed", message, "Try again"), None) from None
    if done.returncode:
        log.error("The check of a connection failed: %s", done.stderr[-4000:].decode("latin-1"))
        message = f"The check of the cluster ended with the status {done.returncode}"
        raise CannotConnect(AgentProblem("check_failed", message, "See cthulhu's log"), None)
    output: bytes = done.stdout
    return output
