"""What is wrong now, with one entry for each cause."""

from __future__ import annotations

from calamari_api.resources.problem import CurrentProblemRow
from cthulhu.manager import Manager
from cthulhu.resource import ONLY_CLUSTERS, Query, ServiceResource
from cthulhu.wire import HIDDEN_SCOPES


class ProblemResource(ServiceResource):
    def id_of(self, row: CurrentProblemRow) -> tuple[bool, int, str, str]:
        order = ("CRITICAL", "ERROR", "WARNING", "INFO").index(row.severity)
        return bool(row.planned or row.silence), order, row.since, row.id

    def list(self, manager: Manager, fsid: str | None, query: Query) -> list[CurrentProblemRow]:
        only, rows = query.get(ONLY_CLUSTERS), []
        for problem in (*manager.problems.open(), *manager.problems.unobserved()):
            if only is None or problem.fsid in only:
                labels = manager.problems.labels_of(problem.fsid)
                silence = manager.silences.of_problem(problem, labels)
                shown = problem.readable(query.get(HIDDEN_SCOPES, ()))
                rows.append(shown.row(silence.id if silence else None))
        return sorted(rows, key=self.id_of)


RESOURCE = ProblemResource()
