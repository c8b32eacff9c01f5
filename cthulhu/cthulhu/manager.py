"""Manager: builds cthulhu's parts, joins them, and routes what Salt's event bus says."""

from __future__ import annotations

import logging
import re
from typing import Any

import gevent

from .agents import AgentKeeper
from .alerts.watch import AlertWatch
from .clock import now
from .cluster.monitor import ClusterMonitor
from .cluster.servers import ServerMonitor
from .cluster.sync_objects import SyncType
from .config import Config
from .declared.registry import Registry
from .errors import GatewayError, GatewayUnavailable, NotFound
from .events.eventer import Eventer
from .events.keys import KeyWatch
from .events.salt_bus import SaltBus
from .events.stream import Stream
from .flags.keeper import FlagKeeper
from .mgr.modules import Modules
from .notifications.notifier import Notifier
from .orchestrator.engine import Engine
from .orchestrator.hosts import HostBook
from .orchestrator.sources import Sources
from .persistence import clusters as cluster_table
from .persistence import health as health_table
from .persistence.store import Store
from .plugins.monitor import PluginMonitor
from .remote.gateway import Gateway
from .remote.jobs import Jobs
from .requests.collection import RequestCollection
from .resource import AnyResource
from .rpc import discovery

log = logging.getLogger(__name__)

TICK = 10.0
_FSID = re.compile(r"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}")
PRUNE_EVERY = 360
"""Ticks between two looks for old requests and events to forget: an hour."""


class Manager:
    """One per process. Attributes are what ServiceResources work with."""

    def __init__(self, config: Config) -> None:
        """Raises DiscoveryError when the resources on disk do not fit together."""
        self.config = config
        discovery.require_twins(config.resource_path)
        self.resources: dict[str, AnyResource] = {}
        for name, resource in discovery.load(discovery.SERVICE, config.resource_path).items():
            self.resources[name] = _checked(name, resource)
        self.store = Store()
        self.stream = Stream()
        self.eventer = Eventer(self.store, self.stream)
        self.notifier = Notifier(self.store)
        self.eventer.on_stored = self.notifier.wake
        self.servers = ServerMonitor(config, self.eventer, self.store, self.stream)
        self.alerts = AlertWatch(config, self.store, self.eventer, self.servers, self.clusters)
        self.key_watch = KeyWatch(self.eventer, self.stream)
        self.gateway = Gateway(config.gateway_socket, self._on_event, self._on_gap)
        if config.emit_events_to_salt_event_bus:
            self.eventer.salt_bus = SaltBus(self.gateway, config.event_tag_prefix)
        self.jobs = Jobs(self.gateway)
        self.agents = AgentKeeper(self.jobs, self.eventer)
        self.plugins = PluginMonitor(config.plugin_path, self.jobs, self._agents)
        self.hosts = HostBook(self.store, self.servers, self.jobs)
        self.sources = Sources(self.jobs)
        self.requests = RequestCollection(
            self.store, self.stream, self.eventer, self.gateway, self.jobs, self.cluster, self.hosts
        )
        self.flags = FlagKeeper(self.store, self.eventer, self.requests, self.cluster)
        self.orchestrator = Engine(
            self.store, self.hosts, self.requests, self.cluster, self.stream, self.flags
        )
        self.declared = Registry(self)
        self.modules = Modules(self)
        self._clusters: dict[str, ClusterMonitor] = {}

    def start(self) -> None:
        """Take over what the database remembers, then listen and carry on."""
        self.notifier.restore()
        self.alerts.restore()
        self.alerts.start()
        self.servers.restore()
        for stored in self.store.run(cluster_table.load):
            self._add_cluster(stored.fsid, stored.name).restore(stored)
        self.hosts.restore()
        self.orchestrator.restore()
        self.declared.restore()
        self.requests.resume()
        self.flags.restore()
        self.flags.start()
        self.gateway.start()
        self.plugins.start()
        self.orchestrator.start()
        self.eventer.on_start()
        gevent.spawn(self._tick_forever)

    def cluster(self, fsid: str) -> ClusterMonitor:
        """Raises NotFound for a cluster that we have not heard of."""
        try:
            return self._clusters[fsid]
        except KeyError:
            raise NotFound.of("cluster", fsid) from None

    def clusters(self) -> list[ClusterMonitor]:
        return [self._clusters[fsid] for fsid in sorted(self._clusters)]

    def forget_cluster(self, fsid: str) -> None:
        """Drop a cluster and its services. It comes back when an agent reports it again."""
        self.cluster(fsid)
        self.requests.forget_cluster(fsid)
        self.flags.forget_cluster(fsid)
        self.alerts.forget_cluster(fsid)
        self.declared.release(fsid)
        self.orchestrator.forget_cluster(fsid)
        self._clusters.pop(fsid).forget()
        self.servers.forget_cluster(fsid)
        self.store.run(cluster_table.forget, fsid)
        self.store.run(health_table.forget, fsid)

    def _agents(self) -> dict[str, str]:
        """FQDN to minion id of the hosts whose agents are in contact."""
        return {
            server.fqdn: server.minion_id
            for server in self.servers.servers()
            if server.minion_id is not None and server.agent_state in ("ok", "error")
        }

    def _add_cluster(self, fsid: str, name: str) -> ClusterMonitor:
        log.info("Managing the cluster %s (%s)", name, fsid)
        self._clusters[fsid] = ClusterMonitor(
            fsid,
            name,
            self.config,
            self.store,
            self.stream,
            self.eventer,
            self.servers,
            self.jobs,
            self._resources_of,
        )
        self.declared.name_clusters()
        self._clusters[fsid].on_change = lambda: self.orchestrator.wake([fsid])
        return self._clusters[fsid]

    def _resources_of(self, sync_type: SyncType) -> list[str]:
        return [name for name, resource in self.resources.items() if sync_type in resource.maps]

    def _on_event(self, tag: str, data: dict[str, Any]) -> None:
        """An event of Salt's bus, as the gateway forwards it."""
        parts = tag.split("/")
        if parts[:2] == ["salt", "job"] and len(parts) == 5 and parts[3] == "ret":
            self.jobs.on_return(parts[2], data)
        elif tag in ("salt/auth", "salt/key"):
            self.key_watch.on_event(data)
        elif parts[:2] == ["salt", "minion"] and len(parts) == 4:
            self.jobs.on_start(parts[2])
            self.agents.on_start(parts[2])
        elif parts[0] == "ceph" and isinstance(data.get("data"), dict):
            minion_id, payload = str(data.get("id", "")), data["data"]
            if tag == "ceph/server":
                self.servers.on_heartbeat(minion_id, payload)
                self.agents.on_report(minion_id, payload.get("agent_version"))
                self.hosts.on_server(minion_id, payload)
            elif tag == "ceph/host":
                self.hosts.take_report(minion_id, payload)
            elif parts[1] == "async" and len(parts) == 3:
                self.requests.on_output(parts[2], minion_id, payload)
            elif parts[1] == "cluster" and len(parts) == 3:
                self._on_cluster(parts[2], minion_id, payload)
            elif parts[1] == "log" and len(parts) == 3 and parts[2] in self._clusters:
                self._clusters[parts[2]].log.on_lines(minion_id, payload)

    def _on_cluster(self, fsid: str, minion_id: str, payload: dict[str, Any]) -> None:
        known = self._clusters.get(fsid)
        if known is None:
            if not _FSID.fullmatch(fsid):
                log.warning("%s reports a cluster with the fsid %.60r", minion_id, fsid)
                return
            known = self._add_cluster(fsid, str(payload.get("name") or "ceph")[:255])
            # Before any request of this cluster is journalled: a restart must know it.
            self.store.later(cluster_table.touch, fsid, known.view.conf_name, now())
        known.on_heartbeat(minion_id, payload)

    def _on_gap(self) -> None:
        """Events may have been missed. Returns are re-read from the job cache by who waits for
        them, and maps come with the next pulse: nothing is taken as current meanwhile."""
        log.info("Events may have been missed; versions come again with the next heartbeat")
        gevent.spawn(self.modules.tick)  # it listens beside salt-master, of which the gateway tells
        try:
            keys = self.gateway.keys()
        except (GatewayUnavailable, GatewayError) as error:
            log.info("The keys of minions cannot be listed: %s", error)
            return
        self.key_watch.on_list(keys)
        known = {server.minion_id for server in self.servers.servers()}
        accepted = [str(key["id"]) for key in keys if key["status"] == "accepted"]
        self.agents.on_accepted([minion_id for minion_id in accepted if minion_id not in known])

    def _tick_forever(self) -> None:
        ticks = 0
        while True:
            gevent.sleep(TICK)
            ticks += 1
            try:
                self.servers.tick()
                for cluster in self.clusters():
                    cluster.tick()
                gevent.spawn(self.modules.tick)
                if ticks % PRUNE_EVERY == 0:
                    self.requests.prune(self.config.request_retention_days)
                    self.eventer.prune(self.config.event_retention_days)
                    days = self.config.health_retention_days
                    self.store.later(health_table.forget_before, days)
            except Exception:  # the ticker must not die: staleness is noticed by nobody else
                log.exception("A tick failed")


def _checked(name: str, resource: object) -> AnyResource:
    if not isinstance(resource, AnyResource):
        raise discovery.DiscoveryError(f"RESOURCE of {name!r} is not a resource")
    if resource.name != name:
        raise discovery.DiscoveryError(
            f"The module {name!r} defines the resource {resource.name!r}: names must agree"
        )
    return resource
