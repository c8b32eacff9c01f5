"""DriveGroupSpec: which disks become OSDs, and how."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, ClassVar, Literal

from .errors import SpecInvalid
from .making import Record
from .placement import AtLeastOne, PlacementSpec
from .service import ServiceSpec
from .sizes import parse_range, parse_size

_FILESTORE = "is for FileStore, which Ceph no longer supports"
FILTERS = ("model", "vendor", "size", "rotational")


class DeviceSelection(Record, kw_only=True, repr_omit_defaults=True):
    """Disks of a host: those named in `paths`, or those that the filters let through."""

    ORDERS: ClassVar = ("paths model size rotational limit vendor all",)

    paths: list[str] = []
    model: str | None = None
    """Part of it, or a pattern with `*` and `?`"""
    vendor: str | None = None
    """As `model`"""
    size: str | None = None
    """`10G` (just that), `10G:40G`, `10G:` (at least), `:40G` (at most)"""
    rotational: bool | None = None
    """False: solid-state disks"""
    limit: AtLeastOne | None = None
    """So many on each host"""
    all: bool = False
    """Every disk, only for `data_devices`"""

    @classmethod
    def _tidied(cls, fields: dict[str, Any]) -> dict[str, Any]:
        if isinstance(fields.get("paths"), str):
            fields["paths"] = [fields["paths"]]
        if type(fields.get("size")) is int:
            fields["size"] = str(fields["size"])
        return fields

    @property
    def filters(self) -> tuple[str, ...]:
        """The names of those that are set."""
        return tuple(name for name in FILTERS if getattr(self, name) is not None)

    def to_json(self) -> dict[str, Any]:
        rotational = {} if self.rotational is None else {"rotational": self.rotational}
        return super().to_json() | rotational

    def validate(self) -> None:
        """Raises SpecInvalid."""
        ways = [bool(self.paths), bool(self.filters), self.all]
        if sum(ways) != 1:
            raise SpecInvalid(
                "No disks are chosen" if not any(ways) else "Disks are chosen in more than one way",
                "Give either `paths`, or filters such as `size` and `rotational`, or `all: true`",
            )
        if self.size is not None:
            try:
                parse_range(self.size)
            except SpecInvalid as error:
                raise error.inside("size") from None


class DriveGroupSpec(ServiceSpec, kw_only=True):
    """OSDs on all disks that fit, on all hosts of the placement; also on those yet to come."""

    ORDERS: ClassVar = (
        "placement service_id data_devices db_devices wal_devices journal_devices data_directories"
        " osds_per_device objectstore encrypted db_slots wal_slots osd_id_claims block_db_size"
        " block_wal_size journal_size service_type unmanaged filter_logic preview_only",
        *ServiceSpec.ORDERS,
        "host_pattern data_devices db_devices wal_devices journal_devices data_directories"
        " osds_per_device objectstore encrypted db_slots wal_slots",
    )
    TYPES: ClassVar = ("osd",)
    HAS_ID: ClassVar = None
    IMPOSSIBLE: ClassVar = {
        **ServiceSpec.IMPOSSIBLE,
        **dict.fromkeys(("journal_devices", "journal_size", "data_directories"), _FILESTORE),
        "data_allocate_fraction": "would leave a part of each disk unused",
        "networks": "does not apply to OSDs: they use the cluster's networks",
    }

    data_devices: DeviceSelection | None = None
    db_devices: DeviceSelection | None = None
    """Faster disks for the OSDs' metadata"""
    wal_devices: DeviceSelection | None = None
    """The fastest, for their write-ahead logs"""
    osds_per_device: AtLeastOne | None = None
    objectstore: Literal["bluestore"] = "bluestore"
    encrypted: bool = False
    db_slots: AtLeastOne | None = None
    """OSDs that share a disk of `db_devices`; as few as possible unless given"""
    wal_slots: AtLeastOne | None = None
    block_db_size: int | str | None = None
    """Bytes, or a number with a unit; its equal share of the disk unless given"""
    block_wal_size: int | str | None = None
    osd_id_claims: dict[str, list[str]] = {}
    """Host to the ids of destroyed OSDs that its new disks take over"""
    filter_logic: Literal["AND", "OR"] = "AND"
    """Whether a disk has to pass all filters, or one of them"""
    method: Literal["raw", "lvm"] | None = None
    crush_device_class: str | None = None

    @classmethod
    def _tidied(cls, fields: dict[str, Any]) -> dict[str, Any]:
        pattern = fields.pop("host_pattern", None)
        if pattern is not None:
            fields.setdefault("placement", PlacementSpec(host_pattern=pattern))
        for name in ("data_devices", "db_devices", "wal_devices"):
            if isinstance(fields.get(name), Mapping):
                try:
                    fields[name] = DeviceSelection.from_json(fields[name])
                except SpecInvalid as error:
                    raise error.inside(name) from None
        if isinstance(fields.get("filter_logic"), str):
            fields["filter_logic"] = fields["filter_logic"].upper()
        claims = fields.get("osd_id_claims")
        if isinstance(claims, Mapping):
            fields["osd_id_claims"] = {
                host: [str(osd) if type(osd) is int else osd for osd in osds]
                if isinstance(osds, list)
                else osds
                for host, osds in claims.items()
            }
        return super()._tidied(fields)

    def validate(self) -> None:
        super().validate()
        if self.placement.is_empty():
            raise SpecInvalid(
                "OSDs need a placement",
                "Add `placement`, such as `host_pattern: '*'`",
                field="placement",
            )
        if self.data_devices is None:
            raise SpecInvalid("`data_devices` is missing", "Say which disks", field="data_devices")
        for name in ("data_devices", "db_devices", "wal_devices"):
            selection = getattr(self, name)
            try:
                if selection is not None:
                    selection.validate()
            except SpecInvalid as error:
                raise error.inside(name) from None
            if selection is not None and selection.all and name != "data_devices":
                raise SpecInvalid(
                    "`all` is for `data_devices` alone", "Give filters", field=f"{name}.all"
                )
        for name in ("block_db_size", "block_wal_size"):
            try:
                parse_size(getattr(self, name) or 0)
            except SpecInvalid as error:
                raise error.inside(name) from None
        self._check_claims()
        self._check_method()

    def _check_claims(self) -> None:
        for host, osds in self.osd_id_claims.items():
            if not all(osd.isdecimal() for osd in osds):
                raise SpecInvalid(
                    f"The OSD ids for `{host}` are not all numbers",
                    "Write [3, 7]",
                    field="osd_id_claims",
                )

    def _check_method(self) -> None:
        """`ceph-volume raw` makes one OSD of whole disks; what divides disks needs LVM."""
        dividing = ("osds_per_device", "db_slots", "wal_slots", "block_db_size", "block_wal_size")
        if self.method != "raw":
            return
        for name in dividing:
            if getattr(self, name) not in (None, 1):
                raise SpecInvalid(
                    f"`{name}` divides disks, which `method: raw` cannot do",
                    "Leave one of them out",
                    field=name,
                )
