"""Lists cephadm's own work for the register, as far as Calamari has seen it."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass
from functools import partial

import gevent

from calamari_api.resources import work as api

from ..errors import CalamariError
from ..work.claims import Work
from ..work.register import Source
from .clusters import ForeignClusters
from .state import State


@dataclass(frozen=True)
class CephadmWork:
    """It has no claims, because each check reads cephadm's present state itself."""

    foreign: ForeignClusters

    def register(self) -> None:
        for kind in (api.Kind.UPGRADE, api.Kind.OSD_REMOVAL, api.Kind.MAINTENANCE):
            source = Source(kind, partial(self._list, kind), self._fsids, has_claims=False)
            self.foreign.engine.work.sources.append(source)

    def _fsids(self) -> list[str]:
        return [cluster.fsid for cluster in self.foreign.engine.monitors.all()]

    def _list(self, kind: api.Kind, fsid: str) -> list[Work]:
        cluster = self.foreign.engine.monitors.find(fsid)
        state = cluster.view.cache("orch").peek(None) if cluster else None
        found = [work for work in _work_in(state) if work.kind is kind] if state else []
        if found:
            gevent.spawn(self._refresh, fsid)
        return found

    def _refresh(self, fsid: str) -> None:
        with suppress(CalamariError):
            if cluster := self.foreign.of(fsid):
                cluster.recent()


def _work_in(state: State) -> Iterator[Work]:
    of_cephadm = partial(Work, user="cephadm", needs_ending=False, obeys_pause=False)
    if upgrade := state.upgrade:
        yield of_cephadm(
            kind=api.Kind.UPGRADE,
            object="ceph",
            headline=f"Upgrade to {upgrade.target_image}",
            state=api.State.PAUSED if upgrade.is_paused else api.State.RUNNING,
            status=upgrade.message or upgrade.progress or "",
        )
    for removal in state.removals:
        headline = f"Removal of osd.{removal.osd_id}"
        yield of_cephadm(kind=api.Kind.OSD_REMOVAL, object=str(removal.osd_id), headline=headline)
    for host in state.hosts:
        if host.maintenance:
            headline = f"Maintenance of {host.name}"
            yield of_cephadm(kind=api.Kind.MAINTENANCE, object=host.name, headline=headline)
