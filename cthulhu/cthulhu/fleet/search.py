"""Searches the maps of all clusters, and their lists of storage as far as those arrive in time."""

from __future__ import annotations

import heapq
from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from typing import NamedTuple

import gevent

from calamari_api.resources.search import SEARCHED, Hit, SearchGap, SearchRow

from ..base.yielding import Yielder, yielding
from ..cluster.monitor import ClusterMonitor
from ..cluster.sync_objects import SyncType
from ..cluster.view import ClusterView
from ..errors import CalamariError, split_fix
from ..rados.flags.scopes import CLUSTER_FLAGS

MOST_HITS = 50
PATIENCE = 3.0
"""Seconds. A list that takes longer is still read, so a later search has it."""
APPLICATIONS = {"rbd_image": "rbd", "subvolume": "cephfs", "bucket": "rgw", "s3_user": "rgw"}
"""A cluster has such objects only if a pool has this application."""


class Entry(NamedTuple):
    id: str
    name: str
    hint: str = ""
    is_everywhere: bool = False
    """Each cluster has it, so it is found only once."""


ListStorage = Callable[[ClusterView, str], tuple[Iterable[Entry], str]]
"""The objects of a resource, and why they may be incomplete. Raises CalamariError."""


def _of_maps(view: ClusterView, resource: str) -> Iterator[Entry]:
    """Raises NotReady."""
    match resource:
        case "cluster":
            yield Entry(view.fsid, view.name, view.fsid)
        case "server":
            for server in view.servers.servers(view.fsid):
                daemons = [
                    f"{key.type}.{key.id}" for key in server.services if key.fsid == view.fsid
                ]
                yield Entry(server.fqdn, server.own_name, " ".join(daemons))
        case "osd":
            for osd in view.osd_map.osds:
                metadata = view.osd_map.metadata_by_id.get(osd.id)
                yield Entry(str(osd.id), f"osd.{osd.id}", metadata.hostname if metadata else "")
        case "pool":
            yield from (Entry(str(pool.id), pool.name) for pool in view.osd_map.pools)
        case "health_check":
            for code, check in view.health.checks.items():
                yield Entry(code, code, check.summary.message)
        case "flag":
            present = view.osd_map.flag_names
            for flag in CLUSTER_FLAGS:
                is_set = flag in present or (flag == "pause" and "pausewr" in present)
                yield Entry(flag, flag, "is set" if is_set else "", is_everywhere=not is_set)
        case "config_option":
            yield from (Entry(name, name, is_everywhere=True) for name in view.config)
        case "filesystem":
            systems = view.object(SyncType.MDS_MAP).data.filesystems
            names = (system.mdsmap.fs_name for system in systems)
            yield from (Entry(name, name) for name in names)


class Search:
    """For one call. `hidden` are the scopes that the caller may not read."""

    def __init__(
        self, text: str, hidden: Collection[str], list_storage: ListStorage | None
    ) -> None:
        self._words, self._list_storage = text.casefold().split(), list_storage
        self._resources = [name for name, scope in SEARCHED.items() if scope not in hidden]
        self._hits: list[Hit] = []
        self._gaps: list[SearchGap] = []
        self._found_once: set[tuple[str, str]] = set()
        self._pause = Yielder()

    def run(self, clusters: Sequence[ClusterMonitor]) -> SearchRow:
        """Among equal matches, those of earlier clusters come first."""
        reading: dict[gevent.Greenlet[..., None], tuple[ClusterView, str]] = {}
        releases: set[int | None] = set()
        for cluster in clusters if self._words else ():
            view = cluster.view
            if cluster.stale:
                self._gap(view, None, "It is out of contact: only its last maps were searched")
            for resource in self._resources:
                if resource in APPLICATIONS:
                    if self._list_storage and not cluster.stale:
                        reading[gevent.spawn(self._search, view, resource)] = view, resource
                elif resource != "config_option":
                    self._search(view, resource)
                elif view.release not in releases and view.version(SyncType.CONFIG):
                    releases.add(view.release)
                    self._search(view, resource)
        gevent.joinall([*reading], PATIENCE)
        for greenlet, (view, resource) in reading.items():
            if not greenlet.successful():
                late = "The list is still being read"
                self._gap(
                    view, resource, "Reading the list has failed" if greenlet.ready() else late
                )
        order = {cluster.fsid: number for number, cluster in enumerate(clusters)}
        best = heapq.nsmallest(
            MOST_HITS, self._hits, lambda hit: (*self._rank(hit), order[hit.fsid])
        )
        return SearchRow(best, len(self._hits), [*self._gaps])

    def _search(self, view: ClusterView, resource: str) -> None:
        try:
            entries = (
                self._of_storage(view, resource)
                if resource in APPLICATIONS
                else _of_maps(view, resource)
            )
            for entry in yielding(list(entries), self._pause):
                text = f"{entry.name} {entry.hint}".casefold()
                if all(word in text for word in self._words):
                    self._add(view, resource, entry)
        except CalamariError as error:
            self._gap(view, resource, error.detail)

    def _of_storage(self, view: ClusterView, resource: str) -> Iterable[Entry]:
        assert self._list_storage
        if not any(
            APPLICATIONS[resource] in pool.application_metadata for pool in view.osd_map.pools
        ):
            return ()
        entries, why_incomplete = self._list_storage(view, resource)
        if why_incomplete:
            self._gap(view, resource, why_incomplete)
        return entries

    def _add(self, view: ClusterView, resource: str, entry: Entry) -> None:
        if not (entry.is_everywhere and (resource, entry.id) in self._found_once):
            self._found_once.add((resource, entry.id))
            self._hits.append(Hit(view.fsid, view.name, resource, entry.id, entry.name, entry.hint))

    def _gap(self, view: ClusterView, resource: str | None, reason: str) -> None:
        problem, _ = split_fix(reason)
        self._gaps.append(SearchGap(view.fsid, view.name, resource, problem))

    def _rank(self, hit: Hit) -> tuple[bool, bool, bool, int]:
        """Hundreds of options have `osd` or `pool` in their names, so they come after the objects."""
        name = hit.name.casefold()
        is_in_name = all(word in name for word in self._words)
        begins = name.rpartition("/")[2].startswith(self._words[0])
        return hit.resource == "config_option", not is_in_name, not begins, len(name)
