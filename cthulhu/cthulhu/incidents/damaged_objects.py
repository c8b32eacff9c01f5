"""Lists inconsistent and unfound objects, and names their images and owners."""

from __future__ import annotations

import re
from collections.abc import Iterable
from contextlib import suppress

import msgspec
from gevent.pool import Pool

from calamari_api.resources.damaged_object import DamagedObjectRow, RadosObject

from ..cluster import agent_commands, replies
from ..cluster.command_output import typed
from ..cluster.view import ClusterView
from ..errors import CalamariError
from ..storage.rbd import cache
from ..storage.rbd.inventory import RbdInventory
from ..storage.rbd.objects import image_of_object, is_of_an_image
from ..storage.rbd.owners import owner_of
from ..storage.rbd.specs import Spec
from .evidence import InconsistentPg

MOST_PGS, MOST_OBJECTS, AT_ONCE = 20, 100, 5
TIMEOUT = 10.0
_PG = re.compile(r"pg (\d+\.[0-9a-f]+) (?:is (\S+)|has \d+ unfound)")


class _ObjectId(msgspec.Struct):
    oid: str
    namespace: str = ""


class _Missing(msgspec.Struct):
    oid: _ObjectId


class _Unfound(msgspec.Struct):
    objects: list[_Missing]
    num_unfound: int = 0


def image_and_owner(inventory: RbdInventory, pgid: str, name: str) -> tuple[str | None, str | None]:
    image = image_of_object(inventory, int(pgid.partition(".")[0]), name)
    if image is None:
        return None, None
    owner = owner_of(image)
    spec = Spec(inventory.pools[image.pool], image.namespace, image.name)
    return str(spec), owner.label if owner else None


def images_for(view: ClusterView, names: Iterable[str]) -> RbdInventory:
    """Return the list of images, which is read only if one of these objects needs it."""
    if any(map(is_of_an_image, names)):
        with suppress(CalamariError):  # the damage may have stopped the pool
            cache.listed(view, in_background=False)
    return cache.last_known(view)


def read(view: ClusterView, with_images: bool) -> DamagedObjectRow:
    """Ask for the objects of each PG that Ceph's health names."""
    found = DamagedObjectRow([], [])
    wanted = _damaged_pgs(view)
    if len(wanted) > MOST_PGS:
        found.gaps.append(f"Only the first {MOST_PGS} of {len(wanted)} PGs were examined")
    Pool(AT_ONCE).map(lambda entry: _add(view, found, *entry), wanted[:MOST_PGS])
    found.objects.sort(key=lambda row: (row.pg, row.object))
    if with_images:
        inventory = images_for(view, (row.object for row in found.objects))
        for row in found.objects:
            row.image, row.owner = image_and_owner(inventory, row.pg, row.object)
        if unnamed := sum(is_of_an_image(row.object) and not row.image for row in found.objects):
            found.gaps.append(f"The images of {unnamed} objects are deleted, or cannot be listed")
    elif found.objects:
        found.gaps.append("Your role may not read images, so they are not named")
    return found


def _damaged_pgs(view: ClusterView) -> list[tuple[str, str]]:
    found = set()
    for name in ("PG_DAMAGED", "OBJECT_UNFOUND"):
        check = view.health.checks.get(name)
        for line in filter(None, (_PG.match(it.message) for it in (check.detail if check else ()))):
            states = line[2] or "unfound"
            found |= {(line[1], word) for word in ("inconsistent", "unfound") if word in states}
    return sorted(found)


def _add(view: ClusterView, found: DamagedObjectRow, pgid: str, problem: str) -> None:
    try:
        names, count = (_unfound if problem == "unfound" else _inconsistent)(view, pgid)
    except CalamariError as error:
        found.gaps.append(f"The {problem} objects of PG {pgid} cannot be listed: {error.detail}")
        return
    pool = view.osd_map.pool_by_id.get(int(pgid.partition(".")[0]))
    names = names[:MOST_OBJECTS]
    found.objects += [RadosObject(pgid, pool.name if pool else "", it, problem) for it in names]
    if count > len(names):
        found.gaps.append(f"PG {pgid} has {count - len(names)} more {problem} objects")
    elif not names:
        found.gaps.append(f"Ceph lists no {problem} object of PG {pgid}")


def inconsistent_objects(view: ClusterView, pgid: str) -> InconsistentPg:
    reply = agent_commands.ask(view, "calamari inconsistent objects", TIMEOUT, pgid=pgid)
    return typed(reply, InconsistentPg)


def _inconsistent(view: ClusterView, pgid: str) -> tuple[list[str], int]:
    listing = inconsistent_objects(view, pgid)
    return [entry.name for entry in listing.objects], listing.count


def _unfound(view: ClusterView, pgid: str) -> tuple[list[str], int]:
    command = "list_unfound", {"pgid": pgid, "__target__": ["pg", pgid]}
    listing = replies.read(view.ask([command], TIMEOUT)[0], _Unfound, command[0])
    ids = (entry.oid for entry in listing.objects)
    return ["/".join(filter(None, (it.namespace, it.oid))) for it in ids], listing.num_unfound
