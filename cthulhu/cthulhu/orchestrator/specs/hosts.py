"""HostSpec: the desired state of a host."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from typing import Any, ClassVar

from .errors import SpecInvalid
from .record import Record

_HOSTNAME = re.compile(r"[A-Za-z0-9-]{1,63}(\.[A-Za-z0-9-]{1,63})*")
MAX_HOSTNAME = 250
MAX_LABEL = 255


def check_hostname(name: str) -> None:
    """Raises SpecInvalid for what cannot be a host's name."""
    if len(name) > MAX_HOSTNAME or not _HOSTNAME.fullmatch(name):
        raise SpecInvalid(
            f"`{name}` is not a valid host name",
            "Use letters, digits and hyphens, with dots between parts of at most 63 characters",
            field="hostname",
        )


def check_labels(labels: Iterable[str]) -> None:
    """Raises SpecInvalid."""
    for label in labels:
        if not (0 < len(label) <= MAX_LABEL and label.isprintable() and label == label.strip()):
            raise SpecInvalid(
                f"{label[:MAX_LABEL]!r} is not a valid label",
                f"Use 1 to {MAX_LABEL} printable characters, without spaces at the ends",
                field="labels",
            )


def check_location(location: Mapping[str, str]) -> None:
    """Raises SpecInvalid."""
    for word in (*location, *location.values()):
        if not re.fullmatch(r"[\w.-]{1,64}", word, re.ASCII):
            raise SpecInvalid(
                f"{word[:80]!r} is not a valid CRUSH name",
                "Use letters, digits, ., _ and -",
                field="location",
            )


class HostSpec(Record, kw_only=True):
    """A host: what Ceph's daemons call it, where it is reached, and what it is for."""

    ORDERS: ClassVar = ("hostname addr labels status location",)
    service_type: ClassVar = "host"

    hostname: str
    """What `hostname` prints there, not the full domain name"""
    addr: str = ""
    """Its name or IP address in the network; the hostname unless given"""
    labels: list[str] = []
    status: str = ""
    """Empty, `offline` or `maintenance`"""
    location: dict[str, str] = {}
    """The name of the host's CRUSH bucket for each bucket type"""

    @classmethod
    def _tidied(cls, fields: dict[str, Any]) -> dict[str, Any]:
        labels = fields.get("labels", [])
        labels = [labels] if isinstance(labels, str) else labels
        if isinstance(labels, list | tuple) and all(isinstance(label, str) for label in labels):
            labels = list(dict.fromkeys(labels))
        if fields.pop("oob", None):
            cause = "`oob` is for cephadm's hardware monitoring, which Calamari does not have"
            raise SpecInvalid(cause, "Leave it out", field="oob", code="spec_impossible")
        if fields.get("service_type") == cls.service_type:
            del fields["service_type"]
        return {**fields, "labels": labels}

    def __post_init__(self) -> None:
        self.addr = self.addr or self.hostname

    def validate(self) -> None:
        """Raises SpecInvalid."""
        check_hostname(self.hostname)

    def to_json(self) -> dict[str, Any]:
        host = {name: getattr(self, name) for name in ("hostname", "addr", "labels", "status")}
        return host | ({"location": self.location} if self.location else {})

    def __str__(self) -> str:
        return self.hostname if self.addr == self.hostname else f"{self.hostname} ({self.addr})"
