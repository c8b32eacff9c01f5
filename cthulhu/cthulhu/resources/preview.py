"""Previews the data movement of changes."""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress
from functools import partial
from typing import Any, cast

import msgspec

from calamari_api.resources.preview import PreviewInput, Warned
from calamari_api.verdict import Verdict
from cthulhu.availability.never_clean import Foresight
from cthulhu.cluster.command_output import typed
from cthulhu.cluster.pg_reports import why_figures_are_missing
from cthulhu.errors import CalamariError, NotFound
from cthulhu.manager import Manager
from cthulhu.orchestrator.refusal import admission_row
from cthulhu.rados.osds.preview import Sums, build_preview, changes_of, moves_pools
from cthulhu.requests.plan import Command
from cthulhu.resource import Caller, ClusterResource, Result, plan_call
from cthulhu.resources.shared.bases import PostOnlyResource

TIMEOUT = 45.0
POOL = "pool"


class PreviewResource(PostOnlyResource):
    """The changes are API calls. The agent applies their commands to a copy of the OSD map."""

    def create(
        self, manager: Manager, fsid: str | None, body: PreviewInput, caller: Caller
    ) -> Result:
        """200: nothing is changed, and there is no request."""
        view = manager.cluster(fsid or "").view
        known: dict[str, set[Any]] = {}

        def existing(resource: ClusterResource, text: str) -> Any:
            identifier = resource.parse_id(text)
            if resource.name not in known:
                rows = cast("Sequence[Any]", resource.rows(view))
                known[resource.name] = {resource.id_of(row) for row in rows}
            if identifier not in known[resource.name]:
                raise NotFound.of(resource.name, text)
            return identifier

        commands: list[Command] = []
        warnings: list[Warned] = []
        uncounted = False
        for call in body.changes:
            name, *rest = call.path.split("/")
            resource = manager.resources[name]
            assert isinstance(resource, ClusterResource)
            assert resource.factory is not None
            plan = plan_call(
                resource.factory(view),
                resource,
                call.method,
                rest,
                call.body,
                partial(existing, resource),
            )
            if plan is not None:
                commands += plan.commands
                warnings += plan.warnings
                uncounted |= call.method == "PATCH" and moves_pools(plan.commands)
        changes = changes_of(view.osd_map, commands)
        sums = Sums(pgs=sum(pool.pg_num for pool in view.osd_map.pools))
        if any(call.path.partition("/")[0] != POOL for call in body.changes):
            given = msgspec.to_builtins(changes)
            answer = view.call("ceph.preview", view.fsid, view.conf_name, given, timeout=TIMEOUT)
            sums = typed(answer, Sums)
        missing = why_figures_are_missing(view)
        change = manager.guard.change(view, commands)
        foresight = Foresight(change)
        preview = build_preview(
            view.osd_map, changes, sums, uncounted, warnings, missing, foresight.why_not_clean()
        )
        preview.risks = manager.guard.judge(change)
        errors = [Verdict.error(risk.detail) for risk in foresight.risks_to_io()]
        preview.verdict = Verdict.worst([*errors, preview.verdict], if_none="")
        if risks := manager.guard.risks(view, commands):
            verdicts = [admission_row(risks).verdict, preview.verdict]
            preview.verdict = Verdict.worst(verdicts, if_none="")
            with suppress(CalamariError):
                preview.pgs_below_min_size += sum(
                    manager.guard.stopped_pgs(view, commands).values()
                )
        return Result(200, preview)


RESOURCE = PreviewResource()
