"""The findings of all clusters."""

from __future__ import annotations

from collections import defaultdict

from calamari_api.resources.finding import FindingRow
from calamari_api.resources.fleet_finding import FleetFindingRow, Occurrence
from cthulhu.checkup.check import SEVERITIES, by_severity
from cthulhu.cluster.monitor import ClusterMonitor
from cthulhu.manager import Manager
from cthulhu.resource import Query, ServiceResource
from cthulhu.resources.shared.bases import chosen_clusters
from cthulhu.wire import HIDDEN_SCOPES


class FleetFindingResource(ServiceResource):
    def list(self, manager: Manager, fsid: str | None, query: Query) -> list[FleetFindingRow]:
        by_check = defaultdict(list)
        for cluster in sorted(chosen_clusters(manager, query), key=lambda each: each.name):
            for finding in (
                manager.checkups.last_findings(cluster, query.get(HIDDEN_SCOPES, ())) or ()
            ):
                if not finding.accepted:
                    by_check[finding.check].append((cluster, finding))
        rows = map(_row, by_check.values())
        return sorted(
            rows, key=lambda row: (SEVERITIES.index(row.severity), -len(row.clusters), row.id)
        )


def _row(found: list[tuple[ClusterMonitor, FindingRow]]) -> FleetFindingRow:
    worst = by_severity(finding for _, finding in found)[0]
    return FleetFindingRow(
        id=worst.check,
        severity=worst.severity,
        title=worst.title,
        consequence=worst.consequence,
        manual=worst.manual,
        clusters=[*{cluster.fsid: cluster.name for cluster, _ in found}.values()],
        occurrences=[
            Occurrence(cluster.fsid, cluster.name, finding.id, finding.evidence, cluster.stale)
            for cluster, finding in found
        ],
    )


RESOURCE = FleetFindingResource()
