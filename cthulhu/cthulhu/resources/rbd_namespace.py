"""RBD pools and their namespaces."""

from __future__ import annotations

import errno
from collections.abc import Sequence

from calamari_agent.protocol.rbd import place_args
from calamari_api.inputs import UNSET
from calamari_api.resources import rbd_namespace as api
from calamari_api.risks import DELETES_COPY, Risk
from cthulhu.cluster.view import ClusterView
from cthulhu.errors import Conflict, NotFound
from cthulhu.requests.factory import RequestFactory
from cthulhu.requests.plan import Plan
from cthulhu.resource import Query
from cthulhu.resources.shared.rbd import RbdResource
from cthulhu.storage.rbd import cache, validation
from cthulhu.storage.rbd.inventory import RbdInventory
from cthulhu.storage.rbd.kinds import ImageChange
from cthulhu.storage.rbd.specs import Spec, parse_namespace
from cthulhu.storage.rbd.targets import pool_command, pool_named, require_writable


class RbdNamespaceRequestFactory(RequestFactory):
    """Its commands can be repeated, and `rbd` refuses to remove a namespace that has images."""

    def create(self, new: api.RbdNamespaceCreate) -> Plan | None:
        pool = pool_named(self.view, new.pool, "pool")
        spec = Spec(pool.name, validation.name(new.name))
        if self._row(spec):
            raise Conflict(f"There is a namespace {spec} already", field="name")
        return self._plan(f"Creating namespace {spec}", spec, "namespace create", errno.EEXIST)

    def update(self, identifier: str, change: api.RbdNamespaceUpdate) -> Plan | None:
        spec, row = self._find(identifier)
        if (mode := change.mirroring) is UNSET or mode == row.mirroring:
            return None
        default = self._row(Spec(spec.pool))
        if spec.namespace and mode != "disabled" and default and default.mirroring == "disabled":
            raise Conflict(f"Enable mirroring of pool {spec.pool} first", field="mirroring")
        verb, more = ("disable", []) if mode == "disabled" else ("enable", [mode])
        headline = f"Setting the mirroring of {spec} to {mode}"
        plan = self._plan(headline, spec, f"mirror pool {verb}", 0, *more)
        if mode == "disabled" and row.mirroring != "image":
            detail = f"The other cluster would delete all mirrored images of {spec}"
            plan.risks = [Risk.of(DELETES_COPY, detail, [spec])]
        return plan

    def delete(self, identifier: str) -> Plan | None:
        spec, row = self._find(identifier)
        if not spec.namespace:
            raise Conflict("The default namespace is deleted only with its pool")
        if row.images or row.trash_images:
            raise Conflict(f"{spec} has {row.images} images, and {row.trash_images} in its trash")
        return self._plan(f"Deleting namespace {spec}", spec, "namespace remove", errno.ENOENT)

    def _plan(self, headline: str, spec: Spec, verb: str, tolerated: int, *more: str) -> Plan:
        require_writable(self.view, pool_named(self.view, spec.pool))
        words = [*verb.split(), *place_args(spec.pool, spec.namespace), *more]
        commands = [pool_command(words, [tolerated])]
        about = ["rbd_namespace", str(spec)]
        return Plan(kind=ImageChange.name, headline=headline, commands=commands, about=about)

    def _find(self, identifier: str) -> tuple[Spec, api.RbdNamespaceRow]:
        spec = parse_namespace(identifier)
        if (row := self._row(spec)) is None:
            raise NotFound.of("rbd_namespace", identifier)
        if row.problem and row.mirroring is None:
            raise cache.Unreadable(row.problem.message, field="pool")
        return spec, row

    def _row(self, spec: Spec) -> api.RbdNamespaceRow | None:
        rows = cache.readable(self.view).inventory.namespace_rows
        return next((row for row in rows if (row.pool, row.name) == spec[:2]), None)


class RbdNamespaceResource(RbdResource):
    row_type = api.RbdNamespaceRow
    factory = RbdNamespaceRequestFactory

    def listed(self, view: ClusterView) -> cache.Listed:
        """This works even if no pool can be read: the rows then say why."""
        return cache.listed(view)

    def rows_of(self, inventory: RbdInventory, query: Query) -> Sequence[api.RbdNamespaceRow]:
        return inventory.namespace_rows


RESOURCE = RbdNamespaceResource()
