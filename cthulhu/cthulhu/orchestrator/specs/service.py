"""ServiceSpec: the desired state of one service."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Mapping
from typing import Any, ClassVar, Self, get_args, get_origin, get_type_hints

import msgspec

from .errors import SpecInvalid, inside
from .options import option_value
from .placement import PlacementSpec
from .record import Record, named, plain

_TOP = ("service_type", "service_id", "placement", "unmanaged", "networks")
"""What Ceph writes beside `spec`, not into it."""
_OF_CONTAINERS = "is for daemons in containers, and here they run on the host itself"
UNSUPPORTED = "is an option of cephadm that Calamari does not support"
CONTAINER_TYPES = ("container", "cephadm-exporter")


class ServiceSpec(Record, kw_only=True):
    """A service: daemons of one type that do the same.

    `ServiceSpec(service_type="rgw", ...)` is an RGWSpec: types with options have a class.
    """

    ORDERS: ClassVar[tuple[str, ...]] = (
        "service_type service_id placement count config unmanaged preview_only networks",
        "service_type service_id placement count unmanaged",
    )
    TYPES: ClassVar[tuple[str, ...]] = ("mon", "mgr", "crash", "rbd-mirror", "cephfs-mirror")
    HAS_ID: ClassVar[bool | None] = False
    """Whether there can be several such services, told apart by their `service_id`. None: perhaps"""
    MANAGED_OPTIONS: ClassVar[tuple[str, ...]] = ("mds_join_fs",)
    """Ceph's options that Calamari sets itself"""
    IMPOSSIBLE: ClassVar[dict[str, str]] = {
        **dict.fromkeys(("image", "extra_container_args", "custom_configs"), _OF_CONTAINERS),
        "extra_entrypoint_args": _OF_CONTAINERS,
        "crush_locations": "is not supported: in a stretched cluster, a monitor has the `location`"
        " of its host",
        "targets": UNSUPPORTED,
    }
    """The fields that Ceph knows and Calamari refuses, each with the reason"""
    FILLED_IN: ClassVar[dict[str, object]] = {}
    """Fields that later releases of Ceph send although nobody wrote them, with the values they send"""
    AS_CONFIG: ClassVar[dict[str, str]] = {}
    """The fields that only set one of Ceph's options, each with the option's name"""

    service_type: str = ""
    service_id: str | None = None
    placement: PlacementSpec = msgspec.field(default_factory=PlacementSpec)
    unmanaged: bool = False
    """Daemons are neither added nor removed"""
    preview_only: bool = False
    networks: list[str] = []
    """The daemons listen only in these networks"""
    config: dict[str, str | int | float | bool] = {}
    """Ceph's options for these daemons"""

    @classmethod
    def _kind(cls, args: tuple[Any, ...], fields: dict[str, Any]) -> type[Record]:
        if cls is not ServiceSpec:
            return cls
        wanted = fields.get("service_type", args[0] if args else "")
        return _kinds(cls).get(str(wanted), cls)

    @classmethod
    def _tidied(cls, fields: dict[str, Any]) -> dict[str, Any]:
        fields = {
            name: value
            for name, value in fields.items()
            if (name, value) not in cls.FILLED_IN.items()
        }
        if fields.get("service_type") != "nfs":  # the others listen on their address alone anyway
            fields.pop("only_bind_port_on_networks", None)
        for name, reason in cls.IMPOSSIBLE.items():
            if fields.pop(name, None):
                raise SpecInvalid(
                    f"`{name}` {reason}", "Leave it out", field=name, code="spec_impossible"
                )
        if len(cls.TYPES) == 1:
            fields.setdefault("service_type", cls.TYPES[0])
        kind = fields.get("service_type", "")
        if kind not in cls.TYPES:  # before the fields, which depend on it
            raise _unknown_type(kind)
        if cls.HAS_ID is False and fields.get("service_id") in (kind, ""):
            del fields["service_id"]
        if isinstance(fields.get("networks"), str):
            fields["networks"] = [fields["networks"]]
        if isinstance(fields.setdefault("config", {}), dict):
            given = {option: fields.pop(name, None) for name, option in cls.AS_CONFIG.items()}
            fields["config"] = {option: value for option, value in given.items() if value} | {
                str(name).replace(" ", "_"): option_value(str(name), value)
                for name, value in fields["config"].items()
            }
        placement = fields.setdefault("placement", PlacementSpec())
        if "count" in fields and isinstance(placement, PlacementSpec):
            fields["placement"] = placement.with_count(fields.pop("count"))
        return fields

    @classmethod
    def from_json(cls, data: Any) -> Self:
        """Read and validate the JSON that Ceph writes for a service, as in `ceph orch ls`.

        Options may stand in `spec` or beside `placement`. Raises SpecInvalid.
        """
        fields = fields_of(data)
        if fields["service_type"] == "osd" and all(map(fields.get, ("host_pattern", "placement"))):
            raise SpecInvalid(
                "`host_pattern` is given outside of `placement`",
                "Move it into the placement",
                field="host_pattern",
            )
        if fields.get("placement") is not None:
            with inside("placement"):
                fields["placement"] = PlacementSpec.from_json(fields["placement"])
        spec: Self = cls(**fields)
        if spec.is_placeholder:
            spec._check_id()
        else:
            spec.validate()
        return spec

    @property
    def is_placeholder(self) -> bool:
        """Whether it is what `ceph orch ls --export` prints for daemons without a spec, of a type
        that cannot do without options."""
        kind, identifier = self.service_type, self.service_id
        return (
            self.unmanaged
            and kind in ("osd", "iscsi")
            and msgspec.structs.replace(self, preview_only=False)
            == ServiceSpec(service_type=kind, service_id=identifier, unmanaged=True)
        )

    def options(self) -> dict[str, Any]:
        """The options for the daemons, by the names that their type uses."""
        given = self.to_json().get("spec", {})
        return {name: given[name] for name in given if name not in ServiceSpec.__struct_fields__}

    def to_json(self) -> dict[str, Any]:
        names = sorted(set(self.__struct_fields__) - set(_TOP))
        options = {name: plain(getattr(self, name)) for name in names}
        members = {name: plain(getattr(self, name)) for name in _TOP} | {
            "service_name": self.service_name(),
            "spec": {name: value for name, value in options.items() if value},
        }
        return {name: value for name, value in members.items() if value}

    def service_name(self) -> str:
        """`mon`, `rgw.myrealm`"""
        return f"{self.service_type}.{self.service_id}" if self.service_id else self.service_type

    def validate(self) -> None:
        """Raises SpecInvalid."""
        self._check_id()
        self.placement.validate()
        managed = self.config.keys() & set(self.MANAGED_OPTIONS)
        if managed:
            name = min(managed)
            raise SpecInvalid(f"Calamari sets `{name}` itself", "Leave it out", field="config")
        for network in self.networks:
            try:
                ipaddress.ip_network(network)
            except ValueError as error:
                raise SpecInvalid(
                    f"`{network}` is not a network: {error}", "Write 10.0.0.0/24", field="networks"
                ) from None

    def validate_new(self) -> None:
        """Checks that apply to new input, but not to stored specs. Raises SpecInvalid."""

    def _check_id(self) -> None:
        if self.service_id and self.HAS_ID is False:
            raise SpecInvalid(
                f"There is only one service of type `{self.service_type}`: it has no id",
                "Leave `service_id` out",
                field="service_id",
            )
        if self.HAS_ID and not self.service_id:
            raise SpecInvalid(
                f"A service of type `{self.service_type}` needs an id",
                "Add `service_id`, a name of your choice",
                field="service_id",
            )
        if self.service_id and not re.fullmatch(r"[a-zA-Z0-9_.-]+", self.service_id):
            raise SpecInvalid(
                f"`{self.service_id}` is not a valid service id",
                "Use letters, digits, underscores, dots and hyphens",
                field="service_id",
            )

    def one_line_str(self) -> str:
        return f"<{type(self).__name__} for service_name={self.service_name()}>"

    def __repr__(self) -> str:
        """Without the options: some are secrets, and this gets into logs."""
        return self.one_line_str()


def fields_of(data: Any) -> dict[str, Any]:
    """The fields in the JSON of a service, flattened and unchecked. Raises SpecInvalid."""
    fields = named(data)
    for reported in ("status", "events"):
        fields.pop(reported, None)
    fields["service_type"] = type_in(fields)
    identifier = str(fields.pop("service_name", "")).partition(".")[2]
    if identifier and not fields.get("service_id"):
        fields["service_id"] = identifier
    inner = named(fields.pop("spec", None) or {})
    twice = [name for name in inner if name in fields and fields[name] != inner[name]]
    if twice:
        raise SpecInvalid(
            f"`{twice[0]}` is given twice, in `spec` and beside it", "Keep one", field=twice[0]
        )
    return fields | inner


def type_in(data: Any) -> str:
    """The `service_type` that unchecked JSON gives; empty if there is none."""
    fields = named(data) if isinstance(data, Mapping) else {}
    by_name = str(fields.get("service_name") or "").partition(".")[0]
    return str(fields.get("service_type") or by_name).lower()


def _unknown_type(name: object) -> SpecInvalid:
    if name in CONTAINER_TYPES:
        cause = f"A service of type `{name}` {_OF_CONTAINERS}"
        return SpecInvalid(cause, field="service_type", code="spec_impossible")
    return SpecInvalid(
        f"There is no service of type `{name}`" if name else "`service_type` is missing",
        f"The known types are {', '.join(sorted(_kinds(ServiceSpec)))}",
        field="service_type",
    )


def _kinds(base: type[ServiceSpec]) -> dict[str, type[ServiceSpec]]:
    """Type of service to its class."""
    kinds = dict.fromkeys(base.TYPES, base)
    for kind in base.__subclasses__():
        kinds |= _kinds(kind)
    return kinds


def kind_of_field(service_type: str, name: str) -> str:
    """The kind of value that a field of such a service takes: text, integer, switch, or words."""
    hint = get_type_hints(_kinds(ServiceSpec).get(service_type, ServiceSpec)).get(name, str)
    parts = {get_origin(part) or part for part in (hint, *get_args(hint))}
    if str in parts:
        return "text"
    kinds = {bool: "switch", int: "integer", list: "words"}
    return next((kind for part, kind in kinds.items() if part in parts), "text")
