"""ServerMonitor: the servers, their daemons and the state of their agents."""

from __future__ import annotations

import logging
import time
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from typing import Any, NamedTuple

import msgspec

from calamari_api.resources.server import HostRow

from ..base.clock import from_epoch, now
from ..base.yielding import Pause, no_yield, yielding
from ..config import Config
from ..errors import NotFound
from ..events.eventer import Eventer
from ..events.stream import Stream
from ..persistence import servers as table
from ..persistence.store import Store
from .heartbeat import BadHeartbeat, ServerHeartbeat, ServiceKey, parse, parse_mon_status
from .inventory import MAPPED, ServerInventory
from .maps import MdsMap, MonMap, MonStatus
from .osd_map import OsdMap
from .placement import Located, Placement, mds_placements, osd_placements, version_in
from .server_events import ServerEvents
from .server_state import ServerState, Service

log = logging.getLogger(__name__)

START_GRACE = 30.0
RETURNING, LONGEST_RETURN = 15.0, 120.0
"""After a takeover, many hosts need longer than START_GRACE to log in again. While one has come
back every RETURNING seconds, the others are not late, for up to LONGEST_RETURN after our start."""
REBOOT = 10.0
"""Seconds of jitter in the boot time, which a host computes from its uptime."""
REORDERED = 60.0
"""Seconds by which a reordered heartbeat can be older; more means that the clock was set back."""
SWAPPED = 5.0
"""Seconds by which a reordered heartbeat can arrive after the newer one."""
CONTACT_SAVE_INTERVAL = 60.0
STOPPED_EXPIRY = 600.0
MAINTENANCE = "noout"
"""The flag that marks a host as in maintenance."""
BATCH = 20
"""Servers that are stored and published between two pauses."""
_Shown = tuple[HostRow, list[str], list[MonStatus | None]]


class OsdPlaces(NamedTuple):
    """How an OSD map differs from the inventory."""

    ids: frozenset[str]
    moved: list[tuple[ServiceKey, Placement | None, bool]]
    """The OSDs whose host or up/down state differs."""


class ServerMonitor:
    """Servers by FQDN: managed if a minion sends heartbeats, unmanaged if only a map names them.

    No method yields before its change is complete, so other greenlets never see half of one.
    """

    def __init__(
        self,
        config: Config,
        eventer: Eventer,
        store: Store,
        stream: Stream,
        monotonic: Callable[[], float] = time.monotonic,
    ) -> None:
        self.generation = 0
        """Incremented whenever rows of resources may change, except for `last_contact`."""
        self._config = config
        self._events = ServerEvents(eventer)
        self._store = store
        self._stream = stream
        self._monotonic = monotonic
        self._started = self._contact_saved = self._returned = monotonic()
        self._inventory = ServerInventory()
        self._in_maintenance: dict[str, frozenset[str]] = {}
        """By cluster: the CRUSH names of the hosts in maintenance."""
        self._stopped: dict[ServiceKey, float] = {}
        """For daemons that no map lists: since when they are stopped, in monotonic seconds."""
        self._located: dict[str, tuple[Any, int]] = {}
        """By cluster: the last report of `on_metadata`, and the generation after it."""
        self._shown: dict[str, _Shown] = {}

    # Reading

    def servers(self, fsid: str | None = None) -> list[ServerState]:
        """All servers, or those with a service of that cluster, in the order of their FQDNs."""
        return [
            server
            for _, server in sorted(self._inventory.servers.items())
            if fsid is None or server.has_services_of(fsid)
        ]

    def get(self, fqdn: str) -> ServerState:
        """Raises NotFound."""
        try:
            return self._inventory.servers[fqdn]
        except KeyError:
            raise NotFound.of("server", fqdn) from None

    def agents_in_contact(self) -> dict[str, str]:
        """FQDN to minion id."""
        working = (it for it in self.servers() if it.agent_state in ("ok", "error"))
        return {it.fqdn: it.minion_id for it in working if it.minion_id is not None}

    def of_minion(self, minion_id: str) -> ServerState | None:
        """The server of this minion, whose id is usually the FQDN."""
        server = self._inventory.servers.get(minion_id)
        if server is not None and server.minion_id == minion_id:
            return server
        servers = self._inventory.servers.values()
        return next((each for each in servers if each.minion_id == minion_id), None)

    def minion_of(self, fqdn: str) -> str | None:
        server = self._inventory.servers.get(fqdn)
        return server.minion_id if server else None

    def fqdn_of_service(self, fsid: str, service_type: str, service_id: str) -> str | None:
        return self._inventory.home.get(ServiceKey(fsid, service_type, service_id))

    def fqdn_of_host(self, hostname: str, fsid: str | None = None) -> str | None:
        """The server with that name; of several, that of the cluster, or the first managed one."""
        return self._inventory.fqdns_by_hostname(fsid).get(hostname)

    def mon_statuses(self, fsid: str) -> dict[str, MonStatus | None]:
        """Mon name to its own mon_status; None if it is stopped, absent if its state is unknown."""
        statuses: dict[str, MonStatus | None] = {}
        for key, service in self._mons(fsid):
            if not service.running:
                statuses[key.id] = None
            elif service.mon_status is not None:
                statuses[key.id] = service.mon_status
        return statuses

    def raw_mon_status(self, fsid: str, name: str) -> dict[str, Any] | None:
        """The same of one mon as its agent sent it."""
        return next((s.status for key, s in self._mons(fsid) if key.id == name), None)

    def _mons(self, fsid: str) -> Iterator[tuple[ServiceKey, Service]]:
        for server in self._inventory.servers.values():
            if server.managed and not server.late:
                for key, service in server.services.items():
                    if key.type == "mon" and key.fsid == fsid:
                        yield key, service

    # Changing

    def restore(self) -> None:
        """Load the stored servers. Their heartbeat timeouts start now."""
        for stored in self._store.run(table.load):
            try:
                server = ServerState.of_stored(stored)
            except msgspec.ValidationError as error:
                log.warning("Invalid record of server %s: %s", stored.fqdn, error)
                continue
            server.seen_at = self._started
            server.restored = True
            self._inventory.add(server)
            self._shown[server.fqdn] = _shown(server)
        self._inventory.touched.clear()
        self.generation += 1

    def on_heartbeat(self, minion_id: str, payload: dict[str, Any]) -> None:
        """A `ceph/server` event (docs/dev/agent.md). A bad one is logged and ignored."""
        try:
            heartbeat = parse(minion_id, payload)
        except BadHeartbeat as error:
            log.warning("Invalid heartbeat from minion %s: %s", minion_id, error)
            return
        with self._changes() as inventory:
            server = self._server_of(minion_id, heartbeat)
            swapped = self._monotonic() - server.seen_at < SWAPPED
            if swapped and 0 < server.sent_at - heartbeat.sent_at < REORDERED:
                return
            is_new = server.last_contact is None or not server.managed
            self._record_contact(server, minion_id, heartbeat)
            if heartbeat.services is not None:
                inventory.claim(server, _running(heartbeat))
            if is_new:
                self._events.added(server, inventory.servers.values())
            self._update_facts(server, heartbeat, is_new)

    def compare(self, fsid: str, osd_map: OsdMap, pause: Pause = no_yield) -> OsdPlaces:
        """Compute incrementally what `on_osd_map` then applies without yielding."""
        placements = osd_placements(osd_map, self._config.crush_host_type)
        names = self._inventory.fqdns_by_hostname(fsid)
        moved = []
        for osd in yielding(osd_map.osds, pause):
            key, placement = ServiceKey(fsid, "osd", str(osd.id)), placements.get(osd.id)
            if not self._inventory.is_located(key, placement, bool(osd.up), names):
                moved.append((key, placement, bool(osd.up)))
        return OsdPlaces(frozenset(str(osd.id) for osd in osd_map.osds), moved)

    def on_osd_map(
        self, fsid: str, osd_map: OsdMap, places: OsdPlaces | None = None, pause: Pause = no_yield
    ) -> None:
        """Find the hosts without an agent, and drop OSDs that no longer exist.

        `places` is from `compare`; heartbeats since then count as newer than the map. Pauses only
        to publish, after the inventory is updated.
        """
        places = places or self.compare(fsid, osd_map)
        self._in_maintenance[fsid] = frozenset(
            name for name, flags in osd_map.crush_node_flags.items() if MAINTENANCE in flags
        )
        with self._changes(pause) as inventory:
            inventory.exist(fsid, "osd", places.ids)
            names = inventory.fqdns_by_hostname(fsid)
            for key, placement, up in places.moved:
                inventory.locate(key, placement, up, names)

    def on_mon_map(self, fsid: str, mon_map: MonMap) -> None:
        with self._changes() as inventory:
            inventory.exist(fsid, "mon", frozenset(mon.name for mon in mon_map.mons))

    def on_mds_map(self, fsid: str, mds_map: MdsMap) -> None:
        with self._changes() as inventory:
            daemons = mds_map.daemons
            inventory.exist(fsid, "mds", frozenset(daemons))
            placements = mds_placements(mds_map)
            names = inventory.fqdns_by_hostname(fsid)
            for name, mds in daemons.items():
                up = mds.state.startswith("up:") and not mds.laggy_since
                key = ServiceKey(fsid, "mds", name)
                inventory.locate(key, placements.get(name), up, names)

    def on_metadata(self, fsid: str, reported: Any) -> None:
        """The daemons that no map places, as a connection reports them. A host's own agent knows
        its daemons better."""
        if reported is None or self._located.get(fsid) == (reported, self.generation):
            return
        daemons = {
            ServiceKey(fsid, each.type, each.id): each
            for each in msgspec.convert(reported, list[Located])
        }
        with self._changes() as inventory:
            for key, fqdn in list(inventory.home.items()):
                is_listed = key.type in MAPPED or key.fsid != fsid or key in daemons
                if not is_listed and not inventory.servers[fqdn].managed:
                    inventory.drop(key)
            names = inventory.fqdns_by_hostname(fsid)
            for key, daemon in daemons.items():
                host = inventory.servers.get(names.get(daemon.hostname, ""))
                if host is None or not host.managed:
                    placement = Placement(daemon.hostname, True, version_in(daemon.ceph_version))
                    inventory.locate(key, placement, daemon.running, names)
        self._located[fsid] = reported, self.generation

    def forget_cluster(self, fsid: str) -> None:
        """Its services come back with the next heartbeats, should it still exist."""
        self._in_maintenance.pop(fsid, None)
        self._located.pop(fsid, None)
        with self._changes() as inventory:
            inventory.forget_cluster(fsid)

    def delete(self, fqdn: str) -> None:
        """Raises NotFound. The server comes back if its agent sends another heartbeat."""
        self.get(fqdn)
        with self._changes() as inventory:
            inventory.remove(fqdn)

    def tick(self) -> None:
        """Every ten seconds: detect late servers, and store the times of last contact."""
        time_now = self._monotonic()
        if time_now - self._started > START_GRACE:
            are_returning = (
                time_now - self._returned < RETURNING and time_now - self._started < LONGEST_RETURN
            )
            with self._changes() as inventory:
                for server in self.servers():
                    if server.restored and are_returning:
                        continue
                    timeout = server.period * self._config.server_timeout_factor
                    if server.managed and not server.late and time_now - server.seen_at > timeout:
                        server.late = True
                        inventory.touched.add(server.fqdn)
                        self._events.late(server)
                self._forget_stopped(inventory, time_now)
        if time_now - self._contact_saved >= CONTACT_SAVE_INTERVAL:
            self._contact_saved = time_now
            contacts = {s.fqdn: s.last_contact for s in self.servers() if s.last_contact}
            self._store.later(table.touch, contacts)

    def _forget_stopped(self, inventory: ServerInventory, time_now: float) -> None:
        """No held map shows that a mgr was removed, so assume it once it has been stopped for
        long."""
        stopped = [
            key
            for server in inventory.servers.values()
            if server.managed and not server.late and not server.restored
            for key, service in server.services.items()
            if key.type not in MAPPED and not service.running
        ]
        self._stopped = {key: self._stopped.get(key, time_now) for key in stopped}
        for key, since in self._stopped.items():
            if time_now - since > STOPPED_EXPIRY:
                inventory.drop(key)

    # A heartbeat

    def _server_of(self, minion_id: str, heartbeat: ServerHeartbeat) -> ServerState:
        """The server of this minion, created if necessary."""
        inventory = self._inventory
        fqdn = self._fqdn_for(minion_id, heartbeat)
        server = inventory.servers.get(fqdn)
        if server is not None and server.minion_id == minion_id and not server.restored:
            return server
        for former in [s.fqdn for s in inventory.servers.values() if s.minion_id == minion_id]:
            if former != fqdn:
                log.info("Minion %s now reports the FQDN %s instead of %s", minion_id, fqdn, former)
                inventory.remove(former)
        server = inventory.servers.get(fqdn)
        if server is not None and not server.managed and _is_another(server, heartbeat):
            inventory.set_apart(server)
            server = None
        if server is None:
            server = inventory.add(ServerState(fqdn, heartbeat.hostname, managed=False))
            # Merge the server that an OSD map named by the short host name.
            fsids = {key.fsid for key in heartbeat.running()}
            for name in (heartbeat.hostname, *(f"{heartbeat.hostname}.{it}" for it in fsids)):
                nameless = inventory.servers.get(name)
                if nameless is not None and nameless is not server and not nameless.managed:
                    for key in list(nameless.services):
                        if not fsids or key.fsid in fsids:
                            inventory.place(key, server)
        return server

    def _fqdn_for(self, minion_id: str, heartbeat: ServerHeartbeat) -> str:
        """If two hosts report the same FQDN ("localhost"), one is named by its minion id. A minion
        whose id is that FQDN has priority."""
        fqdn = heartbeat.fqdn
        holder = self._inventory.servers.get(fqdn)
        if holder is None or not holder.managed or holder.minion_id == minion_id:
            return fqdn
        if holder.late and not _is_another(holder, heartbeat):  # reinstalled, with a new minion id
            return fqdn
        if fqdn == minion_id:
            self._inventory.remove(fqdn)
            return fqdn
        if minion_id not in self._inventory.servers:
            self._events.name_taken(fqdn, holder.minion_id, minion_id)
        return minion_id

    def _record_contact(
        self, server: ServerState, minion_id: str, heartbeat: ServerHeartbeat
    ) -> None:
        server.last_contact = now()
        server.seen_at = self._monotonic()
        server.sent_at = heartbeat.sent_at
        if heartbeat.sent_at:
            server.clock.observe(heartbeat.sent_at, server.last_contact.timestamp(), server.seen_at)
        server.minion_id = minion_id
        server.hostname = heartbeat.hostname
        server.managed = True
        if server.restored:
            server.restored, self._returned = False, server.seen_at
        self._inventory.touched.add(server.fqdn)
        if server.late:
            server.late = False
            self._events.regained(server)

    def _update_facts(self, server: ServerState, heartbeat: ServerHeartbeat, is_new: bool) -> None:
        server.agent_version = heartbeat.agent_version
        server.period = heartbeat.period
        server.manage = heartbeat.manage
        server.addresses = heartbeat.addresses
        if heartbeat.boot_time is not None:
            booted = from_epoch(heartbeat.boot_time)
            known = server.boot_time
            if known is None or abs((booted - known).total_seconds()) >= REBOOT:
                server.boot_time = booted
                if known is not None and booted > known:
                    self._events.rebooted(server, self._is_expected_to_reboot(server))
        # No version: uninstalled, being upgraded under running daemons, or not detectable.
        removed = heartbeat.services is not None and not server.claims
        if heartbeat.ceph_version != server.ceph_version and (heartbeat.ceph_version or removed):
            server.ceph_version = heartbeat.ceph_version
            if not is_new:
                self._events.package_changed(server)
        if heartbeat.problems != server.problems:
            former, server.problems = server.problems, heartbeat.problems
            self._events.problems_changed(server, former)

    def _is_expected_to_reboot(self, server: ServerState) -> bool:
        names = {server.hostname, server.fqdn}
        return any(not names.isdisjoint(hosts) for hosts in self._in_maintenance.values())

    # Publishing

    @contextmanager
    def _changes(self, pause: Pause = no_yield) -> Iterator[ServerInventory]:
        """Afterwards, store and publish every server that changed."""
        try:
            yield self._inventory
        finally:
            touched = sorted(self._inventory.touched)
            self._inventory.touched.clear()
            for start in range(0, len(touched), BATCH):
                pause()
                self._publish(touched[start : start + BATCH])

    def _publish(self, fqdns: Iterable[str]) -> None:
        changed: list[ServerState] = []
        removed: list[str] = []
        for fqdn in fqdns:
            server = self._inventory.servers.get(fqdn)
            known = self._shown.get(fqdn)
            if server is None:
                if known is not None:
                    del self._shown[fqdn]
                    removed.append(fqdn)
                    self.generation += 1
                    self._stream.publish("server", None, {"fqdn": fqdn, "removed": True})
                continue
            shown = self._shown[fqdn] = _shown(server)
            if shown == known:
                continue
            self.generation += 1
            if known is None or shown[:2] != known[:2]:
                changed.append(server)
                self._stream.publish("server", None, msgspec.to_builtins(server.row()))
        if changed or removed:
            self._store.later(table.save, [server.stored() for server in changed], removed)


def _is_another(server: ServerState, heartbeat: ServerHeartbeat) -> bool:
    """Tell whether a heartbeat comes from a host that shares no cluster with this server."""
    fsids = {key.fsid for key in heartbeat.running()}
    return bool(fsids) and all(map(server.is_elsewhere, fsids))


def _running(heartbeat: ServerHeartbeat) -> dict[ServiceKey, Service]:
    return {
        key: Service(
            running=True,
            version=report.version,
            status=report.status if key.type == "mon" else None,
            mon_status=parse_mon_status(key, report.status),
            deployed_by=report.deployed_by,
        )
        for key, report in heartbeat.running().items()
    }


def _shown(server: ServerState) -> _Shown:
    """What rows and records depend on, without the fields that each heartbeat changes."""
    row = msgspec.structs.replace(server.row(), last_contact=None, clock_ahead=None)
    return row, server.addresses, [service.mon_status for service in server.services.values()]
