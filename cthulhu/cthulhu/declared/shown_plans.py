"""Keeps a reviewed plan valid although the cluster answers later, or sooner, than it did for it.

A plan's id covers what the cluster has told in time. After a restart of cthulhu, a plan that differs
in that has to be reviewed again.
"""

from __future__ import annotations

from dataclasses import dataclass, replace

from calamari_api.resources.cluster_spec import Application
from calamari_api.risks import CANNOT_CHECK

from ..risk_check import require_accepted
from .controller import SpecController
from .plan import SpecPlan
from .risks import Judgement, unseen
from .storage.plan import StoragePlan

KEPT_PLANS = 50


@dataclass(frozen=True)
class Draft:
    """The next version of a cluster spec, not stored yet."""

    controller: SpecController
    plan: SpecPlan
    notes: list[str]
    """What could not be checked on hosts."""
    storage: StoragePlan
    judgement: Judgement


class ShownPlans:
    def __init__(self) -> None:
        self._by_id: dict[str, tuple[StoragePlan, Judgement]] = {}

    def add(self, draft: Draft) -> None:
        self._by_id.pop(draft.plan.id, None)
        self._by_id[draft.plan.id] = draft.storage, draft.judgement
        if len(self._by_id) > KEPT_PLANS:
            del self._by_id[next(iter(self._by_id))]

    def as_reviewed(self, draft: Draft, given: Application) -> Draft:
        """Return the draft with the answers of the plan that the call names, as far as it knows
        nothing against them. Raises Conflict if options or locations cannot be checked now."""
        if not given.plan_id or given.plan_id not in self._by_id:
            return draft
        storage, judgement = self._by_id[given.plan_id]
        found = unseen(draft.judgement.risks, judgement.risks)
        if any(risk.code != CANNOT_CHECK for risk in found):
            return draft
        require_accepted(given.override, found)  # their steps are not judged again
        storage = draft.storage.as_reviewed(storage, draft.controller.document.storage)
        return replace(draft, storage=storage, judgement=judgement)
