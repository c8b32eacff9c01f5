"""The implementation of the Salt module `ceph`."""

from __future__ import annotations

import json
import logging
import os
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from functools import partial
from pathlib import Path
from typing import Any

from . import (
    IMPORTED,
    async_programs,
    ceph_conf,
    code_files,
    code_stamps,
    commands,
    crush_maps,
    daemons,
    job_cache,
    maps,
    mon_client,
    movement,
    placement_groups,
    programs,
)
from . import diagnose as chain
from . import heartbeat as beats
from . import perf_counters as counters
from . import preview as previews
from .cephfs.commands import LOCAL_COMMANDS
from .connections import old_client
from .evidence import collecting
from .journal import Journal
from .managing import sealing
from .protocol import cephx_hiding, secret_rule
from .protocol.maps import SyncObject
from .protocol.problems import AgentError, CommandError, UnusableReply, problem
from .protocol.sealing import seal
from .rbd import listing as rbd_listing
from .reply_shapes import Omissible, read
from .settings import Settings

ERRORS = (AgentError, CommandError)
Payload = dict[str, Any]
log = logging.getLogger(__name__)

boot_time = beats.boot_time
diagnose = chain.run
doctor = chain.examine
end_program = async_programs.end
evidence = collecting.collect
perf_counters = counters.read
pg_query = placement_groups.query
program_output = async_programs.output


def is_current(place: Path) -> bool:
    """Whether importing from `place` would give this code again. librados may appear later."""
    try:
        return (
            mon_client.HAS_RADOS
            and place in Path(__file__).resolve().parents
            and code_stamps() == IMPORTED
        )
    except OSError:  # a sync is in progress
        return False


def heartbeat(
    settings: Settings, send: Callable[[str, Payload], bool], scheduled: bool = False
) -> bool:
    """Send the due events. `ceph/server` includes any failure; a `scheduled` call leaves it to a
    running watch engine while there is none."""
    try:
        server, clusters = beats.gather(settings, skip=beats.not_due(settings))
        watch = beats.read_watch_state(settings)
        if not watch.fresh:
            server["period"] = settings.fallback_period
        # The watch's next keepalive is due first: the cluster is stale if that is missed
        for fsid in clusters.keys() & watch.watched:
            clusters[fsid]["period"] = settings.pulse_period
        server["problems"] += [
            found for found in watch.problems
            if found["code"] not in {known["code"] for known in server["problems"]}
        ]  # fmt: skip
        is_repeated = scheduled and watch.fresh and not server["problems"]
    except Exception as error:  # never fall silent: report the error instead
        log.exception("The heartbeat could not be gathered")
        server, clusters, is_repeated = _broken(settings, error), {}, False
    taken = is_repeated or send("ceph/server", server)
    for fsid, payload in clusters.items():
        taken = send(f"ceph/cluster/{fsid}", payload) and taken
    if clusters:
        beats.remember_sent(settings, list(clusters))
    job_cache.prune(settings)
    return taken


def get_heartbeats(settings: Settings) -> tuple[Payload, dict[str, Payload]]:
    """Both payloads, all clusters, whatever was sent before."""
    return beats.gather(settings)


def get_cluster_object(
    settings: Settings, cluster_name: str, sync_type: str, compress: bool
) -> Payload:
    """One object. Raises AgentError, CommandError."""
    with _objects_of(settings, cluster_name) as (fsid, get):
        found = get(sync_type)
    body = found.packed() if compress else {"version": found.version, "data": json.loads(found.raw)}
    return {"type": sync_type, "fsid": fsid, **body}


def get_cluster_objects(
    settings: Settings, cluster_name: str, sync_types: Sequence[str]
) -> Payload:
    """Fetch over one connection; failures are listed in `failed`. Raises AgentError."""
    objects: dict[str, Payload] = {}
    failed: dict[str, str] = {}
    unusable: dict[str, dict[str, str]] = {}
    with _objects_of(settings, cluster_name) as (fsid, get):
        for sync_type in sync_types:
            try:
                objects[sync_type] = get(sync_type).packed()
            except ERRORS as error:
                failed[sync_type] = str(error)
                if isinstance(error, UnusableReply):
                    unusable[sync_type] = error.as_sent()
    reply = {"fsid": fsid, "objects": objects, "failed": failed}
    return reply | ({"unusable": unusable} if unusable else {})


@contextmanager
def _objects_of(
    settings: Settings, cluster_name: str
) -> Iterator[tuple[str, Callable[[str], SyncObject]]]:
    """Yield the cluster's fsid and a function that fetches an object by type."""
    monitors = daemons.discover(settings).by_fsid()
    conf = ceph_conf.resolve(settings, cluster_name)
    fsid = conf.fsid or next(iter(monitors), "")
    monitor = monitors.get(fsid)
    local = monitor.socket if monitor and monitor.in_quorum else None
    with mon_client.connect(settings, conf) as client:
        if conf.fsid is None:
            fsid = read(client.json, "status", {"fsid": Omissible(str)}).get("fsid", fsid)
        yield fsid, lambda sync_type: maps.get(client, sync_type, local)


def pg_brief(settings: Settings, fsid: str, cluster_name: str, pools: Sequence[int]) -> Payload:
    with mon_client.connect(settings, ceph_conf.resolve(settings, cluster_name, fsid)) as client:
        return placement_groups.brief(client, pools)


def pg_stats(settings: Settings, fsid: str, cluster_name: str, pools: Sequence[int]) -> Payload:
    with mon_client.connect(settings, ceph_conf.resolve(settings, cluster_name, fsid)) as client:
        return placement_groups.stats(client, pools)


def rbd_images(
    settings: Settings,
    fsid: str,
    cluster_name: str,
    pools: Sequence[Sequence[Any]],
    since: str | None,
    full: bool,
    touched: Sequence[str],
) -> Payload:
    client = mon_client.connect(settings, ceph_conf.resolve(settings, cluster_name, fsid))
    names = {int(number): str(name) for number, name in pools}
    return rbd_listing.changes(client, names, since, full, frozenset(touched))


def crush_check(settings: Settings, fsid: str, cluster_name: str, text: str) -> Payload:
    with mon_client.connect(settings, ceph_conf.resolve(settings, cluster_name, fsid)) as client:
        return crush_maps.check_text(client, text)


def placement(settings: Settings, fsid: str, cluster_name: str) -> Payload:
    with mon_client.connect(settings, ceph_conf.resolve(settings, cluster_name, fsid)) as client:
        return movement.placement(client)


def preview(
    settings: Settings, fsid: str, cluster_name: str, changes: Mapping[str, Any]
) -> Payload:
    with mon_client.connect(settings, ceph_conf.resolve(settings, cluster_name, fsid)) as client:
        return previews.preview(client, changes)


def opened(settings: Settings, argument: Any) -> Any:
    """The server seals an argument that holds a secret. Raises AgentError."""
    return sealing.opened_argument(argument, settings.pki_dir)


def rados_commands(
    settings: Settings,
    fsid: str,
    cluster_name: str,
    batch: Sequence[Sequence[Any]],
    request_key: str | None,
    not_after: float | None = None,
) -> commands.Result:
    """With a `request_key`, execute at most once. Ceph's errors are returned, not raised."""
    batch = opened(settings, batch)
    if batch and all(command[0] in LOCAL_COMMANDS for command in batch):
        try:
            results = [LOCAL_COMMANDS[prefix](settings, given) for prefix, given in batch]
        except CommandError as error:
            return commands.failure(fsid, error.code, error.message)
        return commands.success(fsid, results)
    if request_key is None:
        return commands.execute(settings, fsid, cluster_name, batch, not_after)
    journal = Journal(settings)
    on_progress = partial(journal.report_progress, request_key)
    return journal.execute(
        request_key,
        lambda: commands.execute(settings, fsid, cluster_name, batch, not_after, on_progress),
        partial(commands.failure, fsid),
        not_after,
    )


def start_program(
    settings: Settings,
    fsid: str,
    name: str,
    args: Sequence[str],
    limit: float,
    request_key: str,
    not_after: float | None,
    encryption: Mapping[str, str] | None = None,
) -> Payload:
    argv = command_line(settings, name, opened(settings, args), fsid)
    secret = opened(settings, encryption or {}).get("secret")
    return async_programs.start(settings, fsid, argv, limit, request_key, not_after, secret)


def request_outcome(settings: Settings, request_key: str, forbid: bool) -> Payload:
    return Journal(settings).outcome(request_key, forbid)


def program(
    settings: Settings,
    name: str,
    args: Sequence[str],
    cluster_name: str | None = None,
    limit: float = programs.LIMIT,
    public_key: str | None = None,
) -> Payload:
    """Run a Ceph program as the agent's cephx user. cephx keys in its output are hidden; with
    `public_key`, output that can contain a secret is only in `sealed`."""
    try:
        args = [str(word) for word in opened(settings, args)]
        argv = command_line(settings, name, args, cluster_name)
    except AgentError as error:
        return {"out": "", "err": str(error), "status": error.error_code}
    done = programs.run(argv, limit=limit)
    if done["status"] and settings.connections and cluster_name:
        client = mon_client.connect(settings, ceph_conf.resolve(settings, cluster_name))
        done["err"] = old_client.explained(client, done["err"])
    whole = {name: done[name] for name in ("out", "err")}
    shown = {name: cephx_hiding.hidden(text) for name, text in whole.items()}
    if public_key and secret_rule.scope_of_output(name, args):
        shown = {part: text and secret_rule.HIDDEN for part, text in whole.items()}
    if public_key and shown != whole:
        shown["sealed"] = seal(whole, public_key)
    return done | shown


def command_line(
    settings: Settings, name: str, args: Sequence[str], cluster_name: str | None
) -> list[str]:
    """The command with our credentials. `cluster_name` may be the fsid. Raises AgentError."""
    confs = ceph_conf.find(settings)[0]
    if cluster_name is None and not confs:
        raise AgentError(ceph_conf.no_conf_problem(settings))
    conf = ceph_conf.resolve(settings, cluster_name or confs[0].name)
    who = ceph_conf.credentials(settings, conf)
    tools = mon_client.tools_of(settings, conf)
    try:
        return tools.command([name, *who.args(conf), *map(str, args)])
    except CommandError as error:
        raise AgentError(problem("no_landlock", error.message, ""), error.code) from None


def renew_minion(settings: Settings) -> bool:
    """Restart the minion if the agent was updated after it started. Raises AgentError."""
    if max(path.stat().st_mtime for path in code_files()) < programs.started_at(os.getppid()):
        return False
    command = " ".join(settings.restart_command)
    done = programs.run(settings.restart_command, limit=10)
    if done["status"] != 0:
        message = done["err"].strip() or f"exit status {done['status']}"
        fix = "Restart salt-minion on this host: its watch engine runs an older agent"
        raise AgentError(problem("not_restarted", f"'{command}' failed: {message}", fix))
    return True


def _broken(settings: Settings, error: Exception) -> Payload:
    found = problem(
        "agent_failed",
        f"Calamari's agent failed on this host: {type(error).__name__}: {error}",
        "See the minion's log for details, then run: salt-call ceph.diagnose",
    )
    return beats.bare_server(settings, [found])
