"""The place of the gateway's zone in a multi-site realm."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any


class Site:
    """`period` is the realm's current one. A zone that it does not list is in no realm."""

    def __init__(self, zone: str, period: Mapping[str, Any] | None) -> None:
        groups = period["period_map"]["zonegroups"] if period else []
        self.zone = zone
        self.group: Mapping[str, Any] | None = next(
            (it for it in groups if zone in _zones([it]).values()), None
        )
        self._groups = groups if self.group else []
        zones = _zones(self._groups)
        self.master = zones.get(period["master_zone"], zone) if period else zone
        """The zone that changes the realm's users and buckets."""
        self.others = sorted(set(zones.values()) - {zone})
        self.peers = sorted(set(_zones([self.group]).values()) - {zone}) if self.group else []
        """The other zones of its zone group, which have the same buckets."""

    def other_group(self, group_id: str) -> str | None:
        """The name of a bucket's zone group, unless it is this zone's."""
        if self.group is None or group_id in ("", self.group["id"]):
            return None
        return next((it["name"] for it in self._groups if it["id"] == group_id), group_id)


def _zones(groups: list[Any]) -> dict[str, str]:
    return {zone["id"]: zone["name"] for group in groups for zone in group["zones"]}
