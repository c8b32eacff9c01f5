"""Numbers of OSDs: taken, given back, and never lost.

An OSD that replaces a destroyed one claims its number. Whatever fails, that one is destroyed again
afterwards, with its place in CRUSH, so that the next attempt can claim it as well.
"""

from __future__ import annotations

import errno
import json
import time
from dataclasses import dataclass
from typing import Any

from ..mon_client import MonClient
from ..problems import CommandError, in_words
from .host import Host
from .refusals import refusal


@dataclass(frozen=True)
class Order:
    """An OSD that is wanted. `uuid` is the caller's; `claimed` is the number of a destroyed OSD."""

    host: Host
    client: MonClient
    fsid: str
    uuid: str
    claimed: int | None = None
    device_class: str | None = None


def find(client: MonClient, uuid: str) -> dict[str, Any] | None:
    """What the cluster's map says of the OSD with this uuid."""
    osds: list[dict[str, Any]] = client.json("osd dump")["osds"]
    return next((osd for osd in osds if osd["uuid"] == uuid), None)


def is_new(client: MonClient, uuid: str) -> bool:
    """Whether it has a number, and has never run."""
    found = find(client, uuid)
    return found is not None and "new" in found["state"]


def take(order: Order) -> int:
    """The number that belongs to the uuid; a new one unless there is one. Raises AgentError
    (`id_taken`), CommandError."""
    found = find(order.client, order.uuid)
    if found is not None:
        return int(found["osd"])
    request: dict[str, Any] = {"prefix": "osd new", "format": "json", "uuid": order.uuid}
    if order.claimed is not None:
        request["id"] = order.claimed
    facts = {"crush_device_class": order.device_class} if order.device_class else {}
    for _ in range(20):
        code, out, said = order.client.raw(request, json.dumps(facts).encode() if facts else b"")
        if -code != errno.EAGAIN:  # the monitors are just changing this OSD
            break
        time.sleep(0.5)
    if order.claimed is not None and -code in (errno.EEXIST, errno.EINVAL):
        raise refusal(
            "id_taken",
            f"osd.{order.claimed} is not destroyed: {said}",
            f"Destroy osd.{order.claimed} first, or choose another number: "
            "`ceph osd tree destroyed` lists those that can be replaced",
            errno.EEXIST,
        )
    if code:
        raise CommandError(abs(code), in_words(abs(code), said))
    return int(json.loads(out)["osdid"])


def give_back(order: Order) -> bool:
    """Undo `take`. False: the OSD has run, and stays."""
    found = find(order.client, order.uuid)
    if found is not None:
        if "new" not in found["state"]:
            return False
        prefix = "osd purge-new" if order.claimed is None else "osd destroy-actual"
        order.client.bytes(prefix, id=int(found["osd"]), yes_i_really_mean_it=True)
    return True
