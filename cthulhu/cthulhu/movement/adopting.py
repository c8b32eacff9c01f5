"""How a movement asks for a plan, and takes it over."""

from __future__ import annotations

from calamari_api.resources.movement_plan import Goal, MovementPlanInput

from ..availability.change import Change
from ..availability.guard import ChangeGuard
from ..availability.never_clean import Foresight
from ..cluster.osd_map import OsdMap
from ..cluster.view import ClusterView
from ..errors import Conflict
from ..risk_check import require_accepted
from . import outcome
from .messages import Evaluation
from .record import Record
from .sender import commands_of, risks_of_goal


def plan_input(goal: Goal) -> MovementPlanInput:
    return MovementPlanInput(**{name: getattr(goal, name) for name in Goal.__struct_fields__})


def judge(evaluation: Evaluation, guard: ChangeGuard, view: ClusterView) -> None:
    """Add what the guard finds to the model's plan."""
    wanted = outcome.merged(evaluation.early, evaluation.late)
    if not evaluation.is_impossible:
        evaluation.add_risks(risks_of_goal(guard, view, wanted))
        return
    # The model counts the PGs, but does not know which host the rule lacks
    causes = Foresight(Change(view, commands_of(view.osd_map, wanted))).risks()
    plan = evaluation.plan
    plan.refusal = ". ".join([plan.refusal or "", *(risk.detail for risk in causes)])


def adopt(record: Record, evaluation: Evaluation, osd_map: OsdMap) -> None:
    """Take over the changes of an evaluation. Raises Conflict for a refusal that is not accepted."""
    plan, early, late = evaluation.plan, evaluation.early, evaluation.late
    if evaluation.is_impossible:
        raise Conflict(plan.refusal or "")
    require_accepted(record.given.override, plan.risks)
    named = {*early.crush_weights, *early.reweights, *late.crush_weights, *late.reweights}
    record.early, record.late, record.warnings = early, late, plan.warnings
    record.uuids = {osd.id: osd.uuid for osd in osd_map.osds if osd.id in named}
    record.wanted = outcome.merged(early, late)
    record.before = outcome.values_in(osd_map, named, record.wanted.rules)
    record.pgs_left, record.bytes_left = plan.pgs, plan.bytes_to_move
    record.pgs_unpinned, record.unpinned = plan.pgs_unpinned, plan.unpinned
