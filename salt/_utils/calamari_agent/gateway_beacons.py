"""Finds the gateways that have stopped reporting to the manager.

Ceph's service map keeps a dead gateway for a minute, and no health check follows when it leaves.
"""

from __future__ import annotations

import json
import time
from collections.abc import Callable
from typing import Any, NamedTuple

from .mon_client import MonClient
from .protocol.problems import CommandError

SAMPLE_SECONDS = 14.0
"""Three keepalives. Each sample is a line in the cluster's audit log."""
RETRY_SECONDS = 60.0
MISSED_BEACONS = 2.5


class _Beacon(NamedTuple):
    stamp: str
    first_seen: float


class GatewayBeacons:
    """`silent` names the gateways whose latest beacon has not changed for several periods."""

    def __init__(self, client: MonClient, clock: Callable[[], float] = time.monotonic) -> None:
        self.silent: list[str] = []
        self._client = client
        self._clock = clock
        self._beacons: dict[str, _Beacon] = {}
        self._next_sample = 0.0

    def forget(self) -> None:
        """Drop the samples. Without a manager no beacon arrives, even from a running gateway."""
        self.silent = []
        self._beacons = {}

    def sample(self, status: dict[str, Any]) -> None:
        """Ask the manager for the beacons if that is due. `status` is the reply to `ceph status`."""
        names = _names_by_key(status)
        now = self._clock()
        if not names:
            self.forget()
        elif now >= self._next_sample:
            self._next_sample = now + SAMPLE_SECONDS
            try:
                self._read_beacons(names, now)
            except (CommandError, ValueError):
                self.forget()
                self._next_sample = self._clock() + RETRY_SECONDS

    def _read_beacons(self, names: dict[str, str], now: float) -> None:
        request = {"prefix": "service status", "format": "json"}
        code, out, message = self._client.raw(request, b"", ["mgr"])
        if code:
            raise CommandError.from_reply(code, message)
        reports = json.loads(out).get("rgw", {})
        beacons = {}
        for key in names:
            stamp = reports.get(key, {}).get("last_beacon", "")
            known = self._beacons.get(key)
            beacons[key] = known if known and known.stamp == stamp else _Beacon(stamp, now)
        self._beacons = beacons
        has_repeated = any(beacon.first_seen < now for beacon in beacons.values())
        limit = MISSED_BEACONS * self._beacon_period() if has_repeated else SAMPLE_SECONDS
        # A restarted gateway is listed beside its predecessor, under the same name
        alive = {names[key] for key, beacon in beacons.items() if now - beacon.first_seen < limit}
        self.silent = sorted(set(names.values()) - alive)

    def _beacon_period(self) -> int:
        option = {"who": "mgr", "key": "mgr_stats_period"}
        return int(self._client.bytes("config get", format="plain", **option))


def _names_by_key(status: dict[str, Any]) -> dict[str, str]:
    """Return the name of each gateway by its key in the service map."""
    services = (status.get("servicemap") or {}).get("services") or {}
    entries = (services.get("rgw") or {}).get("daemons") or {}
    return {
        key: f"rgw.{(entry.get('metadata') or {}).get('id') or key}"
        for key, entry in entries.items()
        if isinstance(entry, dict)
    }
