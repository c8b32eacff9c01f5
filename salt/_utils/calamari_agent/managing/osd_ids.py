"""Numbers of OSDs: taken, given back, and never lost.

An OSD that replaces a destroyed one claims its number. Whatever fails, that one is destroyed again
afterwards, with its place in CRUSH, so that the next attempt can claim it as well.
"""

from __future__ import annotations

import errno
import json
import time
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ..mon_client import MonClient
from ..problems import CommandError, in_words
from . import files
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
    if order.claimed is not None:
        restore_claim(order)
    return True


def keep_claim(order: Order) -> None:
    """Remember the place of the destroyed OSD: ceph-volume purges what it cannot complete."""
    path = _claim(order)
    if order.claimed is None or path.exists():
        return
    nodes = order.client.json("osd tree")["nodes"]
    node = next((node for node in nodes if node["id"] == order.claimed), None)
    if node is None:
        return
    place = order.client.json("osd find", id=order.claimed)["crush_location"]
    files.make_directory(path.parent)
    kept = {"weight": node["crush_weight"], "class": node.get("device_class"), "place": place}
    files.write(path, json.dumps(kept))


def restore_claim(order: Order) -> None:
    """Make the claimed OSD destroyed again, where it was, if it is gone."""
    path = _claim(order)
    if not path.exists():
        return
    number, client = order.claimed, order.client
    osd = next((osd for osd in client.json("osd dump")["osds"] if osd["osd"] == number), None)
    if osd is None:
        client.bytes("osd new", uuid=order.uuid, id=number)
        client.bytes("osd destroy-actual", id=number, yes_i_really_mean_it=True)
    if osd is None or "destroyed" in osd["state"]:  # also after an interruption just here
        kept = json.loads(path.read_text())
        place = [f"{kind}={name}" for kind, name in kept["place"].items()]
        client.bytes("osd crush add", id=number, weight=kept["weight"], args=place)
        if kept["class"]:
            client.bytes(
                "osd crush set-device-class", **{"class": kept["class"]}, ids=[str(number)]
            )
    files.remove(path)


def forget_claim(order: Order) -> None:
    """It has been honoured."""
    files.remove(_claim(order))


def _claim(order: Order) -> Path:
    return order.host.places.home / "claims" / f"{order.fsid}-osd.{order.claimed}.json"
