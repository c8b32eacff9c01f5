"""Running `mount_program.py`, and the MDS caps that it needs."""

from __future__ import annotations

import errno
import json
import signal
from pathlib import Path
from typing import Any

from .. import cap_fixes, programs
from ..connections import tell
from ..managing import own_caps
from ..mon_client import MonClient, connection_options
from ..protocol.problems import CommandError

MARK = "calamari_agent"
"""In the metadata of our sessions, which are not counted as clients."""
TO_READ = "allow r"
TO_SET_QUOTAS = "allow rwp"
LIMIT = 12
_DENIED = (errno.EPERM, errno.EACCES, errno.EROFS)


def run(client: MonClient, verb: str, filesystem: str, path: str, **more: Any) -> Any:
    """Raises CommandError."""
    cap = TO_SET_QUOTAS if verb == "set_quotas" else TO_READ
    task = {"verb": verb, "filesystem": filesystem, "path": path, **more}
    # First, because from Ceph 18 on an MDS does not refuse a key without caps: it ignores it
    own_caps.obtain(client, cap, "mds")
    if tell.is_turned_away(client, "mds"):
        raise _lacking(client, cap)
    answer = _run(client, task, cap)
    code = answer.get("errno")
    if code is None:
        return answer["result"]
    if code in _DENIED:
        raise _lacking(client, cap)
    if code == errno.ELIBACC:
        raise CommandError(code, f"Install libcephfs2 on this host: {answer['message']}")
    if not answer["mounted"]:
        raise CommandError(errno.EIO, f"Cannot mount {filesystem}: {answer['message']}")
    if code in (errno.ENOENT, errno.ENOTDIR, errno.ENAMETOOLONG, errno.ELOOP):
        raise CommandError(errno.ENOENT, f"There is no directory {path} in {filesystem}")
    raise CommandError(code, f"{path} in {filesystem}: {answer['message']}")


def _run(client: MonClient, task: dict[str, Any], cap: str) -> dict[str, Any]:
    options = {
        **connection_options(client),
        "client_metadata": f"{MARK}=1",
        "client_permissions": "false",  # the caps decide, whichever user the minion runs as
    }
    user = client.credentials.client.removeprefix("client.")
    given = json.dumps({**task, "user": user, "options": options, "limit": LIMIT}).encode()
    program = Path(__file__).with_name("mount_program.py")
    python = client.tools.python()
    argv = client.tools.command(
        [python, "-I", program, client.conf.path, client.credentials.keyring]
    )
    done = programs.run(argv, given, LIMIT + 2, dies_with_us=True)
    if done["out"].endswith("}\n"):
        answer: dict[str, Any] = json.loads(done["out"].splitlines()[-1])
        return answer
    if done["status"] in (errno.ETIMEDOUT, -signal.SIGALRM, 128 + signal.SIGALRM):
        # Not ETIMEDOUT, after which a request is repeated until it is cancelled
        raise CommandError(
            errno.EIO,
            f"No MDS of {task['filesystem']} answered within {LIMIT} s. From Ceph 18 on, that also "
            f"happens if {client.credentials.client} has no MDS cap (fix: {_grant(client, cap)})",
        )
    raise CommandError(errno.EIO, f"libcephfs ended with {done['status']}: {done['err'][-300:]}")


def _grant(client: MonClient, cap: str) -> str:
    return cap_fixes.grant(client.credentials.client, client.conf, {"mds": cap})


def _lacking(client: MonClient, cap: str) -> CommandError:
    who, fix = client.credentials.client, _grant(client, cap)
    what = "read directories" if cap == TO_READ else "set quotas"
    return CommandError(
        errno.EPERM, f"The key of {who} lacks the MDS cap '{cap}' to {what} (fix: {fix})"
    )
