"""Deleting a file system: what it would destroy, and the plan."""

from __future__ import annotations

import logging
from dataclasses import dataclass

import gevent
import msgspec

from calamari_api.resources.filesystem import FilesystemDeletion

from ...cluster import dependents, rank_states
from ...cluster.command_output import typed
from ...cluster.confirmation import deletion_of
from ...cluster.maps import FileSystem
from ...cluster.osd_map import Pool
from ...cluster.pg_reports import why_figures_are_missing
from ...cluster.view import ClusterView
from ...errors import CalamariError, Conflict
from ...rados.pools.deletion import check_deletion
from ...requests.plan import Command, Plan
from . import directories, pools, ranks
from .kinds import MapChange

log = logging.getLogger(__name__)


class _Content(msgspec.Struct):
    used_bytes: int
    entries: int


@dataclass(frozen=True)
class Examined:
    system: FileSystem
    own_pools: list[Pool]
    deletion: FilesystemDeletion
    unknown: str
    """Why its clients are not known."""


def examine(view: ClusterView, name: str) -> Examined:
    mds_map = ranks.live(view)
    system = ranks.named(mds_map, name)
    own, others = pools.divided(view, mds_map, system)
    asking = gevent.spawn(dependents.damaged, view, "filesystem", name)
    refusal = gevent.spawn(_refusal, view, own)
    used_bytes, entries = _content(view, system)
    clients = asking.get()
    deletion = FilesystemDeletion(
        **msgspec.structs.asdict(deletion_of(name, used_bytes, entries, clients.names())),
        deleted_pools=[pool.name for pool in own],
        kept_pools=[pool.name for pool in others],
        pools_refused=refusal.get(),
    )
    return Examined(system, own, deletion, clients.why_unknown)


def _content(view: ClusterView, system: FileSystem) -> tuple[int | None, int | None]:
    """Bytes and entries. The MDS does not count snapshots, and the pools' statistics lag."""
    if any(why_figures_are_missing(view, str(pool)) for pool in pools.ids_of(system)):
        return None, None
    try:
        by_pool = pools.space(view)
    except CalamariError as error:
        log.info("Space of %s: %s", system.mdsmap.fs_name, error)
        return None, None
    stored = pools.stored(system, by_pool)
    if rank_states.never_started(system.mdsmap):
        # It may have been created on the pools of an earlier one, to recover it.
        objects = sum(by_pool.get(pool, pools.Space()).objects for pool in pools.ids_of(system))
        return stored, None if objects else 0
    try:
        ranks.require_serving(system)
        content = typed(
            directories.ask(view, "content", filesystem=system.mdsmap.fs_name), _Content
        )
    except CalamariError as error:
        log.info("Content of %s: %s", system.mdsmap.fs_name, error)
        return stored or None, None
    return max(stored, content.used_bytes), content.entries


def _refusal(view: ClusterView, own: list[Pool]) -> str | None:
    try:
        for pool in own:
            check_deletion(view, pool)
            # Images can have their data in a pool that has only the application cephfs
            dependents.require_unused(
                view, "pool", str(pool.id), f"Pool {pool.name}", field=None, only=["rbd_image"]
            )
    except Conflict as error:
        return error.detail
    return None


def plan_of(found: Examined, keep_pools: bool) -> Plan:
    """Each step names what it deletes by number, so a repetition spares a successor."""
    name, deletion = found.system.mdsmap.fs_name, found.deletion
    if deletion.pools_refused and not keep_pools:
        raise Conflict(
            f"{deletion.pools_refused}. To delete only the file system, set keep_pools",
            field="keep_pools",
        )
    which = {"filesystem": name, "fscid": found.system.id}
    sure = "--yes-i-really-mean-it"
    commands = [
        _step("fail", {**which, "if_empty": deletion.confirm is None}, "fs", "fail", name),
        _step("rm", which, "fs", "rm", name, sure),
    ]
    for pool in [] if keep_pools else found.own_pools:
        words = ("osd", "pool", "delete", pool.name, pool.name, "--yes-i-really-really-mean-it")
        commands.append(_step("rm pool", {"filesystem": name, "pool_id": pool.id}, *words))
    kept = [*(deletion.deleted_pools if keep_pools else ()), *deletion.kept_pools]
    fate = f", keeping the pools {', '.join(kept)}" if kept else " and its pools"
    return Plan(
        kind=MapChange.name, headline=f"Deleting the file system {name}{fate}", commands=commands
    )


def _step(verb: str, arguments: dict[str, object], *words: str) -> Command:
    return f"calamari cephfs {verb}", {**arguments, "__words__": ["ceph", *words]}
