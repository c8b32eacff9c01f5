"""The series of a cluster's busiest RBD images (docs/metrics.md)."""

from __future__ import annotations

import contextlib
import heapq
import threading
from collections.abc import Iterator, Mapping
from typing import Any

from calamari_agent.mon_client import MonClient
from calamari_agent.protocol import ceph_json, rbd_load
from calamari_agent.protocol.problems import CommandError
from calamari_agent.protocol.rbd_spec import Spec
from calamari_diamond.cluster import Point, Reply, osd_map

TOP = 10
"""Images by operations, and as many by bytes."""
REMIND_EVERY = rbd_load.EXPIRES / 2


class BusiestImages:
    """Of one cluster. Call `stop` before the client is used again or closed."""

    def __init__(self, interval: float) -> None:
        self._interval = interval
        self._epoch: int | None = None
        self._pools: list[str] = []
        self._ending = threading.Event()
        self._reminder: threading.Thread | None = None

    def points(self, client: MonClient, status: Reply) -> list[Point]:
        """Raises CommandError."""
        epoch = osd_map(status)["epoch"]
        if epoch != self._epoch:
            applications = client.json("osd pool application get")
            self._pools = [pool for pool, names in applications.items() if "rbd" in names]
            self._epoch = epoch
        if not self._pools:
            return []
        replies = [_ask(client, *command) for command in rbd_load.COMMANDS]
        self._ending.clear()
        self._reminder = threading.Thread(target=self._remind, args=(client,), daemon=True)
        self._reminder.start()
        return list(top_points(rbd_load.images_of(replies, self._pools)))

    def stop(self) -> None:
        self._ending.set()
        if self._reminder is not None:
            self._reminder.join()

    def _remind(self, client: MonClient) -> None:
        """Keeps the OSDs counting until the next interval: otherwise its replies would be empty."""
        for _ in range(round(self._interval / REMIND_EVERY) - 1):
            if self._ending.wait(REMIND_EVERY):
                return
            with contextlib.suppress(CommandError):  # the next interval reports it
                _ask(client, *rbd_load.COMMANDS[0])


def _ask(client: MonClient, prefix: str, arguments: Mapping[str, str]) -> Any:
    request = {"prefix": prefix, "format": "json", **arguments}
    code, out, message = client.raw(request, target=rbd_load.TARGET)
    if code:
        raise CommandError.from_reply(code, message)
    return ceph_json.loads(out)


def top_points(images: Mapping[Spec, Mapping[str, float]]) -> Iterator[Point]:
    series = {
        rbd_load.component_of(image): {
            **{name: rates[name] for name in rbd_load.RATES},
            **{name: rates[f"read_{name}"] + rates[f"write_{name}"] for name in ("ops", "bytes")},
        }
        for image, rates in images.items()
    }
    by_ops = heapq.nlargest(TOP, series, key=lambda image: series[image]["ops"])
    by_bytes = heapq.nlargest(TOP, series, key=lambda image: series[image]["bytes"])
    for image in sorted({*by_ops, *by_bytes}):
        for name, value in series[image].items():
            yield f"{image}.{name}", value
