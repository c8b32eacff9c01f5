"""Commands that move items in the CRUSH map without ever leaving an OSD unplaced."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Any

from calamari_api.inputs import UNSET
from calamari_api.resources.crush_node import CrushItemInput, CrushParent

from ..errors import Invalid, NotFound
from .crush import ONE, Crush, CrushBucket
from .osd_map import OsdMap
from .queries import Command

HOST = "host"
WEIGHT_STEP = 2
"""Tolerance in raw weight: Ceph truncates weights to 16 binary places."""


def checked_items(
    osd_map: OsdMap, items: Sequence[CrushItemInput], inside: Iterable[int] = ()
) -> dict[int, float | None]:
    """Item id to the requested weight (None: unchanged). `inside`: the bucket and its ancestors.

    Raises Invalid for duplicates and cycles, NotFound for unknown items and shadow buckets.
    """
    above = set(inside)
    found: dict[int, float | None] = {}
    for number, item in enumerate(items):
        identifier = item.id
        if identifier in found:
            raise Invalid(f"{identifier} is listed twice", field=f"items.{number}.id")
        if identifier < 0 and identifier not in osd_map.crush.node_by_id:
            raise NotFound.of("crush_node", identifier)
        if identifier >= 0 and identifier not in osd_map.osd_by_id:
            raise NotFound.of("osd", identifier)
        if identifier in above:
            name = osd_map.crush.node_by_id[identifier].name
            raise Invalid(
                f"{name} cannot be moved below itself: it is this bucket or one of its ancestors",
                field=f"items.{number}.id",
            )
        # Clients may echo a bucket's weight, which is only the sum of its items.
        found[identifier] = None if identifier < 0 or item.weight is UNSET else item.weight
    return found


def bucket_named(crush: Crush, to: CrushParent) -> CrushBucket:
    """The destination of a `move`, by `type` and `name`. Raises Invalid."""
    found = crush.node_by_id.get(crush.id_by_name.get(to.name, 0))
    if found is None or found.type_name != to.type:
        raise Invalid(f"There is no {to.type} {to.name}", field="to.name")
    return found


def raw(weight: float) -> int:
    return int(weight * ONE)


def same(weight: float | None, held: int) -> bool:
    return weight is None or abs(raw(weight) - held) <= WEIGHT_STEP


def placing(
    crush: Crush, identifier: int, weight: float | None, place: str, bucket: CrushBucket | None
) -> Command | None:
    """The command that moves an item to `place` (`host=node1`), which is `bucket` if that exists.
    None if the item is already there with that weight."""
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


def removal_command(crush: Crush, identifier: int, name: str) -> Command:
    """The command that removes an item from the named bucket. An empty bucket is deleted; any other
    becomes a root, so that its items are kept."""
    if identifier >= 0:
        return "osd crush rm", {"name": f"osd.{identifier}", "ancestor": name}
    below = crush.node_by_id[identifier]
    verb = "unlink" if below.items else "rm"
    return f"osd crush {verb}", {"name": below.name, "ancestor": name}


def staying(osd_map: OsdMap, osd_ids: Iterable[int], location: dict[str, str]) -> list[Command]:
    """The commands that keep OSDs at this location when they restart.

    A starting OSD moves itself to its `crush_location`, by default the host bucket with its short
    host name.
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
