"""Declared clusters: their specs, plans and progress."""

from __future__ import annotations

import json
from collections.abc import Sequence
from difflib import unified_diff
from typing import Any

import yaml

from calamari_api.inputs import UNSET
from calamari_api.resources import cluster_spec as api
from cthulhu.base.clock import iso
from cthulhu.base.redaction import redacted
from cthulhu.declared import adoption, deleting
from cthulhu.declared.conditions import verdict_of
from cthulhu.declared.controller import SpecController
from cthulhu.declared.shown_plans import Draft
from cthulhu.errors import CommandNotValid, Conflict
from cthulhu.manager import Manager
from cthulhu.orchestrator.pending_changes import progress, stored_plan
from cthulhu.orchestrator.steps import deletion
from cthulhu.persistence.orchestrator import Declaration
from cthulhu.resource import Caller, Query, Result
from cthulhu.resources.shared.ctl_commands import CtlResource


class ClusterSpecResource(CtlResource):
    def list(
        self, manager: Manager, fsid: str | None, query: Query
    ) -> Sequence[api.ClusterSpecRow]:
        return [_row(manager, controller) for controller in manager.declared.all()]

    def get(self, manager: Manager, fsid: str | None, identifier: str) -> api.ClusterSpecRow:
        return _row(manager, manager.declared.get(identifier))

    def detail(
        self, manager: Manager, fsid: str | None, identifier: str, name: str, query: Query
    ) -> Any:
        """`history`, the newest first."""
        manager.declared.get(identifier)
        return [_draft(manager, row) for row in reversed(manager.declared.versions(identifier))]

    def replace(
        self,
        manager: Manager,
        fsid: str | None,
        identifier: str,
        attributes: api.ClusterDeclaration,
        caller: Caller,
    ) -> Result:
        return _declare(manager, _drafted(manager, identifier, attributes, caller), attributes)

    def delete(self, manager: Manager, fsid: str | None, identifier: str, caller: Caller) -> Result:
        deleting.delete(manager.declared, identifier, None, caller.user)
        return Result(204)

    def apply(
        self,
        manager: Manager,
        fsid: str | None,
        identifier: str,
        command: str,
        arguments: api.ClusterDocument
        | api.ClusterVersion
        | api.ClusterReversion
        | api.ClusterAdoption
        | api.ClusterDestruction
        | None,
        caller: Caller,
    ) -> Result:
        declared = manager.declared
        match arguments:
            case api.ClusterDocument():
                return _plan(manager, _drafted(manager, identifier, arguments, caller), arguments)
            case api.ClusterVersion(version=version) | api.ClusterReversion(version=version):
                draft = declared.draft_reversion(identifier, version, caller)
                if isinstance(arguments, api.ClusterReversion):
                    return _declare(manager, draft, arguments)
                return _plan(manager, draft, arguments)
            case api.ClusterAdoption():
                adopted, notes = adoption.adopt(declared, identifier, arguments, caller)
                return Result(201, _draft(manager, adopted, notes))
            case api.ClusterDestruction(confirm=confirm):
                deleting.delete(declared, identifier, confirm, caller.user)
            case None:
                cluster = manager.orchestrator.cluster(declared.get(identifier).row.fsid)
                if command != "release" or deletion.DELETING in cluster.annotations:
                    raise CommandNotValid(f"{command} not valid on {identifier}")
                declared.release(cluster.fsid)
        return Result(204)


def _drafted(
    manager: Manager, name: str, given: api.ClusterDocument | api.ClusterDeclaration, caller: Caller
) -> Draft:
    """Raises Conflict unless `version` is the current one, and as `Registry.draft`."""
    if given.version == 0 and manager.declared.versions(name):
        raise Conflict(f"The cluster spec {name} exists already", field="version")
    draft = manager.declared.draft(name, given.document, caller)
    if given.version not in (UNSET, draft.controller.row.version - 1):
        raise Conflict(f"{name} was changed meanwhile: reload it", field="version")
    return draft


def _plan(manager: Manager, draft: Draft, rights: api.CallerRights) -> Result:
    plan = draft.plan
    plan.check_rights(rights)
    manager.declared.shown_plans.add(draft)
    row = _draft(manager, draft.controller.row, [*plan.notes, *plan.storage.notes, *draft.notes])
    row.plan, row.plan_id, row.removes = plan.steps, plan.id, list(plan.removes)
    row.risks = plan.risks
    return Result(200, row)


def _declare(manager: Manager, draft: Draft, given: api.Application) -> Result:
    if not manager.declared.declare(draft, given):
        return Result(304)
    controller = draft.controller
    return Result(200 if controller.row.version > 1 else 201, _row(manager, controller))


def _row(manager: Manager, controller: SpecController) -> api.ClusterSpecRow:
    row, snapshot = controller.row, manager.orchestrator.snapshot(controller.row.fsid)
    left, conditions = controller.status(snapshot)
    holds = {each.type: each.holds for each in conditions if each.type in api.STATES}
    state = next(name for name in holds if holds[name] or (name, holds[name]) == ("Ready", False))
    return api.ClusterSpecRow(
        id=row.name,
        fsid=row.fsid,
        version=row.version,
        changed_at=iso(row.changed_at),
        changed_by=row.changed_by,
        document=redacted(json.loads(row.document)),
        text=_text(row),
        state=state if holds[state] else "NotReady",
        verdict=verdict_of(conditions),
        conditions=conditions,
        plan=progress(snapshot, stored_plan(row), left),
        drift=controller.drift(snapshot),
    )


def _draft(manager: Manager, row: Declaration, notes: Sequence[str] = ()) -> api.ClusterDraftRow:
    before = [
        _text(it) for it in manager.declared.versions(row.name) if it.version == row.version - 1
    ]
    text, names = _text(row), (f"version {row.version - 1}", f"version {row.version}")
    lines = unified_diff("".join(before).splitlines(True), text.splitlines(True), *names)
    plan = stored_plan(row)
    return api.ClusterDraftRow(
        row.version, iso(row.changed_at), row.changed_by, text, "".join(lines), plan, list(notes)
    )


def _text(row: Declaration) -> str:
    return yaml.dump(
        redacted(json.loads(row.document)),
        Dumper=yaml.CSafeDumper,
        sort_keys=False,
        allow_unicode=True,
    )


RESOURCE = ClusterSpecResource()
