"""Declared clusters: their specs, plans and progress."""

from __future__ import annotations

import json
from collections.abc import Sequence
from difflib import unified_diff
from typing import Any

import yaml

from calamari_api.resources.cluster_spec import (
    PARTS,
    STORAGE_READY,
    ClusterDraftRow,
    ClusterSpecRow,
)
from cthulhu.base.clock import iso
from cthulhu.base.redaction import redacted
from cthulhu.declared import adoption, deleting
from cthulhu.declared.controller import SpecController
from cthulhu.declared.plan import Rights
from cthulhu.declared.registry import Draft
from cthulhu.errors import CommandNotValid, Conflict
from cthulhu.manager import Manager
from cthulhu.orchestrator.pending_changes import progress, stored_plan
from cthulhu.orchestrator.steps import deletion
from cthulhu.persistence.orchestrator import Declaration
from cthulhu.resource import Caller, Query, Result
from cthulhu.resources.shared.ctl_commands import TypedResource


class ClusterSpecResource(TypedResource):
    name = "cluster_spec"

    def list(self, manager: Manager, fsid: str | None, query: Query) -> Sequence[ClusterSpecRow]:
        return [_row(manager, controller) for controller in manager.declared.all()]

    def get(self, manager: Manager, fsid: str | None, identifier: str) -> ClusterSpecRow:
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
        attributes: dict[str, Any],
        caller: Caller,
    ) -> Result:
        draft = manager.declared.draft(identifier, attributes["document"], caller)
        if attributes.get("version") not in (None, draft.controller.row.version - 1):
            raise Conflict(f"{identifier} was changed meanwhile: reload it", field="version")
        return _declare(manager, draft, attributes)

    def delete(self, manager: Manager, fsid: str | None, identifier: str, caller: Caller) -> Result:
        deleting.delete(manager.declared, identifier, None, caller.user)
        return Result(204)

    def apply(
        self,
        manager: Manager,
        fsid: str | None,
        identifier: str,
        command: str,
        arguments: dict[str, Any],
        caller: Caller,
    ) -> Result:
        declared = manager.declared
        if command == "plan":
            draft = declared.draft(identifier, arguments["document"], caller)
            return _plan(manager, draft, arguments)
        if command in ("plan_revert", "revert"):
            draft = declared.draft_reversion(identifier, arguments["version"], caller)
            return (_declare if command == "revert" else _plan)(manager, draft, arguments)
        if command == "adopt":
            rights = _rights(arguments) if arguments.get("storage") else None
            adopted, notes = adoption.adopt(declared, identifier, arguments["fsid"], caller, rights)
            return Result(201, _draft(manager, adopted, notes))
        cluster = manager.orchestrator.cluster(declared.get(identifier).row.fsid)
        if command == "purge":
            deleting.delete(manager.declared, identifier, arguments["confirm"], caller.user)
        elif command == "release" and deletion.DELETING not in cluster.annotations:
            declared.release(cluster.fsid)
        else:
            raise CommandNotValid(f"{command} not valid on {identifier}")
        return Result(204)


def _rights(given: dict[str, Any]) -> Rights:
    """The web process sets these by the caller's role."""
    return Rights(given.get("may_delete", True), given.get("lacking", ()))


def _plan(manager: Manager, draft: Draft, given: dict[str, Any]) -> Result:
    plan = draft.plan
    plan.check(None, _rights(given))
    row = _draft(manager, draft.controller.row, [*plan.notes, *draft.notes])
    row.plan, row.plan_id, row.removes = plan.steps, plan.id, plan.removes
    return Result(200, row)


def _declare(manager: Manager, draft: Draft, given: dict[str, Any]) -> Result:
    if not manager.declared.declare(draft, given.get("plan_id"), _rights(given)):
        return Result(304)
    controller = draft.controller
    return Result(200 if controller.row.version > 1 else 201, _row(manager, controller))


def _row(manager: Manager, controller: SpecController) -> ClusterSpecRow:
    row, snapshot = controller.row, manager.orchestrator.snapshot(controller.row.fsid)
    left, conditions = controller.status(snapshot)
    parts = (*PARTS.values(), STORAGE_READY)
    holds = {each.type: each.holds for each in conditions if each.type not in parts}
    state = next(name for name in holds if holds[name] or (name, holds[name]) == ("Ready", False))
    return ClusterSpecRow(
        id=row.name,
        fsid=row.fsid,
        version=row.version,
        changed_at=iso(row.changed_at),
        changed_by=row.changed_by,
        document=redacted(json.loads(row.document)),
        text=_text(row),
        state=state if holds[state] else "NotReady",
        conditions=conditions,
        plan=progress(snapshot, stored_plan(row), left),
        drift=controller.drift(snapshot),
    )


def _draft(manager: Manager, row: Declaration, notes: Sequence[str] = ()) -> ClusterDraftRow:
    before = [
        _text(it) for it in manager.declared.versions(row.name) if it.version == row.version - 1
    ]
    text, names = _text(row), (f"version {row.version - 1}", f"version {row.version}")
    lines = unified_diff("".join(before).splitlines(True), text.splitlines(True), *names)
    plan = stored_plan(row)
    return ClusterDraftRow(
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
