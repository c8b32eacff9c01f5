"""The watch's report on one cluster: the changed versions, and the changed maps themselves."""

from __future__ import annotations

import time
from collections import deque
from collections.abc import Callable
from functools import partial
from typing import Any, TypeVar

from . import cluster_status, daemons, heartbeat, maps, stats_period
from .gateway_beacons import GatewayBeacons, gateways_member
from .latency import LatencySampler
from .mon_client import MonClient
from .osd_reports import OsdReports
from .protocol.maps import SyncObject, Version
from .protocol.pg_states import is_only_progress
from .protocol.problems import AgentError, UnusableReply
from .settings import Settings
from .splices import DeltaEncoder

LARGEST_OBJECT = 256 * 1024
PG_SUMMARY_PAUSE = 0.3  # least seconds between two placement group dumps
PG_SUMMARY_SHARE = 20  # ... and this many times what one costs
ROUTINE_SHARE, ROUTINE_LONGEST = 80, 20.0
"""The same multiple, up to these seconds, for a dump that tells little: a recovery has only gone on,
or the leader's host makes one too."""
PG_SUMMARY_SAMPLES = 3
"""The cost is that of the quickest of this many dumps. One that has waited for a busy or restarting
manager would otherwise hold back the next for minutes."""
PG_SUMMARY_AGE = 30.0  # a dump this old is refreshed at the next keepalive
PG_CREATION = 5.0
"""Seconds after a new OSD map in which the mgr is polled for PGs that are being created: the
monitors' `status` shows them only after its next report."""
CONFIG_AGE = 60.0
CONFIG_SETTLES = 8.0
"""Seconds after a change in which each poll fetches the config; longer than a keepalive period."""
HEALTH_AGE = 20.0

T = TypeVar("T")


class Reporter:
    """Polls a cluster over one connection and builds `ceph/cluster/<fsid>` payloads.

    Every command, also on an admin socket, writes to the cluster's audit log, so polling an idle
    cluster is a single `status`. `get_monitor` is called after an election; it returns the local
    monitor, and raises if that is out of quorum. `more` returns further members of a payload.
    """

    def __init__(
        self,
        settings: Settings,
        name: str,
        client: MonClient,
        get_monitor: Callable[[], daemons.Reporting],
        more: Callable[[dict[str, Any]], dict[str, Any]] = lambda status: {},
    ) -> None:
        self._more = more
        self._unusable: dict[str, UnusableReply] = {}
        """By what could not be made: the type of an object, or `daemons`."""
        self._retry_at: dict[str, float] = {}
        self._sent_unusable: set[str] = set()
        self._sent_more: dict[str, Any] = {}
        self._get_monitor = get_monitor
        self._monitor: daemons.Reporting | None = None
        self._election: Any = None
        self._health_key: Any = None
        self._health_at = 0.0
        self._settings = settings
        self._name = name
        self._client = client
        self._versions: dict[str, Version] = {}
        self._sent_objects: dict[str, Version] = {}
        self._osd_maps = maps.OsdMapFollower(client)
        self._pg_key: Any = None
        self._pg_at = 0.0
        self._pg_raw: bytes | None = None
        self._dumped_key: Any = None
        self._pg_changed_at: float | None = None
        """Since when the last summary is known to be outdated."""
        self._osd_reports = OsdReports(client, lambda: time.monotonic())
        self._gateway_beacons = GatewayBeacons(client, lambda: time.monotonic())
        self._pg_earliest = self._routine_earliest = 0.0
        self._pg_costs = deque([0.0], maxlen=PG_SUMMARY_SAMPLES)
        self._manager_answers = True
        self._poll_pgs_until = 0.0
        self._config_at = 0.0
        self._config_changed_at: float | None = None
        self._too_many_osds: int | None = None
        self._big_osd_map = DeltaEncoder()
        self._latency = LatencySampler(client)
        self.due: float | None = None  # monotonic time of the next poll, if one is needed

    @property
    def forwards_log(self) -> bool:
        """As of the last poll."""
        return self._monitor is not None and self._monitor.forwards_log

    def poll(self, keepalive: bool, reasons: set[str]) -> dict[str, Any] | None:
        """The payload to send, or None if nothing changed and no keepalive is due.

        `reasons` come from the log lines since the last poll. Raises CommandError if the monitors
        refuse or time out, AgentError if the local one is out of quorum.
        """
        self.due = None
        status = cluster_status.cleaned(self._client.json("status"))
        monitor = self._current_monitor(status)
        epochs, without_epoch = cluster_status.epochs_in(status)
        versions = self._versions | epochs
        if not monitor.leads:  # it fetches no maps, so it would never learn that they are usable
            self._unusable = {key: it for key, it in self._unusable.items() if key not in maps.MAPS}
        osd_map_changed = versions.get("osd_map") != self._versions.get("osd_map")
        fresh = {
            item.type: item
            for item in (
                self._health(status, reasons, osd_map_changed),
                self._pg_summary(status, keepalive, osd_map_changed, monitor.leads),
                self._config(monitor, "config" in reasons),
            )
            if item is not None
        }
        versions.update({name: item.version for name, item in fresh.items()})
        if not self._manager_answers:
            versions.pop("pg_summary", None)  # or the server would take the last one as confirmed
            self._osd_reports.forget()
        elif keepalive and self._pg_raw:
            self._osd_reports.sample(self._pg_raw)
        if not (self._manager_answers and monitor.leads):
            self._gateway_beacons.forget()
        elif keepalive:
            self._gateway_beacons.sample(status)
        changed = versions != self._versions
        self._versions = versions
        changes = self._changes(monitor, status, versions) if monitor.leads else {}
        objects = self._objects(monitor, status, versions, fresh) if monitor.leads else {}
        more = self._attempt("daemons", partial(self._more, status)) or {}
        unusable = self._unusable | without_epoch
        changed |= more != self._sent_more or unusable.keys() != self._sent_unusable
        if not changed and not objects and not keepalive:
            return None
        self._sent_more, self._sent_unusable = more, set(unusable)
        payload = heartbeat.event(
            self._settings, self._name, monitor, self._versions, objects, "watch", unusable
        )
        if self._pg_at:
            payload["pg_summary_age"] = time.monotonic() - self._pg_at
        if self._pg_changed_at is not None:
            payload["pg_summary_delay"] = time.monotonic() - self._pg_changed_at
        if self._osd_reports.silent:
            payload["silent_osds"] = self._osd_reports.silent
        payload |= gateways_member(status)
        if self._osd_reports.period.seconds > stats_period.DEFAULT_SECONDS:
            payload["stats_period"] = self._osd_reports.period.seconds
        if self._gateway_beacons.silent:
            payload["silent_gateways"] = self._gateway_beacons.silent
        if monitor.leads:
            sections = [name for name in cluster_status.STATISTICS if name in status]
            payload["status"] = {name: status[name] for name in sections}
            if keepalive and self._manager_answers and (sample := self._latency.sample(status)):
                payload["latency"] = sample
        return payload | more | ({"changes": changes} if changes else {})

    def _attempt(self, name: str, fetch: Callable[[], T]) -> T | None:
        """Return what `fetch` returns. An unusable reply is noted for the report instead, so that
        it costs only this part."""
        try:
            fetched = fetch()
        except UnusableReply as error:
            self._unusable[name] = error
            return None
        self._unusable.pop(name, None)
        return fetched

    def _current_monitor(self, status: dict[str, Any]) -> daemons.Reporting:
        election = (status.get("election_epoch"), status.get("quorum"))
        if self._monitor is None or election != self._election:
            self._monitor, self._election = self._get_monitor(), election
        return self._monitor

    def _health(
        self, status: dict[str, Any], reasons: set[str], osd_map_changed: bool
    ) -> SyncObject | None:
        """Health in detail; details can change while the summary in `status` stays the same."""
        key, now = status.get("health"), time.monotonic()
        due = bool(reasons) or osd_map_changed or now - self._health_at > HEALTH_AGE
        if key == self._health_key and not due:
            return None
        self._health_key, self._health_at = key, now
        return self._attempt("health", partial(maps.health, self._client))

    def _objects(
        self,
        monitor: daemons.Reporting,
        status: dict[str, Any],
        versions: dict[str, Version],
        fresh: dict[str, SyncObject],
    ) -> dict[str, dict[str, Any]]:
        """Maps newer than those sent before, as far as they are small."""
        packed: dict[str, dict[str, Any]] = {}
        for name, version in versions.items():
            if self._sent_objects.get(name) == version:
                continue
            fetched = self._map(name, monitor) if name in maps.MAPS else fresh.get(name)
            if fetched is None:
                continue
            item = fetched.packed()
            self._sent_objects[name] = fetched.version
            versions[name] = fetched.version  # it may have moved on since the status
            if len(item["data"]) <= LARGEST_OBJECT:
                packed[name] = item
            elif name == "osd_map":
                self._too_many_osds = cluster_status.osd_count(status)
                self._big_osd_map.encode(fetched, LARGEST_OBJECT)
        return packed

    def _map(self, name: str, monitor: daemons.Reporting) -> SyncObject | None:
        """Fetch a map; None if a reply is unusable. Such a map is tried once per keepalive."""
        if time.monotonic() < self._retry_at.get(name, 0.0):
            return None
        of_any_map = partial(maps.get, self._client, name, monitor.socket)
        fetched = self._attempt(name, self._osd_maps.fetch if name == "osd_map" else of_any_map)
        if fetched is None:
            self._retry_at[name] = time.monotonic() + self._settings.pulse_period
        return fetched

    def _changes(
        self, monitor: daemons.Reporting, status: dict[str, Any], versions: dict[str, Version]
    ) -> dict[str, dict[str, Any]]:
        """What has changed in an OSD map that is too big to send whole."""
        known = self._sent_objects.get("osd_map") == versions.get("osd_map")
        if known or not self._is_too_big(status):
            return {}
        fetched = self._map("osd_map", monitor)
        if fetched is None:
            return {}
        self._sent_objects["osd_map"] = versions["osd_map"] = fetched.version
        change = self._big_osd_map.encode(fetched, LARGEST_OBJECT)
        return {"osd_map": change} if change else {}

    def _is_too_big(self, status: dict[str, Any]) -> bool:
        """Whether the OSD map would be too big to send whole: then it is not even packed."""
        limit = self._too_many_osds
        return limit is not None and cluster_status.osd_count(status) > limit / 2

    def _pg_summary(
        self, status: dict[str, Any], keepalive: bool, osd_map_changed: bool, leads: bool
    ) -> SyncObject | None:
        """The summary, when the placement groups changed and a dump is affordable now."""
        if not maps.manager_available(status):
            self._manager_answers, self._pg_key = False, None
            # The next manager counts as lost until it has been asked
            self._pg_earliest = self._routine_earliest = 0.0
            return None
        placement = status.get("pgmap") or {}
        states = [(row["state_name"], row["count"]) for row in placement.get("pgs_by_state") or []]
        key = (sorted(states), placement.get("num_pools"), placement.get("num_pgs"))
        now = time.monotonic()
        if osd_map_changed:
            self._poll_pgs_until = now + PG_CREATION
        if osd_map_changed and self._is_too_big(status):  # the map is sent first
            self._pg_earliest = max(self._pg_earliest, now + PG_SUMMARY_PAUSE)
        if self._pg_changed_at is None and (osd_map_changed or key != self._dumped_key):
            self._pg_changed_at = now
        stale = keepalive and now - self._pg_at > PG_SUMMARY_AGE
        if key == self._pg_key and not osd_map_changed and not stale:
            return None
        if now >= self._earliest_dump(key, leads):
            fetched = self._attempt("pg_summary", partial(maps.pg_summary_in_time, self._client))
            ended = time.monotonic()
            self._manager_answers = fetched is not None or "pg_summary" in self._unusable
            if fetched is not None:
                self._pg_key, self._pg_at = key, now
                self._pg_raw, self._dumped_key, self._pg_changed_at = fetched.raw, key, None
                self._pg_costs.append(ended - now)
                pause = max(PG_SUMMARY_PAUSE, PG_SUMMARY_SHARE * min(self._pg_costs))
                self._pg_earliest = now + pause
                routine_pause = min(ROUTINE_LONGEST, ROUTINE_SHARE * min(self._pg_costs))
                self._routine_earliest = now + routine_pause
                creating = b"unknown" in fetched.raw or b"creating" in fetched.raw
                # A new manager lacks the OSDs' reports. The monitors keep the last states meanwhile,
                # so their status will not change when the reports arrive.
                lacks_reports = b"unknown" in fetched.raw and "unknown" not in dict(states)
                if lacks_reports or (creating and self._pg_earliest < self._poll_pgs_until):
                    self._pg_key, self.due = None, self._pg_earliest
                    self._routine_earliest = 0.0
                return fetched
            # Retry just after the next keepalive, so that the wait does not make the cluster stale
            self._pg_earliest = ended + self._settings.pulse_period + 1
        self._pg_key = None  # still pending: fetched as soon as it is affordable
        self.due = self._earliest_dump(key, leads)
        return None

    def _earliest_dump(self, key: Any, leads: bool) -> float:
        """A key has the numbers of PGs by state, and then those of all pools and PGs."""
        last = self._dumped_key
        has_same_pgs = last is not None and last[1:] == key[1:]
        is_routine = not leads or (has_same_pgs and is_only_progress(dict(last[0]), dict(key[0])))
        return max(self._pg_earliest, self._routine_earliest if is_routine else 0.0)

    def _config(self, monitor: daemons.Reporting, changed: bool) -> SyncObject | None:
        """Fetch after a change, and repeatedly until it has reached every monitor: it may be logged
        before the monitor that we query has it."""
        now = time.monotonic()
        if changed:
            self._config_changed_at = now
        changed_at = self._config_changed_at
        settling = changed_at is not None and now - changed_at < CONFIG_SETTLES
        if not settling and self._config_at and now - self._config_at < CONFIG_AGE:
            return None
        if monitor.socket is None and not self._manager_answers:
            return None  # without an admin socket, only a manager knows the options
        try:
            fetched = self._attempt("config", partial(maps.config, self._client, monitor.socket))
        except AgentError:
            return None
        self._config_at = now
        return fetched
