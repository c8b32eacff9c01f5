"""Times in which no notification is sent about a cluster or a host."""

from __future__ import annotations

from calamari_api.resources.silence import SilenceCreate, SilenceRow
from cthulhu.base.host_names import is_same_host
from cthulhu.errors import Invalid
from cthulhu.manager import Manager
from cthulhu.resource import Caller, Query, Result, ServiceResource


class SilenceResource(ServiceResource):
    def list(self, manager: Manager, fsid: str | None, query: Query) -> list[SilenceRow]:
        return [silence.row() for silence in manager.silences.all()]

    def get(self, manager: Manager, fsid: str | None, identifier: str) -> SilenceRow:
        return manager.silences.get(identifier).row()

    def create(
        self, manager: Manager, fsid: str | None, new: SilenceCreate, caller: Caller
    ) -> Result:
        """A silence with a mistyped name would look as if it worked."""
        if new.fsid and manager.cluster_table.find(new.fsid) is None:
            raise Invalid(f"There is no cluster {new.fsid}", field="fsid")
        servers = manager.servers.servers(new.fsid or None)
        names = [name for server in servers for name in (server.hostname, server.fqdn)]
        if new.host and not any(is_same_host(new.host, name) for name in names):
            raise Invalid(f"There is no host {new.host}", field="host")
        labels = [manager.labels.of(cluster.fsid) for cluster in manager.clusters()]
        if new.labels and not any(new.labels.items() <= own.items() for own in labels):
            raise Invalid("No cluster has these labels", field="labels")
        return Result(201, manager.silences.create(new, caller.user).row())

    def delete(self, manager: Manager, fsid: str | None, identifier: str, caller: Caller) -> Result:
        manager.silences.end(identifier, caller.user)
        return Result(204)


RESOURCE = SilenceResource()
