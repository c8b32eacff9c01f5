"""Descriptions of services and daemons: their placement and status."""

from __future__ import annotations

import re
from datetime import datetime
from enum import IntEnum
from typing import Any, ClassVar, Literal, Self

from ..specs import ServiceSpec
from ..specs.record import Record
from ..times import aware, to_text
from .errors import OrchestratorValidationError

_EVENT = re.compile(
    r'(?P<created>[^ ]+) (?P<kind>[^:]+):(?P<subject>[^ ]+) \[(?P<level>[^\]]+)\] "(?P<message>.*)"',
    re.DOTALL,
)


class OrchestratorEvent(Record, kw_only=True):
    """Something important that happened to a service or a daemon."""

    ORDERS: ClassVar = ("created kind subject level message",)
    INFO: ClassVar = "INFO"
    ERROR: ClassVar = "ERROR"

    created: datetime
    kind: Literal["service", "daemon"]
    subject: str
    """Its name"""
    level: Literal["INFO", "ERROR"]
    message: str

    def __post_init__(self) -> None:
        self.created = aware(self.created)

    def kind_subject(self) -> str:
        return f"{self.kind}:{self.subject}"

    def to_json(self) -> Any:
        """One line: `2020-06-10T10:20:25.691255Z daemon:mds.a [INFO] "Deployed"`."""
        return f'{to_text(self.created)} {self.kind_subject()} [{self.level}] "{self.message}"'

    @classmethod
    def from_json(cls, data: Any) -> Self:
        """Raises OrchestratorValidationError."""
        match = _EVENT.fullmatch(str(data))
        if not match:
            raise OrchestratorValidationError(f"Unable to match: {data!r}")
        members: dict[str, Any] = match.groupdict()
        return cls(**members)


class ServiceDescription(Record, kw_only=True):
    """A service, and how many of its daemons there are."""

    ORDERS: ClassVar = (
        "spec container_image_id container_image_name service_url last_refresh created deleted size"
        " running events virtual_ip ports",
        "spec container_image_id container_image_name rados_config_location service_url last_refresh"
        " created size running",
    )

    spec: Any
    """A ServiceSpec"""
    container_image_id: str | None = None
    container_image_name: str | None = None
    rados_config_location: str | None = None
    """`rados://<pool>/<namespace>/<object>`"""
    service_url: str | None = None
    """Of its REST API, if it has one"""
    last_refresh: datetime | None = None
    created: datetime | None = None
    deleted: datetime | None = None
    size: int = 0
    """Daemons that there should be"""
    running: int = 0
    events: list[OrchestratorEvent] = []
    virtual_ip: str | None = None
    ports: list[int] = []

    def service_type(self) -> str:
        return str(self.spec.service_type)

    def to_json(self) -> dict[str, Any]:
        names = sorted(set(self.__struct_fields__) - {"spec", "events", "deleted"})
        status = {name: _moment(getattr(self, name)) for name in names}
        status = {name: value for name, value in status.items() if value not in (None, [])}
        events = [event.to_json() for event in self.events]
        return {**self.spec.to_json(), "status": status, **({"events": events} if events else {})}

    @classmethod
    def from_json(cls, data: Any) -> Self:
        events = [OrchestratorEvent.from_json(event) for event in data.get("events", [])]
        made: Self = cls(spec=ServiceSpec.from_json(data), events=events, **data.get("status", {}))
        return made

    def __repr__(self) -> str:
        return f"<ServiceDescription of {self.spec.one_line_str()}>"


class DaemonDescriptionStatus(IntEnum):
    unknown = -2
    error = -1
    stopped = 0
    running = 1
    starting = 2


class DaemonDescription(Record, kw_only=True):
    """A daemon with its host and status."""

    ORDERS: ClassVar = (
        "daemon_type daemon_id hostname container_id container_image_id container_image_name"
        " container_image_digests version status status_desc last_refresh created started"
        " last_configured osdspec_affinity last_deployed events is_active memory_usage"
        " memory_request memory_limit cpu_percentage service_name ports ip deployed_by rank"
        " rank_generation",
    )

    daemon_type: str | None = None
    daemon_id: str | None = None
    hostname: str | None = None
    container_id: str | None = None
    container_image_id: str | None = None
    container_image_name: str | None = None
    container_image_digests: list[str] | None = None
    version: str | None = None
    status: DaemonDescriptionStatus | None = None
    status_desc: str | None = None
    """The status in a word, or why it is an error"""
    last_refresh: datetime | None = None
    created: datetime | None = None
    started: datetime | None = None
    last_configured: datetime | None = None
    osdspec_affinity: str | None = None
    """Of an OSD: the id of the drive group that created it"""
    last_deployed: datetime | None = None
    events: list[OrchestratorEvent] = []
    is_active: bool = False
    memory_usage: int | None = None
    """Bytes"""
    memory_request: int | None = None
    memory_limit: int | None = None
    cpu_percentage: str | None = None
    service: str | None = None
    """The name of its service; the argument is called `service_name`, too"""
    ports: list[int] | None = None
    ip: str | None = None
    deployed_by: list[str] | None = None
    rank: int | None = None
    rank_generation: int | None = None

    @classmethod
    def _tidied(cls, fields: dict[str, Any]) -> dict[str, Any]:
        if "service_name" in fields:
            fields["service"] = fields.pop("service_name")
        fields.pop("daemon_name", None)
        return fields

    def name(self) -> str:
        """`osd.3`"""
        return f"{self.daemon_type}.{self.daemon_id}"

    def service_name(self) -> str:
        """`mds.cephfs`; of a daemon without a service, its type."""
        return self.service or str(self.daemon_type)

    def to_json(self) -> dict[str, Any]:
        members = {name: _moment(getattr(self, name)) for name in self.__struct_fields__}
        members["service_name"] = members.pop("service")
        members["daemon_name"] = self.name()
        members["events"] = [event.to_json() for event in self.events] or None
        if self.daemon_type != "osd":
            del members["osdspec_affinity"]
        return {name: value for name, value in members.items() if value is not None}

    @classmethod
    def from_json(cls, data: Any) -> Self:
        events = [OrchestratorEvent.from_json(event) for event in data.get("events", [])]
        made: Self = cls(**{**data, "events": events})
        return made

    def __str__(self) -> str:
        return f"{self.name()} in status {self.status_desc} on {self.hostname}"


def _moment(value: Any) -> Any:
    return to_text(aware(value)) if isinstance(value, datetime) else value
