"""RBD images of all pools and namespaces."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from datetime import timedelta
from typing import Any

from gevent.lock import Semaphore

from calamari_agent.protocol import rbd as agent
from calamari_api.resources.rbd_image import (
    RbdClient,
    RbdImageRow,
    RbdMirrorSite,
    RbdUsage,
)
from cthulhu.base.clock import now
from cthulhu.base.yielding import yielding
from cthulhu.cluster.command_output import typed
from cthulhu.cluster.view import ClusterView
from cthulhu.errors import Conflict
from cthulhu.requests.factory import RequestFactory
from cthulhu.requests.plan import Plan
from cthulhu.resource import Query, integer_of
from cthulhu.resources.shared.rbd import RbdResource
from cthulhu.storage.cephx.sessions import users_by_address
from cthulhu.storage.rbd import changes, mirror_trash, mirroring
from cthulhu.storage.rbd.creation import plan_creation
from cthulhu.storage.rbd.inventory import Inventory
from cthulhu.storage.rbd.mirror_loss import loss_of
from cthulhu.storage.rbd.specs import parse_image
from cthulhu.storage.rbd.targets import Target

COMMANDS = {
    "remove": mirror_trash.remove,
    "flatten": changes.flatten,
    "blocklist": changes.blocklist,
    "enable_mirroring": mirroring.enable,
    "disable_mirroring": mirroring.disable,
    "promote": mirroring.promote,
    "demote": mirroring.demote,
    "resync": mirroring.resync,
}


MAX_MEASURING = 4
"""Without an object map, `rbd du` asks the OSDs for every object."""
_measuring = Semaphore(MAX_MEASURING)


class RbdImageRequestFactory(RequestFactory):
    commands = tuple(COMMANDS)

    def create(self, attributes: dict[str, Any]) -> Plan | None:
        return plan_creation(self.view, attributes)

    def update(self, identifier: str, attributes: dict[str, Any]) -> Plan | None:
        return changes.update(Target.find(self.view, parse_image(identifier)), attributes)

    def delete(self, identifier: str) -> Plan | None:
        return self.apply(identifier, "remove", {})

    def apply(self, identifier: str, command: str, arguments: dict[str, Any]) -> Plan | None:
        return COMMANDS[command](Target.find(self.view, parse_image(identifier)), arguments)


class RbdImageResource(RbdResource):
    name = "rbd_image"
    row_type = RbdImageRow
    factory = RbdImageRequestFactory
    commands = tuple(COMMANDS)

    def rows_of(self, inventory: Inventory, query: Query) -> Sequence[RbdImageRow]:
        rows: Sequence[RbdImageRow] = inventory.image_rows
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
        if name not in _DETAILS:
            return super().detail(view, identifier, name, query)
        return _DETAILS[name](Target.find(view, parse_image(identifier)))


def _matches(row: RbdImageRow, words: list[str]) -> bool:
    owner = f"{row.owner.namespace or ''}/{row.owner.name}" if row.owner else ""
    text = f"{row.id} {row.image_id} {owner}".casefold()
    return all(word in text for word in words)


def _clients(target: Target) -> list[RbdClient]:
    watching = {each.address: each.client for each in target.watchers()}
    locking = {each.address: each.client for each in target.image.locks}
    users = users_by_address(target.view) if watching or locking else {}
    daemons = set[str]()
    if watching and target.image.mirroring:
        others = mirroring.WithoutMirror(target.view, target.pool, target.image).watchers()
        daemons = watching.keys() - {each.address for each in others}
    return [
        RbdClient(at, client, users.get(at), at in watching, at in locking, at in daemons)
        for at, client in sorted({**locking, **watching}.items())
    ]


def _query(target: Target, verb: str) -> Any:
    command = agent.QUERY, {"args": [*verb.split(), *target.args]}
    return target.view.ask([command], agent.USAGE_LIMIT + 10)[0]


def _usage(target: Target) -> list[RbdUsage]:
    if _measuring.locked():
        raise Conflict(f"{MAX_MEASURING} images are being measured already: try again")
    with _measuring:
        return typed(_query(target, "du").get("images"), list[RbdUsage])


def _mirror_status(target: Target) -> list[RbdMirrorSite]:
    if target.image.mirroring is None:
        raise Conflict(f"{target.spec} is not mirrored")
    status = _query(target, "mirror image status")
    return typed([status, *status.get("peer_sites", ())], list[RbdMirrorSite])


_DETAILS: dict[str, Callable[[Target], Any]] = {
    "clients": _clients,
    "usage": _usage,
    "mirror_status": _mirror_status,
    "mirror_loss": loss_of,
}

RESOURCE = RbdImageResource()
