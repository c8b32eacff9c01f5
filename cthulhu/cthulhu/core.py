"""Core: clusters, servers, events and requests, fed by Salt's event bus. It knows no feature."""

from __future__ import annotations

import logging
from collections.abc import Callable

import gevent

from .base.hooks import Hooks
from .cluster.clusters import Clusters
from .cluster.monitor import ClusterMonitor
from .cluster.servers import ServerMonitor
from .cluster.sync_objects import SyncType
from .config import Config
from .errors import GatewayError, GatewayUnavailable
from .events.eventer import Eventer, Severity
from .events.keys import KeyWatch
from .events.salt_bus import SaltBus
from .events.stream import Stream
from .persistence.retention import Retention
from .persistence.store import Store
from .remote.gateway import Gateway
from .remote.jobs import Jobs
from .requests.collection import RequestCollection
from .work.of_requests import RequestsAsWork
from .work.register import Register

log = logging.getLogger(__name__)

TICK = 10.0


class Core:
    """`resources_of` names the resources whose rows a new version of a map changes."""

    def __init__(
        self,
        config: Config,
        resources_of: Callable[[SyncType], list[str]],
        store: Store | None = None,
    ) -> None:
        self.config = config
        self.hooks = hooks = Hooks()
        self.store = store = store or Store()
        self.stream = stream = Stream()
        self.gateway = Gateway(config.gateway_socket, hooks.dispatch, self._on_gap)
        self.jobs = jobs = Jobs(self.gateway)
        bus = SaltBus(self.gateway, config.event_tag_prefix)
        self.eventer = eventer = Eventer(
            store,
            stream,
            bus if config.emit_events_to_salt_event_bus else None,
            hooks.on_events_stored,
        )
        self.servers = ServerMonitor(config, eventer, store, stream)
        self.key_watch = KeyWatch(eventer, stream)
        parts = config, store, stream, eventer, self.servers, jobs, resources_of
        self.cluster_table = clusters = Clusters(
            store,
            hooks,
            lambda fsid, name: ClusterMonitor(fsid, name, *parts, hooks.on_cluster_change),
        )
        self.cluster, self.clusters = clusters.get, clusters.all
        self.forget_cluster = clusters.forget
        self.requests = RequestCollection(store, stream, eventer, self.gateway, jobs, clusters.get)
        self.work = Register(store)
        self.work.on_change.append(self._announce_work)
        self.work.on_pause.append(self._announce_pause)
        RequestsAsWork(self.work, self.requests).register()
        self.retention = Retention(config, store, hooks)
        hooks.on_restore.append(self.work.load)
        hooks.on_forget_cluster.append(self.requests.forget_cluster)
        hooks.subscribe("salt/job/*/ret/*", lambda jid, _, data: jobs.on_return(jid, data))
        hooks.subscribe("salt/minion/*/*", lambda minion_id, *_: jobs.on_start(minion_id))
        hooks.subscribe("salt/auth", self.key_watch.on_event)
        hooks.subscribe("salt/key", self.key_watch.on_event)
        hooks.subscribe("ceph/server", self.servers.on_heartbeat)
        hooks.subscribe("ceph/cluster/*", clusters.on_heartbeat)
        hooks.subscribe("ceph/log/*", clusters.on_log)
        hooks.subscribe("ceph/async/*", self.requests.on_output)

    def start(self) -> None:
        """Load the stored state, resume unfinished requests, and connect to Salt."""
        self.servers.restore()
        self.cluster_table.restore()
        self.hooks.on_restore()
        self.requests.resume()
        self.gateway.start()
        self.hooks.on_start()
        self.eventer.on_start()
        gevent.spawn(self._tick_forever)
        gevent.spawn(self.retention.prune_forever)

    def _announce_work(self, fsid: str) -> None:
        if cluster := self.cluster_table.find(fsid):
            cluster.view.announce(["work", "work_pause", "flag"])

    def _announce_pause(self, fsid: str) -> None:
        if cluster := self.cluster_table.find(fsid):
            sentence = self.work.pauses.of(fsid) or "All work is resumed"
            self.eventer.emit(Severity.INFO, f"{cluster.name}: {sentence}", fsid=fsid)

    def _on_gap(self) -> None:
        """Waiting jobs poll the job cache, and the next heartbeat announces missed maps."""
        log.info("Events may have been missed; resynchronizing")
        self.hooks.on_reconnect()
        try:
            keys = self.gateway.keys()
        except (GatewayUnavailable, GatewayError) as error:
            log.info("Cannot list the minion keys: %s", error)
            return
        self.key_watch.on_list(keys)
        known = {server.minion_id for server in self.servers.servers()}
        accepted = [str(key["id"]) for key in keys if key["status"] == "accepted"]
        self.hooks.on_unseen_minions([each for each in accepted if each not in known])

    def _tick_forever(self) -> None:
        while True:
            gevent.sleep(TICK)
            try:
                self.servers.tick()
                for cluster in self.clusters():
                    cluster.tick()
                self.hooks.on_tick()
            except Exception:  # the ticker must not die: nothing else notices stale state
                log.exception("A tick failed")
