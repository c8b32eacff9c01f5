"""Commands that put items where they shall be in the CRUSH map, each without a moment in between in
which an OSD is nowhere.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Any

from ..errors import Invalid, NotFound
from .crush import ONE, Crush, CrushBucket
from .osd_map import OsdMap
from .queries import Command

HOST = "host"
WEIGHT_STEP = 2
"""A difference in raw weight that is none: Ceph cuts weights to 16 binary places."""


def checked_items(
    osd_map: OsdMap, items: Sequence[dict[str, Any]], inside: Iterable[int] = ()
) -> dict[int, float | None]:
    """Item id to the weight asked for, None: as it is. `inside`: the bucket and all above it.

    Raises Invalid (named twice, a cycle), NotFound (no such bucket or OSD; a shadow is none).
    """
    above = set(inside)
    found: dict[int, float | None] = {}
    for number, item in enumerate(items):
        identifier = item["id"]
        if identifier in found:
            raise Invalid(f"{identifier} is named twice", field=f"items.{number}.id")
        if identifier < 0 and identifier not in osd_map.crush.node_by_id:
            raise NotFound.of("crush_node", identifier)
        if identifier >= 0 and identifier not in osd_map.osd_by_id:
            raise NotFound.of("osd", identifier)
        if identifier in above:
            name = osd_map.crush.node_by_id[identifier].name
            raise Invalid(
                f"{name} cannot lie below itself: it is this bucket, or above it",
                field=f"items.{number}.id",
            )
        # The weight of a bucket is the sum of what it holds; a client may send it back.
        found[identifier] = item.get("weight") if identifier >= 0 else None
    return found


def bucket_named(crush: Crush, to: dict[str, str]) -> CrushBucket:
    """The bucket that a `move` goes to, by its `type` and `name`. Raises Invalid (a shadow is none)."""
    found = crush.node_by_id.get(crush.id_by_name.get(to["name"], 0))
    if found is None or found.type_name != to["type"]:
        raise Invalid(f"There is no {to['type']} {to['name']}", field="to.name")
    return found


def raw(weight: float) -> int:
    return int(weight * ONE)


def same(weight: float | None, held: int) -> bool:
    return weight is None or abs(raw(weight) - held) <= WEIGHT_STEP


def placing(
    crush: Crush, identifier: int, weight: float | None, place: str, bucket: CrushBucket | None
) -> Command | None:
    """The command that brings an item to `place` (`host=node1`), which is `bucket` if that exists.
    None when it is there, and has that weight."""
    held = {item.id: item.weight for item in bucket.items} if bucket else {}
    if identifier < 0:
        if identifier in held:
            return None
        return "osd crush move", {"name": crush.node_by_id[identifier].name, "args": [place]}
    if identifier in held and same(weight, held[identifier]):
        return None
    if identifier not in crush.parents:
        return "osd crush add", {"id": identifier, "weight": weight or 0.0, "args": [place]}
    if identifier not in held and same(weight, _present_weight(crush, identifier)):
        return "osd crush move", {"name": f"osd.{identifier}", "args": [place]}
    return "osd crush set", {"id": identifier, "weight": weight, "args": [place]}


def _present_weight(crush: Crush, osd_id: int) -> int:
    parent = crush.node_by_id[crush.parents[osd_id][0]]
    return next(item.weight for item in parent.items if item.id == osd_id)


def taking_out(crush: Crush, identifier: int, name: str) -> Command:
    """The command that takes an item out of the bucket of that name. An empty bucket goes for good, one that holds
    something is left as a root of its own: nothing below it is lost."""
    if identifier >= 0:
        return "osd crush rm", {"name": f"osd.{identifier}", "ancestor": name}
    below = crush.node_by_id[identifier]
    verb = "unlink" if below.items else "rm"
    return f"osd crush {verb}", {"name": below.name, "ancestor": name}


def staying(osd_map: OsdMap, osd_ids: Iterable[int], location: dict[str, str]) -> list[Command]:
    """The commands that let OSDs come back to this place when they restart.

    A starting OSD puts itself below the bucket of its `crush_location`: by default the one of type
    host that has its host's name, up to the first dot.
    """
    kind, name = next(iter(location.items()))
    words = " ".join(f"{kind}={name}" for kind, name in reversed(location.items()))
    commands: list[Command] = []
    for osd_id in sorted(osd_ids):
        who: dict[str, Any] = {"who": f"osd.{osd_id}", "name": "crush_location"}
        metadata = osd_map.metadata_by_id.get(osd_id)
        home = metadata.hostname.partition(".")[0] if metadata else None
        if kind == HOST and name == home:
            commands.append(("config rm", who))
        else:
            commands.append(("config set", who | {"value": words}))
    return commands
