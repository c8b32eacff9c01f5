"""Report on a host's Ceph clusters and run commands for Calamari (docs/dev/agent.md).

Distributed to minions by `saltutil.sync_all`. The package `calamari_agent` in `_utils` does the
work; this module lists the functions that the server may call.
"""

from __future__ import annotations

import importlib
import sys
import time
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from typing import Any

__virtualname__ = "ceph"


def _import_agent() -> Any:
    """Import the agent, again if its code has changed, so that a sync takes effect at once.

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
    _import_error = ""
except ImportError as _error:
    _agent = None
    _import_error = f"cannot import calamari_agent ({_error}): run saltutil.sync_all on this minion"


def __virtual__() -> Any:
    return __virtualname__ if _agent is not None else (False, _import_error)


def _settings() -> Any:
    return _agent.Settings.from_salt(__opts__, __grains__)  # noqa: F821 (Salt provides them)


def heartbeat(**job: Any) -> bool:
    """Fire `ceph/server`, and `ceph/cluster/<fsid>` for each cluster with a monitor in quorum here.

    Scheduled. A cluster that the watch engine covers is sent only once a minute. Never raises:
    errors are reported in `problems`. Returns whether the master accepted the events. `job` is what
    Salt reports about the call.
    """
    send = __salt__["event.send"]  # noqa: F821
    scheduled = "__pub_schedule" in job
    return bool(_agent.heartbeat(_settings(), lambda tag, data: bool(send(tag, data)), scheduled))


def get_heartbeats() -> tuple[dict[str, Any], dict[str, dict[str, Any]]]:
    """The payloads of the two events: `(server, {fsid: cluster})`."""
    return _agent.get_heartbeats(_settings())


def get_cluster_object(
    cluster_name: str, sync_type: str, since: Any = None, compress: bool = False
) -> dict[str, Any]:
    """One object of a cluster: `{"type", "fsid", "version", "data"}`.

    With `compress`, `data` is zlib-compressed JSON and `encoding` is `zlib+json`. `since` is
    accepted for compatibility and ignored. `cluster_name` may be the fsid. Raises
    CommandExecutionError.
    """
    del since
    return _salt_call(_agent.get_cluster_object, cluster_name, sync_type, compress)


def get_cluster_objects(cluster_name: str, sync_types: Sequence[str]) -> dict[str, Any]:
    """Several compressed objects in one call.

    Returns `{"fsid", "objects": {type: {"version", "encoding", "data"}}, "failed": {type:
    message}}`. Raises CommandExecutionError if the cluster cannot be reached.
    """
    return _salt_call(_agent.get_cluster_objects, cluster_name, sync_types)


def pg_brief(fsid: str, cluster_name: str, pools: Sequence[int]) -> dict[str, Any]:
    """The placement groups of these pools: `{"fields", "pools": {id: [block, ...]}}`.

    A block is zlib-compressed JSON: at most 4096 rows, each the values of `fields`. Raises
    CommandExecutionError.
    """
    return _salt_call(_agent.pg_brief, fsid, cluster_name, pools)


def pg_stats(fsid: str, cluster_name: str, pools: Sequence[int]) -> dict[str, Any]:
    """As `pg_brief`, with scrub times, object counts and sizes (`pg ls`, pool by pool)."""
    return _salt_call(_agent.pg_stats, fsid, cluster_name, pools)


def pg_query(fsid: str, pgid: str, osd_id: int) -> dict[str, Any]:
    """`pg query` on a PG's primary OSD, which must run here. Raises CommandExecutionError."""
    return _salt_call(_agent.pg_query, fsid, pgid, osd_id)


def perf_counters(fsid: str, daemon: str, of_users: bool = False) -> dict[str, Any]:
    """Performance counters of a daemon on this host, such as `osd.3`: `{"at", "data"}`.

    `data` is zlib-compressed JSON `{"schema", "dump"}`. With `of_users`, a gateway's counters of
    S3 users take its place. Raises CommandExecutionError.
    """
    return _salt_call(_agent.perf_counters, fsid, daemon, of_users)


def evidence(
    fsid: str,
    osds: Sequence[int],
    addresses: Sequence[str] = (),
    ports: dict[str, int] | None = None,
) -> dict[str, Any]:
    """Slow operations, heartbeat times and counters of these OSDs, the kernel's messages about
    disks and links, and the results of pings to `addresses`: `{"data": zlib-compressed JSON}`.
    `ports` has, by address, the TCP port of an OSD to connect to.

    Raises CommandExecutionError.
    """
    return _salt_call(_agent.evidence, fsid, osds, addresses, ports)


def rbd_images(
    fsid: str,
    cluster_name: str,
    pools: Sequence[Sequence[Any]],
    since: str | None = None,
    full: bool = True,
    touched: Sequence[str] = (),
) -> dict[str, Any]:
    """The RBD images in these pools (`[[id, name], ...]`) that differ from the reply whose `token`
    was `since`: `{"token", "since", "namespaces", "changed", "removed", "unread"}`.

    Without `full`, only headers of new and renamed images are read, and those with the ids in
    `touched`. Raises CommandExecutionError.
    """
    return _salt_call(_agent.rbd_images, fsid, cluster_name, pools, since, full, touched)


def crush_check(fsid: str, cluster_name: str, text: str) -> dict[str, Any]:
    """Check that a text compiles to a CRUSH map. Changes nothing.

    Returns `{"ok", "version", "digest", "rules", "crush"}`, or `{"ok", "message", "line"}` with
    crushtool's error. Raises CommandExecutionError.
    """
    return _salt_call(_agent.crush_check, fsid, cluster_name, text)


def placement(fsid: str, cluster_name: str) -> dict[str, Any]:
    """The OSD and CRUSH maps with the size of each PG and OSD, for planning data movement.

    Returns compressed JSON (docs/dev/agent.md). Raises CommandExecutionError.
    """
    return _salt_call(_agent.placement, fsid, cluster_name)


def preview(fsid: str, cluster_name: str, changes: Mapping[str, Any]) -> dict[str, Any]:
    """Preview the data movement that weight and CRUSH changes would cause. Changes nothing.

    Returns `{"pgs", "pools", "osds"}` (docs/dev/agent.md). Raises CommandExecutionError.
    """
    return _salt_call(_agent.preview, fsid, cluster_name, changes)


def rados_commands(
    fsid: str,
    cluster_name: str,
    commands: Sequence[Sequence[Any]],
    request_key: str | None = None,
    not_after: float | None = None,
) -> dict[str, Any]:
    """Send commands (`[[prefix, {arguments}], ...]`) to a cluster, up to the first that fails.

    Returns `{"error", "error_status", "error_code", "results", "versions", "fsid"}`. With
    `request_key` (the attempt id) they run at most once on this minion, and a repeated call returns
    the first result. `error_code` is ECANCELED if `request_outcome` has forbidden the attempt or
    `not_after` (epoch seconds on this host's clock) has passed, EOWNERDEAD if the first call died
    half-way, and EINPROGRESS if it is still running after 60 s.
    """
    return _agent.rados_commands(_settings(), fsid, cluster_name, commands, request_key, not_after)


def request_outcome(request_key: str, forbid: bool = False) -> dict[str, Any]:
    """The state of an attempt: `{"state": absent|started|finished|forbidden, "result"}`.

    With `forbid`, an absent attempt is forbidden permanently, which proves that it never ran.
    `started` comes with `"lost": True` if the process that ran it is gone, or with `percent` if it
    reports its progress.
    """
    return _agent.request_outcome(_settings(), request_key, forbid)


def start_program(
    fsid: str,
    program: str,
    args: Sequence[str],
    limit: float,
    request_key: str,
    not_after: float | None = None,
    encryption: Mapping[str, str] | None = None,
) -> dict[str, Any]:
    """Start `ceph`, `rbd` or `radosgw-admin` in the background; returns as `request_outcome`.

    Journalled like `rados_commands`. The program survives a restart of the minion and runs for at
    most `limit` seconds. With `encryption` (`{"secret"}`), its output is encrypted. Raises
    CommandExecutionError.
    """
    if program not in ("ceph", "rbd", "radosgw-admin"):
        raise ValueError(f"not a Ceph program: {program!r}")
    return _salt_call(
        _agent.start_program, fsid, program, args, limit, request_key, not_after, encryption
    )


def end_program(request_key: str) -> dict[str, Any]:
    """Terminate a started program (within about 12 s) or forbid its start; as `request_outcome`."""
    return _agent.end_program(_settings(), request_key)


def program_output(request_key: str, offset: int = 0, most: int = 262144) -> dict[str, Any]:
    """A program's output from byte `offset` on: `{"offset", "text", "next", "total", "state"}`.

    At least the last MiB is kept, for a week. The returned `offset` is where `text` begins, and
    `next` is the offset for the next call.
    """
    return _agent.program_output(_settings(), request_key, offset, most)


def ceph_command(
    cluster_name: str, args: Sequence[str], timeout: float = 60, public_key: str | None = None
) -> dict[str, Any]:
    """Run `ceph` with a list of arguments: `{"out", "err", "status"}`; time limit in seconds.

    `cluster_name` may be the fsid, here and in the next two functions. In all three, cephx keys in
    the output are hidden; with `public_key`, output that can contain a secret is only in `sealed`.
    """
    return _agent.program(_settings(), "ceph", args, cluster_name, timeout, public_key)


def rbd_command(
    args: Sequence[str],
    pool: str | None = None,
    cluster_name: str | None = None,
    timeout: float = 60,
    public_key: str | None = None,
) -> dict[str, Any]:
    """Run `rbd` with a list of arguments: `{"out", "err", "status"}`; time limit in seconds."""
    pooled = ["--pool", pool] if pool else []
    argv = [*pooled, *_agent.opened(_settings(), args)]
    return _agent.program(_settings(), "rbd", argv, cluster_name, timeout, public_key)


def radosgw_admin_command(
    args: Sequence[str],
    cluster_name: str | None = None,
    timeout: float = 60,
    public_key: str | None = None,
) -> dict[str, Any]:
    """Run `radosgw-admin` with a list of arguments: `{"out", "err", "status"}`."""
    return _agent.program(_settings(), "radosgw-admin", args, cluster_name, timeout, public_key)


def get_boot_time() -> int:
    """When this host booted, in epoch seconds."""
    return int(_agent.boot_time())


def diagnose() -> list[dict[str, Any]]:
    """Check why this host reports no cluster: `[{"check", "ok", "message", "fix"}]`, cause
    first."""
    return _agent.diagnose(_settings())


def doctor(limit: float = 4.0) -> dict[str, Any]:
    """`diagnose` plus a check of the watch engine: `{"agent_version", "checks"}`.

    `limit` is the timeout for monitors, in seconds.
    """
    return _agent.doctor(_settings(), float(limit))


def renew_minion() -> bool:
    """Restart salt-minion if the agent was updated after it started, to reload the watch engine.

    Runs `calamari: restart_command:` of the minion's configuration, by default systemctl. Returns
    whether it restarts. Raises CommandExecutionError.
    """
    return bool(_salt_call(_agent.renew_minion))


def selftest_wait(seconds: float) -> bool:
    """Sleep, then return: for testing timeouts and cancellation."""
    time.sleep(float(seconds))
    return True


def selftest_block() -> None:
    """Never return: for testing a hanging minion."""
    while True:
        time.sleep(3600)


def selftest_exception() -> None:
    """Raise an exception: for testing error handling."""
    raise RuntimeError("This is a self-inflicted test exception")


def _salt_call(function: Callable[..., Any], *args: Any) -> dict[str, Any]:
    """Convert errors to CommandExecutionError, whose message Salt passes on unchanged."""
    from salt.exceptions import CommandExecutionError

    try:
        return function(_settings(), *args)
    except _agent.ERRORS as error:
        raise CommandExecutionError(str(error)) from error
