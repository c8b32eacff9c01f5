"""The cephx users that can use a plan's images in one cluster, and not in the other."""

from __future__ import annotations

import re
import shlex
from collections.abc import Mapping, Sequence
from fnmatch import fnmatchcase

from calamari_agent.protocol.cephx import protection_of, words_of

from ..storage.cephx import caps
from ..storage.cephx.users import Users
from ..storage.rbd.specs import Spec

_NAMESPACE = re.compile(r"""\bnamespace(?:\s*=\s*|\s+)("[^"]*"|'[^']*'|\S+)""")
_OTHER_APPLICATION = re.compile(r"\btag\s+(?!rbd\b)")
_SOME_OBJECTS = re.compile(r"\bobject_prefix[\s=]+(?!rbd_data)")


Caps = Mapping[str, dict[str, str]]
"""By entity."""


def clients_of(users: Users, places: Sequence[Spec]) -> dict[str, dict[str, str]]:
    """Return the caps of the users that reach the images, except for Ceph's and Calamari's."""
    return {
        user.entity: user.caps
        for user in users.users
        if not protection_of(user.entity, users.own)
        if any(_grants_for(user.caps.get("osd", ""), place) for place in places)
    }


def lacking(clients: Caps, standby: Users, places: Sequence[Spec]) -> dict[str, str]:
    """Return for each client that the standby cluster lacks the command that adds it or its caps.

    A new user gets another key there.
    """
    found = {}
    others = {user.entity: user for user in standby.users}
    for entity, wanted in clients.items():
        other = others.get(entity)
        present = other.caps.get("osd", "") if other else ""
        missing = [
            grant
            for place in places
            if not _grants_for(present, place)
            for grant in _grants_for(wanted.get("osd", ""), place)
        ]
        if not missing:
            continue
        if other is None:
            words = ["add", entity, *words_of(wanted)]
        else:
            osd_cap = ", ".join(filter(None, [present, *dict.fromkeys(missing)]))
            mon_cap = other.caps.get("mon") or wanted.get("mon", "")
            words = ["caps", entity, *words_of(other.caps | {"mon": mon_cap, "osd": osd_cap})]
        found[entity] = shlex.join(["ceph", "auth", *words])
    return found


def _grants_for(osd_cap: str, place: Spec) -> list[str]:
    """Return the grants that give access to the data of images in this namespace."""
    return [grant for grant in caps.grants_in(osd_cap) if _reaches(grant, place)]


def _reaches(grant: str, place: Spec) -> bool:
    if _OTHER_APPLICATION.search(grant) or _SOME_OBJECTS.search(grant):
        return False
    pools = caps.pools_in(grant)
    if pools and place.pool not in pools:
        return False
    namespace = _NAMESPACE.search(grant)
    return namespace is None or fnmatchcase(place.namespace, namespace[1].strip("\"'"))
