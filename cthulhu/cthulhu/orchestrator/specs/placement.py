"""PlacementSpec: on which hosts the daemons of a service run, and how many of them."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Iterable, Mapping
from fnmatch import fnmatchcase
from typing import Annotated, Any, ClassVar, Literal, NamedTuple, Self

import msgspec

from .errors import SpecInvalid
from .hosts import HostSpec, check_hostname
from .patterns import check_regex
from .record import Record, named

AtLeastOne = Annotated[int, msgspec.Meta(ge=1)]
REGEX = "regex:"
_PARTS = re.compile(r"(?:\[[^\]]*\]|\{[\d,]*\}|[^\s;,])+")
"""What is between spaces, semicolons and commas, but those in brackets and in `{1,3}`."""
_HOST = re.compile(r"([^:=]*)(?::([^=]*))?(?:=(.*))?")
_ADDRVEC_ENTRY = re.compile(r"v[12]:(.+):\d+(?:/\d+)?")


class HostPlacementSpec(NamedTuple):
    """One host; there, perhaps, the address or network to use and the name of the daemon."""

    hostname: str
    network: str = ""
    name: str = ""

    @classmethod
    def parse(cls, text: str) -> HostPlacementSpec:
        """`host`, `host:10.0.0.1`, `host:10.0.0.0/24=name`, `host:[v2:10.0.0.1:3300]`, `host=name`."""
        match = _HOST.fullmatch(text)
        host = cls(*(part or "" for part in match.groups())) if match else cls(text)
        host.validate()
        return host

    @classmethod
    def from_json(cls, data: Any) -> HostPlacementSpec:
        if isinstance(data, cls):
            return data
        if isinstance(data, str):
            return cls.parse(data)
        if isinstance(data, int | float):
            raise SpecInvalid(
                f"The host name `{data}` is not read as text", "Put it in quotes", field="hosts"
            )
        members = named(data)
        wrong = [name for name in members if name not in cls._fields]
        if wrong or not all(isinstance(value, str) for value in members.values()):
            raise SpecInvalid(
                "A host has the string fields hostname, network and name", field="hosts"
            )
        return cls(**{"hostname": "", **members})

    def to_json(self) -> str:
        return str(self)

    def validate(self) -> None:
        """Raises SpecInvalid."""
        check_hostname(self.hostname)
        for entry in self.network.strip("[]").split(",") if self.network else ():
            versioned = _ADDRVEC_ENTRY.fullmatch(entry)
            address = (versioned[1] if versioned else entry).strip("[]")
            try:
                ipaddress.ip_network(address)
            except ValueError as error:
                raise SpecInvalid(
                    f"`{self.network}` is neither an address nor a network: {error}",
                    f"Write {self.hostname}:10.0.0.1 or {self.hostname}:10.0.0.0/24",
                    field="hosts",
                ) from None

    def __str__(self) -> str:
        network = f":{self.network}" if self.network else ""
        return self.hostname + network + (f"={self.name}" if self.name else "")


class PlacementSpec(Record, kw_only=True, repr_omit_defaults=True):
    """A choice of hosts. Empty, it leaves the choice to the scheduler."""

    ORDERS: ClassVar = (
        "label hosts count count_per_host host_pattern",
        "label hosts count host_pattern",
    )

    count: AtLeastOne | None = None
    """The total number of daemons"""
    count_per_host: AtLeastOne | None = None
    label: str | None = None
    """Only hosts that have it"""
    hosts: list[HostPlacementSpec] = []
    host_pattern: str | None = None
    """As in a shell: `data[1-3]`, `*`"""
    pattern_type: Literal["fnmatch", "regex"] = "fnmatch"
    """A regular expression has to match the beginning of a name"""

    @classmethod
    def _tidied(cls, fields: dict[str, Any]) -> dict[str, Any]:
        hosts = fields.get("hosts", [])
        if isinstance(hosts, str):
            hosts = [hosts]
        if isinstance(hosts, list | tuple):
            hosts = [HostPlacementSpec.from_json(host) for host in hosts if host not in ("", None)]
        if isinstance(fields.get("host_pattern"), Mapping):
            fields = {**fields, **_pattern(fields["host_pattern"])}
        return {**fields, "hosts": hosts}

    def __post_init__(self) -> None:
        self.validate()

    @classmethod
    def from_json(cls, data: Any) -> Self:
        """A text is read as `from_string` does. Raises SpecInvalid."""
        return cls.from_string(data) if isinstance(data, str) else super().from_json(data)

    def to_json(self) -> dict[str, Any]:
        members = super().to_json()
        if members.pop("pattern_type") == "regex":
            members["host_pattern"] = {"pattern": self.host_pattern, "pattern_type": "regex"}
        return members

    @classmethod
    def from_string(cls, text: str | None) -> Self:
        """Parse the argument of `--placement`. Raises SpecInvalid.

        | text | means |
        |---|---|
        | `3` or `count:3` | three daemons, anywhere |
        | `host1 host2`, `host1;host2`, `host1,host2` | these hosts |
        | `2 host1 host2 host3` | two of these hosts |
        | `host1:10.0.0.0/24=a` | this host, in this network, the daemon's name is `a` |
        | `label:mon`, `3 label:mon` | hosts with the label, three of them |
        | `count-per-host:2 label:rgw` | two daemons on each of them |
        | `data[1-3]`, `*` | hosts whose names match |
        | `regex:data[1-3]$` | the same, by a regular expression |
        | None or nothing | wherever the scheduler likes |
        """
        fields: dict[str, Any] = {}
        hosts: list[str] = []
        for position, part in enumerate(_PARTS.findall(text or "")):
            word, colon, value = part.partition(":")
            word = word.lower().replace("-", "_") if colon else ""
            if position == 0 and re.fullmatch(r"-?\d+", part):
                word, value = "count", part
            elif word == "regex":
                word, fields["pattern_type"] = "host_pattern", "regex"
            elif word not in ("count", "count_per_host", "label"):
                if ":" in part or "=" in part or not re.search(r"[][?*]", part):
                    hosts.append(part)
                    continue
                word, value = "host_pattern", part
            if word in fields:
                raise SpecInvalid(f"`{text}` has more than one {word}", "Give one", field=word)
            fields[word] = value
        fields["hosts"] = hosts
        made: Self = cls(**fields)
        return made

    def pretty_str(self) -> str:
        """A text that `from_string` reads as this placement."""
        parts = [str(host) for host in self.hosts]
        parts += [f"count:{self.count}"] if self.count else []
        parts += [f"count-per-host:{self.count_per_host}"] if self.count_per_host else []
        parts += [f"label:{self.label}"] if self.label else []
        prefix = REGEX if self.pattern_type == "regex" else ""
        return ";".join(parts + ([prefix + self.host_pattern] if self.host_pattern else []))

    def with_regex_read(self) -> Self:
        """With `host_pattern: "regex:…"` as a regular expression. Only for input: in a stored spec
        it matches no host, and must not begin to select disks. Raises SpecInvalid."""
        pattern = self.host_pattern or ""
        if self.pattern_type == "regex" or not pattern.startswith(REGEX):
            return self
        regex = {"pattern": pattern.removeprefix(REGEX), "pattern_type": "regex"}
        return self.from_json({**self.to_json(), "host_pattern": regex})

    def fits_pattern(self, name: str) -> bool:
        """True if there is no pattern."""
        if self.pattern_type == "regex":
            return bool(re.match(self.host_pattern or "", name))
        return not self.host_pattern or fnmatchcase(name, self.host_pattern)

    def with_count(self, count: Any) -> Self:
        """A copy with this number of daemons. Raises SpecInvalid if another number is set."""
        made: Self = type(self)(**{**msgspec.structs.asdict(self), "count": count})
        if self.count not in (None, made.count):
            raise SpecInvalid(
                f"`count` is {made.count}, but {self.count} in the placement",
                "Keep one",
                field="count",
            )
        return made

    def is_empty(self) -> bool:
        return not self.to_json()

    def filter_matching_hostspecs(self, hosts: Iterable[HostSpec]) -> list[str]:
        """The names of those hosts that the placement allows."""
        if self.hosts:
            known = {host.hostname for host in hosts}
            return [host.hostname for host in self.hosts if host.hostname in known]
        return [
            host.hostname
            for host in hosts
            if (not self.label or self.label in host.labels) and self.fits_pattern(host.hostname)
        ]

    def get_target_count(self, hosts: Iterable[HostSpec]) -> int:
        """How many daemons there should be on these hosts."""
        return self.count or len(self.filter_matching_hostspecs(hosts)) * (self.count_per_host or 1)

    def validate(self) -> None:
        """Raises SpecInvalid."""
        for host in self.hosts:
            host.validate()
        if self.pattern_type == "regex":
            if not self.host_pattern:
                raise SpecInvalid("The pattern is empty", "Give one", field="host_pattern")
            check_regex(self.host_pattern)
        if self.hosts and (self.label or self.host_pattern):
            other = "label" if self.label else "host_pattern"
            raise SpecInvalid(
                f"`hosts` and `{other}` exclude each other", "Give one", field="hosts"
            )
        if self.count_per_host is None:
            return
        if self.count is not None:
            raise SpecInvalid(
                "`count` and `count_per_host` exclude each other",
                "Give one",
                field="count_per_host",
            )
        if not (self.hosts or self.label or self.host_pattern):
            raise SpecInvalid(
                "`count_per_host` needs a choice of hosts",
                "Add `label`, `hosts` or `host_pattern`, such as `*`",
                field="count_per_host",
            )
        if any(host.network or host.name for host in self.hosts):
            raise SpecInvalid(
                "With `count_per_host`, a host cannot have a network or a daemon name",
                "Leave these out, or list the host once for each daemon",
                field="count_per_host",
            )


def _pattern(given: Any) -> dict[str, Any]:
    """The fields for `host_pattern: {pattern: …, pattern_type: …}`."""
    members = named(given)
    if not members.get("pattern") or members.keys() - {"pattern", "pattern_type"}:
        raise SpecInvalid(
            "`host_pattern` is a text, or has the fields `pattern` and `pattern_type`",
            "Write {pattern: 'data[0-9]+', pattern_type: regex}",
            field="host_pattern",
        )
    kind = members.get("pattern_type") or "fnmatch"
    return {"host_pattern": members["pattern"], "pattern_type": kind}
