"""Limits of the resources that belong to hosts, which may serve several clusters or none."""

from __future__ import annotations

from typing import Any

from msgspec.structs import replace

from calamari_api.resources.orchestrator import CALAMARI

from ...errors import Invalid, NotFound
from ...persistence.events import Only
from ...resource import ONLY_CLUSTERS, ONLY_HOSTS, Query
from .base import Change, Limit


class Servers(Limit):
    def shown(self, row: Any) -> Any:
        server = self.manager.servers.get(row.fqdn)
        if self.share.owns(server):
            return row
        if not self.share.sees(server):
            return None
        services = [each for each in row.services if each.fsid in self.share.clusters]
        return replace(row, services=services, agent=replace(row.agent, problems=[]))

    def check_detail(self, identifier: str, name: str) -> None:
        self.get(identifier)
        if name != "grains":
            self.share.require_own([self.manager.servers.get(identifier)])

    def check_change(self, change: Change) -> None:
        """A `debug_job` would be a request of no cluster."""
        if change.method == "DELETE" and change.id is not None:
            self.check_detail(change.id, "")
        else:
            super().check_change(change)


class Keys(Limit):
    """Never changed: a host whose key is accepted can report about any cluster."""

    def shown(self, row: Any) -> Any:
        server = self.share.server_of_minion.get(row.id)
        return row if server is not None and self.share.sees(server) else None

    def check_detail(self, identifier: str, name: str) -> None:
        self.get(identifier)
        self.share.require_own([self.share.server_of_minion[identifier]])


class Hosts(Limit):
    def shown(self, row: Any) -> Any:
        if row.backend != CALAMARI:
            return row if self.share.clusters.issuperset(row.clusters) else None
        host, own = self.manager.hosts.get(row.name), self.share.clusters
        if self.share.owns(host):
            return row
        if not self.share.sees(host):
            return None
        report = self.manager.hosts.report(host.minion_id)
        return replace(
            row,
            clusters=[fsid for fsid in row.clusters if fsid in own],
            daemons=[each.name for each in (report.daemons if report else ()) if each.fsid in own],
            why="",
        )

    def check_detail(self, identifier: str, name: str) -> None:
        if self.get(identifier).backend == CALAMARI:
            self.share.require_own([self.manager.hosts.get(identifier)])

    def check_change(self, change: Change) -> None:
        if change.id is not None:
            self.check_detail(change.id, "")
            return
        self.choose_cluster(change.attributes, "cluster")
        name = str(change.attributes.get("name"))
        if not self.share.may_add(name):
            raise Invalid(
                f"{name} is not a host of your clusters alone: give its FQDN, or ask a user with"
                " access to all clusters to add it",
                field="name",
            )


class Disks(Limit):
    def shown(self, row: Any) -> Any:
        held = {row.cluster, *(content.cluster for content in row.holds)} - {None, ""}
        return row if held <= self.share.clusters else None

    def list(self, query: Query) -> Any:
        if self.fsid is not None:
            return super().list(query)
        rows = {
            row.id: row
            for fsid in sorted(self.share.clusters)
            if self.manager.hosts.all(fsid) or self.manager.foreign.among([fsid])
            for row in self.resource.list(self.manager, fsid, query)
        }
        return [row for row in rows.values() if self.shown(row)]

    def check_change(self, change: Change) -> None:
        self.get(change.id or "")


class Events(Limit):
    """Those of the caller's clusters, and those of no cluster about a host that it owns."""

    def shown(self, row: Any) -> Any:
        return row if self._only().has(row.fsid, row.fqdn, row.message) else None

    def list(self, query: Query) -> Any:
        fqdn = query.get("fqdn", [None])[-1] if self.resource.name == "event" else None
        if fqdn is not None and not self.share.sees(self.manager.servers.get(fqdn)):
            raise NotFound.of("server", fqdn)
        only = self._only()
        limited = query | {ONLY_CLUSTERS: [*only.fsids], ONLY_HOSTS: [*only.fqdns]}
        return self.resource.list(self.manager, self.fsid, limited)

    def _only(self) -> Only:
        servers = self.share.servers if self.fsid is None else ()
        return Only(sorted(self.share.clusters), [it.fqdn for it in servers if self.share.owns(it)])
