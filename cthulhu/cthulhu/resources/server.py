"""Servers: the clusters' hosts, their services and the state of their agents."""

from __future__ import annotations

import math
from collections.abc import Sequence
from functools import partial
from typing import Any

from calamari_api.common import RequestAccepted
from calamari_api.resources.log import Lines
from calamari_api.resources.server import DebugJob, Doctor, HostRow, PluginResultRow, ServerRow
from cthulhu.cluster.osd_map import OsdMap
from cthulhu.cluster.queries import call_minion
from cthulhu.cluster.server_state import ServerState
from cthulhu.cluster.sync_objects import SyncType
from cthulhu.cluster.view import ClusterView
from cthulhu.errors import AgentFailed, CommandNotValid, NoReply, NotFound
from cthulhu.manager import Manager
from cthulhu.requests.plan import Plan
from cthulhu.requests.salt_runner import KIND as SALT_KIND
from cthulhu.resource import Caller, Query, Result, ServiceResource
from cthulhu.resources.shared import host_logs
from cthulhu.resources.shared.doctor import examine_server

GRAINS_TIMEOUT = 15.0
Addresses = tuple[str | None, str | None, str | None, str | None]
"""Front and back address, front and back interface."""


class ServerResource(ServiceResource):
    name = "server"

    def id_of(self, row: HostRow) -> str:
        return row.fqdn

    def list(self, manager: Manager, fsid: str | None, query: Query) -> list[Any]:
        if fsid is None:
            return [server.row() for server in manager.servers.servers()]
        view = manager.cluster(fsid).view
        cache = view.cache("server addresses", partial(_versions, view))
        known: dict[str, Addresses] = cache.get(None, dict, max_age=math.inf).value
        servers = manager.servers.servers(fsid)
        known |= {it.fqdn: _addresses(it, view) for it in servers if it.fqdn not in known}
        return [_in_cluster(server.row(), known[server.fqdn]) for server in servers]

    def get(self, manager: Manager, fsid: str | None, identifier: str) -> Any:
        server = manager.servers.get(identifier)
        if fsid is None:
            return server.row()
        view = manager.cluster(fsid).view
        if not server.has_services_of(fsid):
            raise NotFound.of("server", identifier)
        return _in_cluster(server.row(), _addresses(server, view))

    def detail(
        self, manager: Manager, fsid: str | None, identifier: str, name: str, query: Query
    ) -> Doctor | Lines | Sequence[PluginResultRow] | Sequence[str] | dict[str, Any]:
        """`doctor`: why its agent does not report. `log`: its log files; `log/<path>`: the tail of
        one. `grains`: its Salt grains. `plugin`: the plugins' results."""
        if name == "doctor":
            return examine_server(manager, identifier)
        if name == "plugin":
            return manager.plugins.of_host(manager.servers.get(identifier).fqdn)
        if name == "grains":
            return grains_of(manager, identifier)
        if name == "log":
            return host_logs.list_logs(manager, identifier)
        if name.startswith("log/"):
            return host_logs.tail(manager, identifier, name.removeprefix("log/"), query)
        raise NotFound.of(self.name, f"{identifier}/{name}")

    def apply(
        self,
        manager: Manager,
        fsid: str | None,
        identifier: str,
        command: str,
        arguments: DebugJob | None,
        caller: Caller,
    ) -> Result:
        """`debug_job`: `{"cmd": "ceph.selftest_wait", "args": [3]}`, as a request of its own."""
        if arguments is None or fsid is not None:
            return super().apply(manager, fsid, identifier, command, arguments, caller)
        server, function = manager.servers.get(identifier), arguments.cmd
        if not function.startswith("ceph.selftest"):
            raise CommandNotValid("Only commands that start with ceph.selftest may be run")
        if server.minion_id is None:
            raise NoReply(f"No agent runs on {identifier}")
        known = manager.requests.known(caller)
        if known is None:
            plan = Plan(
                kind=SALT_KIND,
                headline=f"Running {function} on {identifier}",
                commands=[(function, {"arg": arguments.args})],
                repeatable=False,
                note={"minion": server.minion_id},
            )
            known = manager.requests.submit(None, plan, caller)
        return Result(202, RequestAccepted(known))

    def delete(self, manager: Manager, fsid: str | None, identifier: str, caller: Caller) -> Result:
        """Forget a server. One whose agent still reports comes back with its next heartbeat."""
        if fsid is not None:
            return super().delete(manager, fsid, identifier, caller)
        manager.servers.delete(identifier)
        return Result(204)


def grains_of(manager: Manager, fqdn: str) -> dict[str, Any]:
    """Raises NotFound, NoReply, AgentFailed."""
    minion_id = manager.servers.get(fqdn).minion_id
    if minion_id is None:
        raise NoReply(f"No agent runs on {fqdn}")
    grains = call_minion(manager.jobs, minion_id, "grains.items", [], None, GRAINS_TIMEOUT)
    if not isinstance(grains, dict):
        raise AgentFailed(f"{fqdn} answered {grains!r:.200}")
    return grains


def _versions(view: ClusterView) -> object:
    """The versions of everything that the addresses are read from."""
    return view.servers.generation, view.version(SyncType.OSD_MAP), view.version(SyncType.MON_MAP)


def _in_cluster(row: HostRow, addresses: Addresses) -> ServerRow:
    return ServerRow(
        **{name: getattr(row, name) for name in HostRow.__struct_fields__},
        frontend_addr=addresses[0],
        backend_addr=addresses[1],
        frontend_iface=addresses[2],
        backend_iface=addresses[3],
    )


def _addresses(server: ServerState, view: ClusterView) -> Addresses:
    osd_ids = _osd_ids(server, view.fsid)
    return *_networks(server, osd_ids, view), *_interfaces(osd_ids, view)


def _osd_ids(server: ServerState, fsid: str) -> list[int]:
    return sorted(int(key.id) for key in server.services if key[:2] == (fsid, "osd"))


def _held_osd_map(view: ClusterView) -> OsdMap | None:
    held = view.sync_objects.peek(SyncType.OSD_MAP)
    return held.data if held else None


def _networks(
    server: ServerState, osd_ids: list[int], view: ClusterView
) -> tuple[str | None, str | None]:
    """From its first OSD with an address; a mon-only host has no backend address."""
    osd_map = _held_osd_map(view)
    for osd_id in osd_ids:
        osd = osd_map.osd_by_id.get(osd_id) if osd_map else None
        if osd is not None and _host_of(osd.public_addr):
            return _host_of(osd.public_addr), _host_of(osd.cluster_addr)
    held = view.sync_objects.peek(SyncType.MON_MAP)
    for mon in held.data.mons if held else ():
        if (view.fsid, "mon", mon.name) in server.services:
            return _host_of(mon.public_addr or mon.addr), None
    return None, None


def _interfaces(osd_ids: list[int], view: ClusterView) -> tuple[str | None, str | None]:
    osd_map = _held_osd_map(view)
    for osd_id in osd_ids:
        metadata = osd_map.metadata_by_id.get(osd_id) if osd_map else None
        if metadata is not None and (metadata.front_iface or metadata.back_iface):
            return metadata.front_iface or None, metadata.back_iface or None
    return None, None


def _host_of(address: str) -> str | None:
    """`10.0.0.1:6801/4711` or `[fd00::1]:6801/4711` to the address alone; None for a blank one."""
    host = address.rpartition("/")[0].rpartition(":")[0].strip("[]")
    return host if host not in ("", "-", "0.0.0.0", "::", ":") else None


RESOURCE = ServerResource()
