"""The cephx users that can use a plan's images in one cluster, and not in the other."""

from __future__ import annotations

import re
import shlex
from collections.abc import Sequence
from fnmatch import fnmatchcase

from calamari_agent.protocol.cephx import protection_of, words_of

from ..storage.cephx import caps
from ..storage.cephx.users import Users
from ..storage.rbd.specs import Spec

_NAMESPACE = re.compile(r"""\bnamespace(?:\s*=\s*|\s+)("[^"]*"|'[^']*'|\S+)""")
_OTHER_APPLICATION = re.compile(r"\btag\s+(?!rbd\b)")
_SOME_OBJECTS = re.compile(r"\bobject_prefix[\s=]+(?!rbd_data)")


def lacking(active: Users, standby: Users, places: Sequence[Spec]) -> dict[str, str]:
    """Return for each user that the standby cluster lacks the command that adds it or its caps.

    A new user gets another key there. The users of daemons and of Calamari are left out.
    """
    found = {}
    others = {user.entity: user for user in standby.users}
    for user in active.users:
        if protection_of(user.entity, active.own):
            continue
        other = others.get(user.entity)
        present = other.caps.get("osd", "") if other else ""
        missing = [
            grant
            for place in places
            if not _grants_for(present, place)
            for grant in _grants_for(user.caps.get("osd", ""), place)
        ]
        if not missing:
            continue
        if other is None:
            words = ["add", user.entity, *words_of(user.caps)]
        else:
            osd_cap = ", ".join(filter(None, [present, *dict.fromkeys(missing)]))
            mon_cap = other.caps.get("mon") or user.caps.get("mon", "")
            words = ["caps", user.entity, *words_of(other.caps | {"mon": mon_cap, "osd": osd_cap})]
        found[user.entity] = shlex.join(["ceph", "auth", *words])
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
