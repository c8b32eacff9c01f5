"""Calamari's eyes and hands on a Ceph host (docs/wire.md, section 3).

Salt hands this module to the minions (`saltutil.sync_all`). The work is done by the package
`calamari_agent` in `_utils`; here are the functions that the server may call, and nothing else.
"""

from __future__ import annotations

import importlib
import sys
import time
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

__virtualname__ = "ceph"


def _import_agent() -> Any:
    """Import the package next to us, anew when it has changed, so that a sync is effective at once.

    Salt puts `_modules` and `_utils` side by side, as `modules` and `utils`. Raises ImportError.
    """
    here = Path(__file__).resolve().parent.parent
    places = [str(here / name) for name in ("utils", "_utils") if (here / name).is_dir()]
    known = sys.modules.get("calamari_agent.api")
    if known and hasattr(known, "is_current") and known.is_current(here):
        return known
    for name in [name for name in sys.modules if name.split(".")[0] == "calamari_agent"]:
        del sys.modules[name]
    importlib.invalidate_caches()
    sys.path[:0] = places
    try:
        return importlib.import_module("calamari_agent.api")
    finally:
        for place in places:
            sys.path.remove(place)


try:
    _agent = _import_agent()
    _why_not = ""
except ImportError as _error:
    _agent = None
    _why_not = f"cannot import calamari_agent ({_error}): run saltutil.sync_all on this minion"


def __virtual__() -> Any:
    return __virtualname__ if _agent is not None else (False, _why_not)


def _settings() -> Any:
    return _agent.Settings.from_salt(__opts__, __grains__)  # noqa: F821 (Salt provides them)


def heartbeat() -> bool:
    """Fire `ceph/server`, and `ceph/cluster/<fsid>` for each cluster with a monitor in quorum here.

    Scheduled. A cluster that the watch engine watches is sent once a minute only. Never raises:
    what went wrong travels in `problems`. Returns whether the master took the events.
    """
    send = __salt__["event.send"]  # noqa: F821
    return bool(_agent.heartbeat(_settings(), lambda tag, data: bool(send(tag, data))))


def get_heartbeats() -> tuple[dict[str, Any], dict[str, dict[str, Any]]]:
    """The payloads of the two events: `(server, {fsid: cluster})`."""
    payloads: tuple[dict[str, Any], dict[str, dict[str, Any]]] = _agent.get_heartbeats(_settings())
    return payloads


def get_cluster_object(
    cluster_name: str, sync_type: str, since: Any = None, compress: bool = False
) -> dict[str, Any]:
    """One object of a cluster: `{"type", "fsid", "version", "data"}`.

    With `compress`, `data` is zlib-compressed JSON and `encoding` says `zlib+json`. `since` is
    part of the original's signature and without effect. `cluster_name` may be the fsid. Raises
    CommandExecutionError with the reason in words.
    """
    del since
    answer: dict[str, Any] = _told(
        lambda: _agent.get_cluster_object(_settings(), cluster_name, sync_type, compress)
    )
    return answer


def get_cluster_objects(cluster_name: str, sync_types: Sequence[str]) -> dict[str, Any]:
    """Several objects in one call: `{"fsid", "objects": {type: {"version", "encoding", "data"}},
    "failed": {type: words}}`, compressed as above. Raises CommandExecutionError when the cluster
    cannot be asked at all.
    """
    answer: dict[str, Any] = _told(
        lambda: _agent.get_cluster_objects(_settings(), cluster_name, sync_types)
    )
    return answer


def pg_brief(fsid: str, cluster_name: str, pools: Sequence[int]) -> dict[str, Any]:
    """The placement groups of these pools: `{"fields", "pools": {id: [block, ...]}}`.

    A block is zlib-compressed JSON: at most 4096 rows, each the values of `fields`. Raises
    CommandExecutionError with the reason in words.
    """
    answer: dict[str, Any] = _told(lambda: _agent.pg_brief(_settings(), fsid, cluster_name, pools))
    return answer


def pg_stats(fsid: str, cluster_name: str, pools: Sequence[int]) -> dict[str, Any]:
    """As `pg_brief`, with when each was scrubbed and what it holds (`pg ls`, pool by pool).

    Raises CommandExecutionError with the reason in words.
    """
    answer: dict[str, Any] = _told(lambda: _agent.pg_stats(_settings(), fsid, cluster_name, pools))
    return answer


def pg_query(fsid: str, pgid: str, osd_id: int) -> dict[str, Any]:
    """`pg query` of the OSD that leads a placement group, if it runs on this host.

    Raises CommandExecutionError with the reason in words.
    """
    answer: dict[str, Any] = _told(lambda: _agent.pg_query(_settings(), fsid, pgid, osd_id))
    return answer


def perf_counters(fsid: str, daemon: str) -> dict[str, Any]:
    """The performance counters of `osd.3`, if it runs on this host: `{"at", "data"}`.

    `data` is zlib-compressed JSON `{"schema", "dump"}`. Raises CommandExecutionError.
    """
    answer: dict[str, Any] = _told(lambda: _agent.perf_counters(_settings(), fsid, daemon))
    return answer


def crush_check(fsid: str, cluster_name: str, text: str) -> dict[str, Any]:
    """Whether this text compiles to a CRUSH map: `{"ok", "message", "line"}` with crushtool's words,
    or `{"ok", "version", "digest", "rules"}`. Nothing is changed. Raises CommandExecutionError.
    """
    answer: dict[str, Any] = _told(
        lambda: _agent.crush_check(_settings(), fsid, cluster_name, text)
    )
    return answer


def preview(fsid: str, cluster_name: str, changes: Mapping[str, Any]) -> dict[str, Any]:
    """What changes of weights and of the CRUSH map would do to the data: `{"pgs", "pools", "osds"}`
    (docs/wire.md). Nothing is changed. Raises CommandExecutionError with the reason in words.
    """
    answer: dict[str, Any] = _told(lambda: _agent.preview(_settings(), fsid, cluster_name, changes))
    return answer


def rados_commands(
    fsid: str,
    cluster_name: str,
    commands: Sequence[Sequence[Any]],
    request_key: str | None = None,
    not_after: float | None = None,
) -> dict[str, Any]:
    """Send commands (`[[prefix, {arguments}], ...]`) to a cluster, up to the first that fails.

    Returns `{"error", "error_status", "error_code", "results", "versions", "fsid"}`. With
    `request_key` they are executed at most once on this minion: a repeated call returns the
    first one's result; `error_code` is ECANCELED when `request_outcome` forbade the key before,
    EOWNERDEAD when the first call died half-way, EINPROGRESS when it still runs after 60 s. After
    `not_after` (epoch seconds of this host's clock) they are not begun any more: ECANCELED.
    """
    answer: dict[str, Any] = _agent.rados_commands(
        _settings(), fsid, cluster_name, commands, request_key, not_after
    )
    return answer


def request_outcome(request_key: str, forbid: bool = False) -> dict[str, Any]:
    """What became of a request: `{"state": absent|started|finished|forbidden, "result"}`.

    With `forbid`, an absent one is forbidden for ever, which proves that it was not executed.
    `"lost": True` accompanies `started` when the process that executed it is gone.
    """
    answer: dict[str, Any] = _agent.request_outcome(_settings(), request_key, forbid)
    return answer


def start_program(
    fsid: str,
    program: str,
    args: Sequence[str],
    limit: float,
    request_key: str,
    not_after: float | None = None,
) -> dict[str, Any]:
    """Start `ceph`, `rbd` or `radosgw-admin`, journalled as `rados_commands` is, and answer at
    once as `request_outcome` does. The program goes on without the minion, for at most `limit`
    seconds. Raises CommandExecutionError with the reason in words.
    """
    if program not in ("ceph", "rbd", "radosgw-admin"):
        raise ValueError(f"not a program of Ceph's: {program!r}")
    answer: dict[str, Any] = _told(
        lambda: _agent.start_program(
            _settings(), fsid, program, args, limit, request_key, not_after
        )
    )
    return answer


def end_program(request_key: str) -> dict[str, Any]:
    """End what `start_program` started, within about 12 s, or forbid it: as `request_outcome`."""
    answer: dict[str, Any] = _agent.end_program(_settings(), request_key)
    return answer


def program_output(request_key: str, offset: int = 0, most: int = 262144) -> dict[str, Any]:
    """What it said from byte `offset` on: `{"offset", "text", "next", "total", "state"}`.

    At least the last MiB is kept, for a week; `offset` tells where `text` begins, in bytes, and
    `next` where what follows does.
    """
    answer: dict[str, Any] = _agent.program_output(_settings(), request_key, offset, most)
    return answer


def ceph_command(cluster_name: str, args: Sequence[str], timeout: float = 60) -> dict[str, Any]:
    """Run `ceph` with a list of arguments: `{"out", "err", "status"}`; time limit in seconds.

    `cluster_name` may be the fsid, here and in the next two functions.
    """
    answer: dict[str, Any] = _agent.program(_settings(), "ceph", args, cluster_name, timeout)
    return answer


def rbd_command(
    args: Sequence[str],
    pool: str | None = None,
    cluster_name: str | None = None,
    timeout: float = 60,
) -> dict[str, Any]:
    """Run `rbd` with a list of arguments: `{"out", "err", "status"}`; time limit in seconds."""
    pooled = ["--pool", pool] if pool else []
    words = [*pooled, *args]
    answer: dict[str, Any] = _agent.program(_settings(), "rbd", words, cluster_name, timeout)
    return answer


def radosgw_admin_command(
    args: Sequence[str], cluster_name: str | None = None, timeout: float = 60
) -> dict[str, Any]:
    """Run `radosgw-admin` with a list of arguments: `{"out", "err", "status"}`."""
    answer: dict[str, Any] = _agent.program(
        _settings(), "radosgw-admin", args, cluster_name, timeout
    )
    return answer


def get_boot_time() -> int:
    """When this host booted, in epoch seconds."""
    return int(_agent.boot_time())


def diagnose() -> list[dict[str, Any]]:
    """Why this host reports no cluster: `[{"check", "ok", "message", "fix"}]`, in causal order."""
    checks: list[dict[str, Any]] = _agent.diagnose(_settings())
    return checks


def doctor(limit: float = 4.0) -> dict[str, Any]:
    """`{"agent_version", "checks"}`: as `diagnose`, and the watch engine, hastily.

    No monitor is waited for longer than `limit` seconds.
    """
    report: dict[str, Any] = _agent.doctor(_settings(), float(limit))
    return report


def renew_minion() -> bool:
    """Restart salt-minion if the agent's code is newer than it: its watch takes new code only then.

    The command is the host's own: `calamari: restart_command:` of the minion's configuration, or
    systemctl. Answers whether it restarts. Raises CommandExecutionError with the reason in words.
    """
    return bool(_told(lambda: _agent.renew_minion(_settings())))


def selftest_wait(seconds: float) -> bool:
    """Take that long, then answer: for tests of time-outs and of cancelling."""
    time.sleep(float(seconds))
    return True


def selftest_block() -> None:
    """Never answer: for tests of what a hanging minion does."""
    while True:
        time.sleep(3600)


def selftest_exception() -> None:
    """Raise: for tests of what an error in a minion's function looks like."""
    raise RuntimeError("This is a self-inflicted test exception")


def _told(action: Any) -> Any:
    """Run it; errors become Salt's CommandExecutionError, whose text reaches the caller whole."""
    from salt.exceptions import CommandExecutionError

    try:
        return action()
    except _agent.ERRORS as error:
        raise CommandExecutionError(str(error)) from error
