"""RBD images of all pools and namespaces."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import timedelta
from typing import Any

from calamari_api.resources import rbd_image as api
from cthulhu.base.clock import now
from cthulhu.base.yielding import yielding
from cthulhu.cluster.view import ClusterView
from cthulhu.requests.factory import RequestFactory
from cthulhu.requests.plan import Plan
from cthulhu.resource import Query, integer_of
from cthulhu.resources.shared.rbd import RbdResource
from cthulhu.storage.rbd import changes, mirror_trash, mirroring
from cthulhu.storage.rbd.creation import plan_creation
from cthulhu.storage.rbd.details import DETAILS
from cthulhu.storage.rbd.inventory import RbdInventory
from cthulhu.storage.rbd.resync import resync
from cthulhu.storage.rbd.specs import parse_image
from cthulhu.storage.rbd.targets import Target


class RbdImageRequestFactory(RequestFactory):
    commands = api.RESOURCE.commands

    def create(self, new: api.RbdImageCreate) -> Plan:
        return plan_creation(self.view, new)

    def update(self, identifier: str, change: api.RbdImageUpdate) -> Plan | None:
        return changes.update(self._find(identifier), change)

    def delete(self, identifier: str) -> Plan | None:
        return self.remove(identifier, api.RbdImageRemove())

    def remove(self, identifier: str, arguments: api.RbdImageRemove) -> Plan | None:
        return mirror_trash.remove(self._find(identifier), arguments)

    def flatten(self, identifier: str, arguments: api.RbdFlatten) -> Plan | None:
        return mirroring.flatten(self._find(identifier))

    def blocklist(self, identifier: str, arguments: api.RbdBlocklist) -> Plan | None:
        return changes.blocklist(self._find(identifier), arguments)

    def enable_mirroring(self, identifier: str, arguments: api.RbdEnableMirroring) -> Plan | None:
        return mirroring.enable(self._find(identifier), arguments)

    def disable_mirroring(self, identifier: str, arguments: api.RbdDisableMirroring) -> Plan | None:
        return mirroring.disable(self._find(identifier), arguments)

    def promote(self, identifier: str, arguments: api.RbdPromote) -> Plan | None:
        return mirroring.promote(self._find(identifier), arguments)

    def demote(self, identifier: str, arguments: api.RbdDemote) -> Plan | None:
        return mirroring.demote(self._find(identifier), arguments)

    def resync(self, identifier: str, arguments: api.RbdResync) -> Plan | None:
        return resync(self._find(identifier), arguments.override, arguments.keep)

    def _find(self, identifier: str) -> Target:
        return Target.find(self.view, parse_image(identifier))


class RbdImageResource(RbdResource):
    row_type = api.RbdImageRow
    factory = RbdImageRequestFactory

    def rows_of(self, inventory: RbdInventory, query: Query) -> Sequence[api.RbdImageRow]:
        rows: Sequence[api.RbdImageRow] = inventory.image_rows
        if words := query.get("search", [""])[-1].casefold().split():
            rows = [row for row in yielding(rows) if _matches(row, words)]
        if "unused_days" in query:
            days = min(integer_of("unused_days", query["unused_days"][-1]), 36500)
            limit = (now() - timedelta(days)).isoformat()
            rows = [
                row
                for row in rows
                if (row.last_opened or limit) < limit
                if not row.locked and not row.clones
                # Without it, the kernel's client writes for months and leaves no trace in the header
                if "exclusive-lock" in row.features
            ]
        return rows

    def detail(self, view: ClusterView, identifier: str, name: str, query: Query) -> Any:
        if name not in DETAILS:
            return super().detail(view, identifier, name, query)
        return DETAILS[name](Target.find(view, parse_image(identifier)))


def _matches(row: api.RbdImageRow, words: list[str]) -> bool:
    owner = f"{row.owner.namespace or ''}/{row.owner.name}" if row.owner else ""
    text = f"{row.id} {row.image_id} {owner}".casefold()
    return all(word in text for word in words)


RESOURCE = RbdImageResource()
