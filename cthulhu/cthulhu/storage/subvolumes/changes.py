"""Plans for changes of subvolumes. The agent makes each of them safe to repeat."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from calamari_agent.protocol.subvolumes import CLONING
from calamari_api.resources.subvolume import SubvolumeRow

from ...errors import Conflict
from ...requests.factory import RequestFactory
from ...requests.plan import Plan
from ..confirmation import rounded_size
from . import access, inventory
from .creation import plan_creation, quota_of
from .deletion import plan_removal
from .kinds import answers, line, plan
from .names import place_of

COMMANDS = ("authorize", "deauthorize", "cancel_clone", "remove")


class QuotaBelowUsed(Conflict):
    code, title = "quota_below_used", "The quota is below the used bytes"


class SubvolumeRequestFactory(RequestFactory):
    openings = staticmethod(access.openings)

    def create(self, attributes: dict[str, Any]) -> Plan:
        return plan_creation(self.view, attributes)

    def update(self, identifier: str, attributes: dict[str, Any]) -> Plan | None:
        """Only the quota can be changed."""
        row, quota = self._complete(identifier), quota_of(attributes)
        if "quota_bytes" not in attributes or quota == row.quota_bytes:
            return None
        place, used = place_of(identifier), row.used_bytes or 0
        below = attributes.get("allow_below_used") is True
        if quota and quota < used and not below:
            raise QuotaBelowUsed(
                f"{place} holds {rounded_size(used)}, so its clients could no longer write; "
                "allow_below_used sets the quota anyway",
                field="quota_bytes",
            )
        wanted = {"path": row.path, "quota_bytes": quota}
        return plan(
            f"Changing the quota of the subvolume {place}",
            "resize",
            place,
            {**wanted, "before": row.quota_bytes, "allow_below_used": below},
            line("subvolume resize", place, quota or "inf", no_shrink=not below),
            [answers("contents", place, wanted)],
        )

    def delete(self, identifier: str) -> Plan:
        return plan_removal(self.view, place_of(identifier), None)

    def apply(self, identifier: str, command: str, arguments: dict[str, Any]) -> Plan | None:
        if command == "remove":
            return plan_removal(self.view, place_of(identifier), arguments.get("confirm"))
        if command == "cancel_clone":
            return self._cancel(inventory.one(self.view, identifier))
        change = access.plan_authorize if command == "authorize" else access.plan_deauthorize
        return change(self.view, self._complete(identifier), arguments)

    def valid_commands(self, identifiers: Iterable[str]) -> dict[str, list[str]]:
        """All: one that does not apply says why, which a 403 would not."""
        return {identifier: list(COMMANDS) for identifier in identifiers}

    def _cancel(self, row: SubvolumeRow) -> Plan | None:
        if row.state == "canceled":
            return None
        if row.state not in CLONING:
            raise Conflict(f"{row.id} is not being cloned: it is {row.state}")
        place = place_of(row.id)
        return plan(
            f"Canceling the clone {place}",
            "cancel_clone",
            place,
            {"clone_of": row.clone_of},
            line("clone cancel", place),
            [answers("contents", place, {"state": "canceled"})],
        )

    def _complete(self, identifier: str) -> SubvolumeRow:
        row = inventory.one(self.view, identifier)
        if row.path is None:
            raise Conflict(f"{identifier} is {row.state}, not complete")
        return row
