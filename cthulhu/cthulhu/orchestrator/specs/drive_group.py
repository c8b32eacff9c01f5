"""DriveGroupSpec: which disks become OSDs, and how."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any, ClassVar, Literal

from .errors import SpecInvalid, inside
from .placement import AtLeastOne, PlacementSpec
from .record import Record
from .service import ServiceSpec
from .sizes import parse_range, parse_size

_FILESTORE = "is for FileStore, which Ceph no longer supports"
FILTERS = ("model", "vendor", "size", "rotational")
ROLES = ("data_devices", "db_devices", "wal_devices")
SMALLEST_PART = 64 * 1024**2
"""In bytes. A smaller DB or WAL is a mistake, and any smaller size probably lacks its unit."""


class DevicePath(Record, kw_only=True):
    """An entry of `paths` whose OSDs have a device class of their own."""

    path: str = ""
    crush_device_class: str | None = None


class DeviceSelection(Record, kw_only=True, repr_omit_defaults=True):
    """Disks of a host: those named in `paths`, or those that the filters let through."""

    ORDERS: ClassVar = ("paths model size rotational limit vendor all",)

    paths: list[str | DevicePath] = []
    model: str | None = None
    """A part of the model's name, or a pattern with `*` and `?`"""
    vendor: str | None = None
    """As `model`"""
    size: str | None = None
    """`10G` (just that), `10G:40G`, `10G:` (at least), `:40G` (at most)"""
    rotational: bool | None = None
    """False: solid-state disks"""
    limit: AtLeastOne | None = None
    """The maximum number of disks on each host; 0 means no limit, as in Ceph"""
    all: bool = False
    """Every disk, only for `data_devices`"""

    @classmethod
    def _tidied(cls, fields: dict[str, Any]) -> dict[str, Any]:
        if fields.pop("actuators", None):
            raise SpecInvalid(
                "`actuators` is not supported: hosts do not report them",
                "Select these disks by `model`",
                field="actuators",
                code="spec_impossible",
            )
        if isinstance(fields.get("paths"), str):
            fields["paths"] = [fields["paths"]]
        if isinstance(fields.get("paths"), list):
            fields["paths"] = [_path(each) for each in fields["paths"]]
        if _is_zero(fields.get("limit")):
            del fields["limit"]
        if type(fields.get("size")) is int:
            fields["size"] = str(fields["size"])
        return fields

    @property
    def filters(self) -> tuple[str, ...]:
        """The names of those that are set."""
        return tuple(name for name in FILTERS if getattr(self, name) is not None)

    @property
    def classes(self) -> dict[str, str | None]:
        """Each of the `paths`, with the device class that it has of its own."""
        return dict(
            (each, None) if isinstance(each, str) else (each.path, each.crush_device_class)
            for each in self.paths
        )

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
            with inside("size"):
                parse_range(self.size)

    def validate_new(self) -> None:
        """See `DriveGroupSpec.validate_new`. Raises SpecInvalid."""
        for path, device_class in self.classes.items():
            if not path.strip():
                raise SpecInvalid("A path is empty", "Name a device", field="paths")
            _check_class(device_class, "paths")
        for end in parse_range(self.size) if self.size else ():
            if end and end.unit == 1 and 0 < end.bytes < SMALLEST_PART:
                cure = f"Add a unit, such as {end.bytes}G"
                raise SpecInvalid(f"`size` counts bytes in `{self.size}`", cure, field="size")


class DriveGroupSpec(ServiceSpec, kw_only=True):
    """OSDs on all matching disks of the placement's hosts, including disks that are added later."""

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
        "tpm2": "is not supported: the monitors keep the keys of encrypted OSDs",
    }
    FILLED_IN: ClassVar = {**ServiceSpec.FILLED_IN, "data_allocate_fraction": 1}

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
        for name in ("osds_per_device", "db_slots", "wal_slots"):
            if _is_zero(fields.get(name)):
                del fields[name]
        for name in ROLES:
            if fields.get(name) == {}:
                del fields[name]
            elif isinstance(fields.get(name), Mapping):
                with inside(name):
                    fields[name] = DeviceSelection.from_json(fields[name])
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
            raise SpecInvalid("`data_devices` is missing", "Select the disks", field="data_devices")
        for name in ROLES:
            selection = getattr(self, name)
            with inside(name):
                if selection is not None:
                    selection.validate()
            if selection is not None and selection.all and name != "data_devices":
                raise SpecInvalid(
                    "`all` is only for `data_devices`", "Give filters", field=f"{name}.all"
                )
        for name in ("block_db_size", "block_wal_size"):
            with inside(name):
                parse_size(getattr(self, name) or 0)
        self._check_claims()
        self._check_method()

    def validate_new(self) -> None:
        """Checks that apply to new input, but not to stored specs. Raises SpecInvalid."""
        if self.placement.count_per_host not in (None, 1):
            raise SpecInvalid(
                "`count_per_host` does not apply to OSDs",
                "Give `limit` in `data_devices`, or `osds_per_device`",
                field="placement.count_per_host",
            )
        _check_class(self.crush_device_class, "crush_device_class")
        for name in ROLES:
            selection = getattr(self, name) or DeviceSelection()
            with inside(name):
                selection.validate_new()
            if name != "data_devices" and any(selection.classes.values()):
                raise SpecInvalid(
                    "`crush_device_class` is only for the paths of `data_devices`",
                    "Leave it out",
                    field=f"{name}.paths",
                )
        for name in ("block_db_size", "block_wal_size"):
            size = parse_size(getattr(self, name) or SMALLEST_PART)
            if size.bytes < SMALLEST_PART:
                cure = (
                    f"Add a unit, such as {size.bytes}G" if size.unit == 1 else "Give 64M or more"
                )
                raise SpecInvalid(f"`{name}` is only {size.bytes} bytes", cure, field=name)
        for name in ("encrypted", "db_devices", "wal_devices"):
            if self.method == "raw" and getattr(self, name):
                raise SpecInvalid(
                    f"`{name}` needs logical volumes, which `method: raw` does not create",
                    "Leave `method` out",
                    field=name,
                )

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


def _path(given: Any) -> Any:
    """An entry of `paths`, as text unless it has a class."""
    if not isinstance(given, Mapping):
        return given
    with inside("paths"):
        entry = DevicePath.from_json(given)
    return entry if entry.crush_device_class else entry.path


def _is_zero(value: Any) -> bool:
    """Ceph reads such a number as one that is not given."""
    return value in (0, "0", "") and value is not False


def _check_class(name: str | None, field: str) -> None:
    if name and not re.fullmatch(r"[A-Za-z0-9][A-Za-z0-9_.-]{0,63}", name):
        cure = "Use letters, digits, underscores, dots and hyphens"
        raise SpecInvalid(f"`{name}` is not a valid device class", cure, field=field)
