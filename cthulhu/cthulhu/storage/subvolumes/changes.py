"""Plans for changes of subvolumes. The agent makes each of them safe to repeat."""

from __future__ import annotations

from calamari_agent.protocol.subvolumes import CLONING
from calamari_api.common import ConfirmedRemoval
from calamari_api.inputs import UNSET
from calamari_api.resources import subvolume as api
from calamari_api.resources.subvolume import SubvolumeRow, SubvolumeUpdate

from ...errors import Conflict
from ...requests.factory import RequestFactory
from ...requests.plan import Plan
from ..owner_risks import Unsafe, risks_for
from ..quotas import risks_of_quota
from . import access, inventory
from .command_lines import line
from .creation import plan_creation
from .deletion import plan_removal
from .names import parse_subvolume
from .plans import answers, plan


class SubvolumeRequestFactory(RequestFactory):
    commands = api.RESOURCE.commands
    openings = staticmethod(access.openings)

    def create(self, new: api.SubvolumeCreate) -> Plan:
        return plan_creation(self.view, new)

    def update(self, identifier: str, change: SubvolumeUpdate) -> Plan | None:
        row, quota = self._complete(identifier), change.quota_bytes or None
        if change.quota_bytes is UNSET or quota == row.quota_bytes:
            return None
        place = parse_subvolume(identifier)
        used, what = row.used_bytes, f"subvolume {place}"
        blocking = risks_of_quota(what, "quota_bytes", row.quota_bytes, quota, used)
        # Otherwise Ceph refuses the quota if the usage passes it before the command runs
        below = change.allow_below_used or bool(quota and quota <= (used or 0))
        wanted = {"path": row.path, "quota_bytes": quota}
        planned = plan(
            f"Changing the quota of the subvolume {place}",
            "resize",
            place,
            {**wanted, "before": row.quota_bytes, "allow_below_used": below},
            line("subvolume resize", place, quota or "inf", no_shrink=not below),
            [answers("contents", place, wanted)],
        )
        planned.risks = risks_for(row.owner, row.id, [Unsafe.QUOTA])
        planned.risks += [] if change.allow_below_used else blocking
        return planned

    def delete(self, identifier: str) -> Plan:
        return self.remove(identifier, ConfirmedRemoval())

    def remove(self, identifier: str, arguments: ConfirmedRemoval) -> Plan:
        planned = plan_removal(self.view, parse_subvolume(identifier), arguments)
        row = inventory.one(self.view, identifier)
        planned.risks = risks_for(row.owner, row.id, [Unsafe.REMOVE])
        return planned

    def authorize(self, identifier: str, arguments: api.SubvolumeAuthorize) -> Plan | None:
        return access.plan_authorize(self.view, self._complete(identifier), arguments)

    def deauthorize(self, identifier: str, arguments: api.SubvolumeDeauthorize) -> Plan | None:
        return access.plan_deauthorize(self.view, self._complete(identifier), arguments)

    def cancel_clone(self, identifier: str) -> Plan | None:
        row = inventory.one(self.view, identifier)
        if row.state == "canceled":
            return None
        if row.state not in CLONING:
            raise Conflict(f"{row.id} is not being cloned: it is {row.state}")
        place = parse_subvolume(row.id)
        planned = plan(
            f"Canceling the clone {place}",
            "cancel_clone",
            place,
            {"clone_of": row.clone_of},
            line("clone cancel", place),
            [answers("contents", place, {"state": "canceled"})],
        )
        planned.risks = risks_for(row.owner, row.id, [Unsafe.CANCEL_CLONE])
        return planned

    def _complete(self, identifier: str) -> SubvolumeRow:
        row = inventory.one(self.view, identifier)
        if row.path is None:
            raise Conflict(f"{identifier} is {row.state}, not complete")
        return row
