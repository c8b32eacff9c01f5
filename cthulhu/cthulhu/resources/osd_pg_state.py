"""The OSDs that serve PGs in each state. The agent counts, so no PG has to be fetched."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Sequence

from calamari_api.resources.osd_pg_state import OsdPgStateRow
from cthulhu.base.yielding import yielding
from cthulhu.cluster.sync_objects import SyncType
from cthulhu.cluster.view import ClusterView
from cthulhu.resource import ClusterResource


class OsdPgStateResource(ClusterResource):
    maps = (SyncType.PG_SUMMARY,)

    def rows(self, view: ClusterView) -> Sequence[OsdPgStateRow]:
        summary = view.pg_summary
        groups: Counter[str] = Counter()
        for state, count in summary.all.items():
            for word in state.split("+"):
                groups[word] += count
        holders: defaultdict[str, list[int]] = defaultdict(list)
        for osd, states in yielding(
            sorted((int(osd), each) for osd, each in summary.by_osd.items())
        ):
            for word in {word for state in states for word in state.split("+")}:
                holders[word].append(osd)
        return [
            OsdPgStateRow(word, count, len(holders[word]), holders[word])
            for word, count in sorted(groups.items())
        ]


RESOURCE = OsdPgStateResource()
