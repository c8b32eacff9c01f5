"""The clients of all file systems: the sessions of each MDS, from its admin socket."""

from __future__ import annotations

import logging
import time
from collections import defaultdict
from dataclasses import dataclass
from typing import Any

import gevent

from calamari_api.resources.fs_client import FsClientRow

from ...cluster.command_output import typed
from ...cluster.maps import MdsMap
from ...cluster.sync_objects import SyncType
from ...cluster.view import ClusterView
from ...errors import CalamariError
from . import paths, ranks

log = logging.getLogger(__name__)

COMMAND = "calamari cephfs sessions"
MAX_AGE = 5.0
TIMEOUT = 6.0
GUARD_TIMEOUT = 15.0
"""A guard waits longer, because "not known" refuses the change."""


@dataclass(frozen=True)
class Clients:
    rows: list[FsClientRow]
    """In the order of their ids; without the sessions of the managers and of the agent."""
    silent: frozenset[str]
    """The file systems with a rank that did not answer."""
    when: float

    @property
    def complete(self) -> bool:
        return not self.silent

    def of(self, filesystem: str) -> list[FsClientRow] | None:
        """None: not known."""
        if filesystem in self.silent:
            return None
        return [row for row in self.rows if row.filesystem == filesystem]


def listed(view: ClusterView) -> Clients:
    """At most a few seconds old. Raises NotReady without the MDS map."""
    cache = view.cache(COMMAND, lambda: view.version(SyncType.MDS_MAP))
    cached = cache.get(None, lambda: of_map(view, ranks.mirrored(view), TIMEOUT), MAX_AGE)
    found: Clients = cached.value
    if cached.stale:
        return Clients(found.rows, frozenset(ranks.by_name(ranks.mirrored(view))), found.when)
    return found


def fetch(view: ClusterView) -> Clients:
    """Read now, for guards. Raises what `view.ask` raises."""
    return of_map(view, ranks.live(view))


def of_map(view: ClusterView, mds_map: MdsMap, timeout: float = GUARD_TIMEOUT) -> Clients:
    """Asks the hosts of all ranks at once: a client need not have a session with each."""
    began = time.time()
    held = [
        (name, rank)
        for name, system in ranks.by_name(mds_map).items()
        for rank in ranks.ranks_of(system.mdsmap)
    ]
    by_minion: defaultdict[str, dict[str, str]] = defaultdict(dict)
    for name, rank in held:
        if rank.daemon and rank.state in ranks.SERVING:
            fqdn = view.servers.fqdn_of_service(view.fsid, "mds", rank.daemon)
            if minion_id := view.servers.minion_of(fqdn or ""):
                by_minion[minion_id][rank.daemon] = name
    calls = [gevent.spawn(_of_host, view, *host, timeout) for host in by_minion.items()]
    managers = _managers(view, timeout) if calls else []
    gevent.joinall(calls, max(0.0, began + timeout - time.time()))
    answered = {mds: found for call in calls for mds, found in (call.value or {}).items()}
    if managers is None:
        answered = {}  # their sessions cannot be told from clients
    rows: dict[str, FsClientRow] = {}
    for _, rank in held:
        for row in answered.get(rank.daemon or "", ()):
            if is_of_manager(row, managers or []):
                continue
            if (first := rows.setdefault(row.id, row)) is not row:
                first.caps += row.caps
                first.request_load += row.request_load
    silent = frozenset(name for name, rank in held if rank.daemon not in answered)
    return Clients([rows[key] for key in sorted(rows)], silent, began)


def is_of_manager(row: FsClientRow, managers: list[dict[str, Any]]) -> bool:
    """Whether it is the session of a manager's module. `managers` is `mgr metadata`.

    A session has the id of its cephx user, but not the type: `client.x` may be mgr.x.
    """
    ip = row.address.rpartition(":")[0].strip("[]")
    return (row.type, row.root) == ("library", "/") and any(
        row.user == f"client.{manager.get('name')}"
        and (manager.get("addr") == ip or manager.get("hostname") == row.hostname)
        for manager in managers
    )


def _managers(view: ClusterView, timeout: float) -> list[dict[str, Any]] | None:
    try:
        (reply,) = view.asker.ask([("mgr metadata", {})], timeout, resume=timeout <= TIMEOUT)
        return typed(reply, list[dict[str, Any]])
    except CalamariError as error:
        log.info("The managers of %s: %s", view.name, error)
        return None


def _of_host(
    view: ClusterView, minion_id: str, daemons: dict[str, str], timeout: float
) -> dict[str, list[FsClientRow]]:
    commands = [[COMMAND, {"fsid": view.fsid, "daemons": daemons}]]
    call = ("ceph.rados_commands", view.fsid, view.conf_name, commands)
    try:
        # Without `resume`: a guard must not get the answer to an earlier question.
        reply = view.call(*call, minion_id=minion_id, timeout=timeout, resume=timeout <= TIMEOUT)
        if isinstance(reply, dict) and reply.get("results"):
            answers = typed(reply["results"][0], dict[str, list[dict[str, Any]]])
            return {mds: [_row(daemons[mds], it) for it in answers[mds]] for mds in answers}
        log.info("CephFS clients on %s: %.300r", minion_id, reply)
    except CalamariError as error:
        log.info("CephFS clients on %s: %s", minion_id, error)
    return {}


def _row(filesystem: str, session: dict[str, Any]) -> FsClientRow:
    more = {
        "id": f"{filesystem}/{session['client_id']}",
        "filesystem": filesystem,
        "subvolume": paths.subvolume_at(filesystem, session["root"] or ""),
    }
    return typed(session | more, FsClientRow)
