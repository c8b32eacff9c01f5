"""What a movement would do."""

from __future__ import annotations

from calamari_api.resources.movement_plan import MovementPlanInput
from cthulhu.manager import Manager
from cthulhu.resource import Caller, Result
from cthulhu.resources.shared.bases import PostOnlyResource


class MovementPlanResource(PostOnlyResource):
    def create(
        self, manager: Manager, fsid: str | None, goal: MovementPlanInput, caller: Caller
    ) -> Result:
        return Result(200, manager.movements.evaluate(fsid or "", goal).plan)


RESOURCE = MovementPlanResource()
