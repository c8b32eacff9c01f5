"""What cephadm or Rook knows of its hosts, services and daemons."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterable
from datetime import datetime
from fnmatch import fnmatchcase
from functools import cached_property, partial
from typing import Any

import msgspec

from calamari_agent.protocol.orchestrator import STATE

from ..availability import live_state
from ..cluster.command_output import typed
from ..cluster.view import ClusterView
from ..errors import ClusterUnavailable, Conflict, NotFound, listed
from ..orchestrator.admission import LISTED
from ..orchestrator.snapshot import NO_SCHEDULE
from ..orchestrator.specs import HostSpec, PlacementSpec, SpecInvalid
from ..orchestrator.versions import numbers

PAUSED = "cephadm is paused, and would do this whenever it is resumed: resume it first"
NEW_LABEL = "_calamari_new"
"""Beside `_no_schedule`, on a host that waits for its disks to be confirmed."""
_CASE_IGNORED_SINCE = 21
_STATES = {1: "running", 2: "starting", 0: "stopped", -1: "error"}
named = partial(listed, most=LISTED)


class Host(msgspec.Struct):
    name: str = msgspec.field(name="hostname")
    addr: str = ""
    labels: list[str] = []
    location: dict[str, str] | None = None
    status: str = ""

    @property
    def offline(self) -> bool:
        return self.status.lower() == "offline"

    @property
    def maintenance(self) -> bool:
        return self.status.lower() == "maintenance"

    @property
    def draining(self) -> bool:
        return NO_SCHEDULE in self.labels

    @property
    def is_new(self) -> bool:
        return self.draining and NEW_LABEL in self.labels

    @property
    def why_unavailable(self) -> str:
        """Why cephadm does nothing there; empty if it does."""
        if self.offline:
            return f"cephadm cannot reach {self.name}"
        return f"{self.name} is in maintenance" if self.maintenance else ""


class Daemon(msgspec.Struct, gc=False):
    type: str = msgspec.field(name="daemon_type")
    id: str = msgspec.field(name="daemon_id")
    host: str = msgspec.field(name="hostname", default="")
    service: str | None = msgspec.field(name="service_name", default=None)
    status: int | None = None
    started: datetime | None = None
    last_refresh: datetime | None = None
    version: str | None = None
    memory_usage: int | None = None
    ports: list[int] = []
    container_image_name: str = ""
    container_image_digests: list[str] = []
    error: str = ""
    """Its last event, if that is an error."""

    @property
    def name(self) -> str:
        return f"{self.type}.{self.id}"

    @property
    def order(self) -> tuple[str, int, str]:
        return order_of(self.name)


class Service(msgspec.Struct):
    spec: dict[str, Any]
    """As `ceph orch ls --export` prints it, without secrets."""
    running: int = 0
    size: int = 0
    created: datetime | None = None
    last_refresh: datetime | None = None
    error: str = ""

    @property
    def type(self) -> str:
        return str(self.spec.get("service_type"))

    @property
    def name(self) -> str:
        return str(self.spec.get("service_name") or self.type)

    @property
    def unmanaged(self) -> bool:
        return bool(self.spec.get("unmanaged"))

    @property
    def is_stored(self) -> bool:
        """OSDs without a spec are listed as an unmanaged service too."""
        return self.created is not None

    @property
    def is_managed(self) -> bool:
        return self.is_stored and not self.unmanaged

    @property
    def options(self) -> dict[str, Any]:
        """cephadm takes them both inside and outside of `spec`."""
        return {**self.spec, **(self.spec.get("spec") or {})}

    def sets(self, *options: str) -> bool:
        return any(self.options.get(name) for name in options)

    def fitting(self, hosts: Iterable[Host], ignore_case: bool = False) -> list[str] | None:
        """Return the hosts that its placement allows, or None if the placement cannot be read, as a
        later Ceph may have more fields."""
        try:
            placement = PlacementSpec.from_json(self.spec.get("placement") or {})
            specs = [HostSpec(hostname=host.name, labels=host.labels) for host in hosts]
        except SpecInvalid:
            return None
        if ignore_case:
            return [host.hostname for host in specs if _fits_in_any_case(placement, host)]
        return placement.filter_matching_hostspecs(specs)

    @property
    def listed_hosts(self) -> list[str]:
        """The hosts that its placement lists; empty if the placement cannot be read."""
        try:
            placement = PlacementSpec.from_json(self.spec.get("placement") or {})
        except SpecInvalid:
            return []
        return [host.hostname for host in placement.hosts]

    def names_host(self, host: str) -> bool:
        """Whether its placement lists the host, perhaps as `host:network=name`."""
        entries = (self.spec.get("placement") or {}).get("hosts") or ()
        names = [each["hostname"] if isinstance(each, dict) else each for each in entries]
        return self.is_stored and any(re.split("[:=]", name)[0] == host for name in names)


class Removal(msgspec.Struct):
    """An OSD in cephadm's queue."""

    osd_id: int
    hostname: str | None = None
    replace: bool | None = None
    zap: bool | None = None
    force: bool | None = None
    draining: bool | None = None
    process_started_at: datetime | None = None


class Upgrade(msgspec.Struct):
    target_image: str | None = None
    progress: str | None = None
    """Such as `3/10 daemons upgraded`."""
    message: str | None = None
    is_paused: bool = False


class State(msgspec.Struct, dict=True):
    """cephadm looks at a host every ten minutes, after it has changed something, and when asked."""

    paused: bool = False
    hosts: list[Host] = []
    services: list[Service] = []
    daemons: list[Daemon] = []
    removals: list[Removal] = []
    upgrade: Upgrade | None = None
    unread: dict[str, str] = {}
    """The names of the members above that could not be read, each with the reason."""

    @cached_property
    def host_by_name(self) -> dict[str, Host]:
        return {host.name: host for host in self.hosts}

    @cached_property
    def service_by_name(self) -> dict[str, Service]:
        return {service.name: service for service in self.services}

    @cached_property
    def daemon_by_name(self) -> dict[str, Daemon]:
        """In the order of lists."""
        return {daemon.name: daemon for daemon in self._ordered}

    @property
    def leaving_osds(self) -> set[int]:
        """Return the OSDs that are being removed without a replacement."""
        return {removal.osd_id for removal in self.removals if not removal.replace}

    def host(self, name: str) -> Host:
        """Raises NotFound."""
        if name not in self.host_by_name:
            raise NotFound.of("host", name)
        return self.host_by_name[name]

    def host_in_any_case(self, name: str) -> Host | None:
        return next((host for host in self.hosts if host.name.lower() == name.lower()), None)

    @cached_property
    def ignores_case(self) -> bool:
        """Whether cephadm may turn the names in hosts and placements into lower case."""
        return self.may_be_at_least(_CASE_IGNORED_SINCE)

    def daemon(self, name: str) -> Daemon:
        """Raises NotFound."""
        if name not in self.daemon_by_name:
            raise NotFound.of("daemon", name)
        return self.daemon_by_name[name]

    def on(self, host: str) -> list[Daemon]:
        return self._grouped.get(("host", host), [])

    def of(self, service: str | None) -> list[Daemon]:
        return self._grouped.get(("service", service), [])

    def state_of(self, daemon: Daemon) -> str:
        """cephadm reports an error for each daemon of a host that it cannot reach."""
        host = self.host_by_name.get(daemon.host)
        if daemon.status is None or (host and host.offline):
            return "unknown"
        return _STATES.get(daemon.status, "unknown")

    def is_unmanaged(self, daemon: Daemon) -> bool:
        """Return whether cephadm ignores actions on the daemon because of its service's spec."""
        service = self.service_by_name.get(daemon.service or "")
        return service is not None and service.unmanaged and service.is_stored

    def listed_at(self, host: str) -> datetime | None:
        """By the clock of the manager."""
        return max(filter(None, (it.last_refresh for it in self.on(host))), default=None)

    def may_be_at_least(self, release: int) -> bool:
        """Of cephadm, which runs in the active manager. Managers are upgraded before all other
        daemons, and any of them may take over."""
        versions = [numbers(each.version or "") for each in self.daemons if each.type == "mgr"]
        return not (versions and all(versions)) or max(versions) >= (release,)

    def require_work_on(self, host: str) -> None:
        """Raises Conflict if cephadm would keep a step, and run it when it has not been checked."""
        if why := PAUSED if self.paused else self.host(host).why_unavailable:
            raise Conflict(why)

    def require(self, *parts: str) -> None:
        """Raises ClusterUnavailable."""
        for part in parts:
            if part in self.unread:
                raise ClusterUnavailable(self.unread[part])

    @cached_property
    def _ordered(self) -> list[Daemon]:
        """An OSD whose disk has moved can be listed on two hosts. The running one comes last."""
        return sorted(self.daemons, key=lambda daemon: (daemon.order, daemon.status == 1))

    @cached_property
    def _grouped(self) -> dict[tuple[str, str | None], list[Daemon]]:
        found: dict[tuple[str, str | None], list[Daemon]] = {}
        for daemon in self._ordered:
            for key in (("host", daemon.host), ("service", daemon.service)):
                found.setdefault(key, []).append(daemon)
        return found


def _fits_in_any_case(placement: PlacementSpec, host: HostSpec) -> bool:
    name = host.hostname.lower()
    if placement.hosts:
        return any(entry.hostname.lower() == name for entry in placement.hosts)
    if placement.label and placement.label not in host.labels:
        return False
    if not placement.host_pattern or placement.fits_pattern(host.hostname):
        return True
    if placement.pattern_type == "regex":
        return bool(re.match(placement.host_pattern, name, re.IGNORECASE))
    return fnmatchcase(name, placement.host_pattern.lower())


def order_of(name: str) -> tuple[str, int, str]:
    kind, _, rest = name.partition(".")
    return kind, int(rest) if rest.isdigit() else -1, rest


def short(host: str) -> str:
    """As CRUSH names it."""
    return host.partition(".")[0]


def read(view: ClusterView, refresh: Iterable[str] = ()) -> State:
    """`refresh`: hosts that cephadm is to look at again. Raises as `ClusterView.ask`."""
    # Without `resume`: the late reply to an earlier call would be taken for the present state
    (answer,) = view.asker.ask([(STATE, {"refresh": sorted(refresh)})], resume=False)
    found = typed(answer, State)
    _tell_apart(found.daemons)
    return found


def _tell_apart(daemons: Iterable[Daemon]) -> None:
    """Rook gives one id to all gateways of a store, and likewise to its exporters and crash
    collectors. The first keeps it, and the others get their host and, if need be, a number."""
    seen: Counter[str] = Counter()
    for daemon in sorted(daemons, key=lambda daemon: daemon.host):
        if daemon.type in live_state.TYPES:  # Ceph's maps know them by their ids
            continue
        if seen[daemon.name]:
            daemon.id += f".{daemon.host or 'pending'}"
        name = daemon.name
        seen[name] += 1
        if seen[name] > 1:
            daemon.id += f".{seen[name]}"
