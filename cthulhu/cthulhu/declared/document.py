"""Parses a cluster spec, and validates what needs no knowledge of the hosts."""

from __future__ import annotations

import re
from collections import Counter
from functools import partial
from ipaddress import ip_network
from typing import Annotated, Any, Literal

import msgspec

from ..orchestrator.actions.services import check_types, checked, refuse_previews
from ..orchestrator.daemon_types import TYPES
from ..orchestrator.specs import HostSpec, PlacementSpec, ServiceSpec
from ..orchestrator.specs.errors import SpecInvalid, inside
from ..orchestrator.specs.hosts import check_location
from ..orchestrator.specs.options import option_value
from ..orchestrator.specs.record import Record, named
from ..orchestrator.specs.service import fields_of, type_in
from ..orchestrator.steps.settings import as_text
from .empty_values import refuse_empty_values
from .fields import read_each, require
from .storage.spec import entries_of

MAX_MONS = 9
Name = Annotated[str, msgspec.Meta(pattern=r"\A[A-Za-z0-9][A-Za-z0-9_.-]{0,63}\Z")]


class Networks(Record, kw_only=True):
    public: list[str] = []
    cluster: list[str] = []

    @classmethod
    def _tidied(cls, fields: dict[str, Any]) -> dict[str, Any]:
        return {
            key: value.replace(",", " ").split() if isinstance(value, str) else value
            for key, value in fields.items()
        }


class Placed(Record, kw_only=True):
    count: int | None = None
    placement: Any = None
    unmanaged: bool = False

    def service(self, kind: str, usual: int) -> dict[str, Any]:
        where = PlacementSpec.from_json(self.placement or {})
        count = where.count or len(where.hosts or ()) or usual if self.count is None else self.count
        return {
            "service_type": kind,
            "placement": {**where.to_json(), "count": count},
            "unmanaged": self.unmanaged,
        }


class Monitors(Placed, kw_only=True):
    spread: Name | None = None
    arbiter: Name | None = None
    replace_after: Annotated[int, msgspec.Meta(ge=0)] = 600


class Managers(Placed, kw_only=True):
    module: bool = False


class Mirror(Record, kw_only=True):
    pool: Name
    peer: Name
    mode: Literal["image", "pool"] = "image"


class Cleanup(Record, kw_only=True):
    wipe_disks: bool = True


class Cluster(Record, kw_only=True):
    name: str = ""
    fsid: str | None = None
    external: bool = False
    ceph_version: str | None = None
    drift: Literal["repair", "report"] = "repair"
    hosts: list[Any] = []
    networks: Any = {}
    mon: Any = {}
    mgr: Any = {}
    osds: list[Any] = []
    services: list[Any] = []
    config: dict[str, dict[str, str | int | float | bool]] = {}
    mirroring: list[Any] = []
    cleanup: Any = {}
    storage: Any = {}


class Document:
    """Raises SpecInvalid, whose field is a path such as `osds[0].data_devices`. `stored`: as for
    `checked`."""

    def __init__(self, data: Any, *, stored: bool = False) -> None:
        read = partial(checked, stored=stored)
        self.cluster = top = Cluster.from_json(data)
        if not stored:
            refuse_empty_values(data)
        with inside("networks"):
            self.networks = Networks.from_json(top.networks)
            for network in (*self.networks.public, *self.networks.cluster):
                _check_network(network)
        with inside("mon"):
            self.mon = Monitors.from_json(top.mon)
            mons = read({**self.mon.service("mon", 3), "networks": self.networks.public})
        with inside("mgr"):
            self.mgr = Managers.from_json(top.mgr)
            managers = read(self.mgr.service("mgr", min(2, len(top.hosts)) or 1))
        with inside("cleanup"):
            self.cleanup = Cleanup.from_json(top.cleanup)
        with inside("storage"):
            self.storage = entries_of(top.storage)
        self.hosts: list[HostSpec] = read_each("hosts", top.hosts, _host)
        self.hostnames = {host.hostname for host in self.hosts}
        self.mirroring: list[Mirror] = read_each("mirroring", top.mirroring, Mirror.from_json)
        if len({type_in(each) for each in top.services} - {*TYPES, ""}) > 1:
            with inside("services"):
                check_types(top.services)
        listed = [
            *read_each("osds", top.osds, partial(_osds, stored=stored)),
            *read_each("services", top.services, partial(_service, stored=stored)),
        ]
        self.services: list[ServiceSpec] = [mons, managers]
        self.services += [spec for spec in listed if not spec.is_placeholder]
        if self.mirroring and all(spec.service_type != "rbd-mirror" for spec in self.services):
            self.services.append(checked({"service_type": "rbd-mirror", "placement": {"count": 1}}))
        if top.fsid is not None:
            top.fsid = top.fsid.lower()
            require(
                re.fullmatch(r"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}", top.fsid),
                "fsid",
                "This is not an fsid",
                "See `ceph fsid`",
            )
        if top.external:
            require(top.fsid, "fsid", "An external cluster needs its fsid", "See `ceph fsid`")
            allowed = {"name", "fsid", "external", *(("storage", "drift") if top.storage else ())}
            for field in sorted(named(data).keys() - allowed):
                require(False, field, "An external cluster is only monitored", "Leave this out")
        else:
            self._check(mons.placement.count or 0)

    @property
    def config(self) -> dict[str, dict[str, str]]:
        found = {
            who: {_option(name): as_text(option_value(name, it)) for name, it in options.items()}
            for who, options in self.cluster.config.items()
        }
        for name, networks in msgspec.structs.asdict(self.networks).items():
            if networks:
                found.setdefault("global", {})[f"{name}_network"] = ",".join(networks)
        return found

    def _check(self, mons: int) -> None:
        require(self.hosts, "hosts", "A cluster needs hosts", "List them by name")
        for field, names in (
            ("hosts", [host.hostname for host in self.hosts]),
            ("services", [spec.service_name() for spec in self.services]),
        ):
            name, times = Counter(names).most_common(1)[0]
            require(
                times == 1, field, f"{name} is listed twice", "Keep one, or name them differently"
            )
        for who in self.cluster.config:
            require(
                re.fullmatch(r"(global|mon|mgr|osd|mds|client)([./]\S+)?", who),
                f"config.{who}",
                "Ceph has no such section",
                "Write global, osd, osd.3 or osd/class:ssd",
            )
        if self.mon.unmanaged or self.mgr.unmanaged:
            require(
                self.cluster.fsid,
                "mon.unmanaged" if self.mon.unmanaged else "mgr.unmanaged",
                "This is only for adopted clusters",
                "Leave it out",
            )
        if not self.mon.unmanaged:
            require(
                mons % 2,
                "mon.count",
                f"{mons} monitors survive no more failures than {mons - 1}",
                "Use an odd number",
            )
            require(
                mons <= MAX_MONS,
                "mon.count",
                f"More than {MAX_MONS} monitors only slow a cluster down",
                "Use 3 or 5",
            )
        if self.mon.arbiter:
            require(
                self.mon.spread,
                "mon.spread",
                "An arbiter needs the monitors to be spread over three failure domains",
                "Name their bucket type, such as zone",
            )
            require(mons in (3, 5), "mon.count", "A stretched cluster has 3 or 5 monitors", "Use 5")


def _option(name: str) -> str:
    return name if "/" in name else re.sub("[ -]", "_", name)


def _host(given: Any) -> HostSpec:
    host = HostSpec.from_json({"hostname": given} if isinstance(given, str) else given)
    host.validate()
    require(not host.status, "status", "Maintenance is not part of a cluster spec", "Leave it out")
    check_location(host.location)
    return host


def _osds(given: Any, stored: bool) -> ServiceSpec:
    """By default named `all`, and on all hosts."""
    fields = fields_of({"service_type": "osd", **named(given)})
    if not fields.get("unmanaged") or fields.get("data_devices"):
        fields.setdefault("service_id", "all")
        if fields.get("host_pattern") is None:
            fields.setdefault("placement", {"host_pattern": "*"})
    return _service(fields, stored)


def _service(given: Any, stored: bool) -> ServiceSpec:
    fields = fields_of(given)
    if stored and fields.get("placement"):
        fields.pop("host_pattern", None)  # earlier releases passed it over
    spec = checked(fields, stored=stored)
    require(
        spec.service_type not in ("mon", "mgr"),
        "service_type",
        "This type has a field of its own",
        f"Use `{spec.service_type}`",
    )
    refuse_previews([spec])
    return spec


def _check_network(network: str) -> None:
    try:
        ip_network(network)
    except ValueError as error:
        raise SpecInvalid(str(error), "Write it like 10.0.0.0/24") from None
