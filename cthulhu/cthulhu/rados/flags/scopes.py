"""OSD flags with their scope: where the OSD map has them, and how to set and unset them."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import NamedTuple

from calamari_api.resources.flag import RESOURCE

from ...cluster.osd_map import PART_FLAGS, OsdMap
from ...errors import Invalid, NotFound
from ...requests.expectations import Expectation, FlagIs
from ...requests.osd_expectations import PartFlagIs
from ...requests.plan import Command, Plan

CLUSTER_FLAGS = (
    "pause",
    "noup",
    "nodown",
    "noout",
    "noin",
    "nobackfill",
    "norebalance",
    "norecover",
    "noscrub",
    "nodeep-scrub",
    "notieragent",
    "nosnaptrim",
)
"""Cluster-wide flags; `pause` stands for Ceph's pauserd and pausewr."""


class ScopedFlag(NamedTuple):
    """`target` is the name of a CRUSH bucket (scope `host`, or `bucket` for other types) or device
    class, an OSD id, or empty for the whole cluster."""

    flag: str
    scope: str
    target: str

    @property
    def id(self) -> str:
        """`noout`, `noout.host.node1`, `noup.osd.3`."""
        return self.flag if self.scope == "cluster" else f"{self.flag}.{self.scope}.{self.target}"

    @property
    def label(self) -> str:
        """`noout on host node1`."""
        return (
            self.flag if self.scope == "cluster" else f"{self.flag} on {self.scope} {self.target}"
        )

    @property
    def is_of_bucket(self) -> bool:
        return self.scope in ("host", "bucket")

    @classmethod
    def of_id(cls, identifier: str) -> ScopedFlag:
        """Raises NotFound."""
        if not re.fullmatch(RESOURCE.id_pattern, identifier):
            raise NotFound.of("flag", identifier)
        flag, *part = identifier.split(".", 2)
        return cls(flag, *(part or ("cluster", "")))

    def is_set(self, osd_map: OsdMap) -> bool:
        return self._expectation(True).holds(osd_map)

    def plan(self, on: bool, cluster: str, reason: str = "") -> Plan:
        """A request that sets the flag, or unsets it."""
        verb = "set" if on else "unset"
        command: Command = (f"osd {verb}", {"key": self.flag})
        if self.scope != "cluster":
            who = f"osd.{self.target}" if self.scope == "osd" else self.target
            command = (f"osd {verb}-group", {"flags": self.flag, "who": [who]})
        headline = f"{'Setting' if on else 'Unsetting'} {self.label} in {cluster}"
        return Plan(
            kind="osd_map",
            headline=f"{headline} ({reason})" if reason else headline,
            commands=[command],
            expect=[self._expectation(on)],
            about=["flag", self.id],
        )

    def _expectation(self, on: bool) -> Expectation:
        if self.scope == "cluster":
            return FlagIs(self.flag, on)
        return PartFlagIs(self.flag, self.scope, self.target, on)


def flags_in(osd_map: OsdMap, host_type: str) -> Iterator[ScopedFlag]:
    """Every flag that is set in the map, the cluster's own first."""
    for flag in CLUSTER_FLAGS:
        if FlagIs(flag, True).holds(osd_map):
            yield ScopedFlag(flag, "cluster", "")
    types = osd_map.bucket_types
    for name, flags in sorted(osd_map.crush_node_flags.items()):
        scope = "host" if types.get(name) == host_type else "bucket"
        for flag in sorted(flags):
            yield ScopedFlag(flag, scope, name)
    for name, flags in sorted(osd_map.device_class_flags.items()):
        for flag in sorted(flags):
            yield ScopedFlag(flag, "class", name)
    for osd in sorted(osd_map.osds, key=lambda osd: osd.id):
        for flag in sorted(PART_FLAGS.intersection(osd.state)):
            yield ScopedFlag(flag, "osd", str(osd.id))


def validated_flag(
    flag: str, scope: str, target: str, osd_map: OsdMap, host_type: str
) -> ScopedFlag:
    """Validate a flag and its target against the map. Raises Invalid."""
    known = CLUSTER_FLAGS if scope == "cluster" else sorted(PART_FLAGS)
    if flag not in known:
        of_what = "a cluster" if scope == "cluster" else "a part of a cluster"
        raise Invalid(f"Must be one of {', '.join(known)} for {of_what}", field="flag")
    if scope == "cluster":
        if target:
            raise Invalid("Must be empty for the whole cluster", field="target")
        return ScopedFlag(flag, scope, "")
    if scope == "osd":
        return ScopedFlag(flag, scope, _osd_id(target, osd_map))
    types = osd_map.bucket_types
    if scope == "class":
        classes = {node.device_class for node in osd_map.osd_node_by_id.values()}
        if not target or target not in classes:
            raise Invalid(f"No OSD has the device class {target!r}", field="target")
        if target in types:
            raise Invalid(
                f"{target} is also a CRUSH bucket, which Ceph would prefer", field="target"
            )
        return ScopedFlag(flag, scope, target)
    if target not in types or (scope == "host") != (types[target] == host_type):
        kind = "host" if scope == "host" else "CRUSH bucket other than a host"
        raise Invalid(f"The CRUSH map has no {kind} {target!r}", field="target")
    return ScopedFlag(flag, scope, target)


def _osd_id(target: str, osd_map: OsdMap) -> str:
    number = target.removeprefix("osd.")
    if not (number.isascii() and number.isdigit() and len(number) <= 10) or (
        int(number) not in osd_map.osd_by_id
    ):
        raise Invalid(f"There is no OSD {target!r}", field="target")
    return str(int(number))
