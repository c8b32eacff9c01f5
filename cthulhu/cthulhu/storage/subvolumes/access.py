"""Who may mount a subvolume, and with which commands."""

from __future__ import annotations

import shlex
from collections.abc import Iterable, Mapping
from typing import Any

from calamari_agent.protocol.subvolumes import PREFIX
from calamari_api.resources import subvolume as api
from calamari_api.resources.preview import Warned
from calamari_api.resources.subvolume import SubvolumeMount, SubvolumeRow, SubvolumeUser

from ...cluster.command_output import typed
from ...cluster.view import ClusterView
from ...errors import CalamariError, Conflict, Invalid, listed
from ...requests.plan import Opening, Plan, risks_of
from ..cephfs import clients, eviction
from ..cephx.protection import require_unprotected
from ..cephx.users import NEW_NAME
from . import inventory
from .command_lines import line
from .names import SubvolumeId, parse_subvolume
from .plans import answers, plan

PER_JOB = 200


class ForeignUser(Conflict):
    code, title = "foreign_user", "The cephx user does not belong to this subvolume"


def users(view: ClusterView, identifier: str) -> list[SubvolumeUser]:
    """Reads the users that have access now. Raises NotFound."""
    levels = _authorized(view, inventory.one(view, identifier))
    return [SubvolumeUser(*each) for each in sorted(levels.items())]


def authorized_for(view: ClusterView, rows: Iterable[SubvolumeRow]) -> dict[str, dict[str, str]]:
    """Reads the access (`rw` or `r`) by subvolume and user, in few jobs."""
    ids, found = [row.id for row in rows if row.path], list[Any]()
    for start in range(0, len(ids), PER_JOB):
        commands = [(f"{PREFIX} authorized", {"id": it}) for it in ids[start : start + PER_JOB]]
        found += view.asker.ask(commands, resume=False)
    return dict(zip(ids, typed(found, list[dict[str, str]]), strict=True))


def _authorized(view: ClusterView, row: SubvolumeRow) -> dict[str, str]:
    return authorized_for(view, [row]).get(row.id, {})


def mounts(view: ClusterView, identifier: str) -> list[SubvolumeMount]:
    row = inventory.one(view, identifier)
    return [_mount(row, *each) for each in sorted(_authorized(view, row).items())]


def _mount(row: SubvolumeRow, user: str, access: str) -> SubvolumeMount:
    name, point, path = user.removeprefix("client."), f"/mnt/{row.name}", row.path or ""
    fuse = ["ceph-fuse", f"--name={user}", f"--client_fs={row.filesystem}", "-r", path]
    # Every kernel knows this form; mount.ceph takes the monitors from ceph.conf
    options = f"name={name},mds_namespace={row.filesystem}"
    if access == "r":
        fuse, options = [*fuse, "-o", "ro"], f"{options},ro"
    kernel = ["mount", "-t", "ceph", f":{path}", point, "-o", options]
    return SubvolumeMount(user, access, point, shlex.join([*fuse, point]), shlex.join(kernel))


def plan_authorize(
    view: ClusterView, row: SubvolumeRow, given: api.SubvolumeAuthorize
) -> Plan | None:
    place, user, access = parse_subvolume(row.id), _checked(given.user), given.access
    if (held := _authorized(view, row).get(user)) == access:
        return None
    _require_ours(view, place, user)
    options = {"access_level": access, "tenant_id": f"calamari:{place}"}
    planned = plan(
        f"Letting {user} {'read' if access == 'r' else 'read and write'} the subvolume {place}",
        "authorize",
        place,
        {"path": row.path, "user": user, "access": access},
        line("subvolume authorize", place, user.removeprefix("client."), **options),
        [answers("authorized", place, {user: access})],
    )
    planned.risks += risks_of(openings({"access": held}, {"user": user, "access": access}))
    return planned


def openings(held: Mapping[str, Any], given: Mapping[str, Any]) -> list[Opening]:
    user, access = given.get("user"), given.get("access", "rw")
    if not user or held.get("access") in ("rw", access):
        return []
    may = "read" if access == "r" else "read and write"
    return [Opening("access", user, f"{user} may {may} the subvolume")]


def plan_deauthorize(
    view: ClusterView, row: SubvolumeRow, given: api.SubvolumeDeauthorize
) -> Plan | None:
    place, user = parse_subvolume(row.id), _checked(given.user)
    if user not in _authorized(view, row):
        return None
    _require_ours(view, place, user)
    planned = plan(
        f"Revoking the access of {user} to the subvolume {place}",
        "deauthorize",
        place,
        {"path": row.path, "user": user},
        line("subvolume deauthorize", place, user.removeprefix("client.")),
        [answers("authorized", place, {user: access}, False) for access in ("rw", "r")],
    )
    found = _clients(view, place)
    rows = found.of(place.filesystem)
    mounted = None if rows is None else [each for each in rows if each.user == user]
    names = listed([each.label for each in mounted or ()], 5)
    if not given.evict:
        if mounted != []:
            why = f". {found.lack.message}" if found.lack else ", because an MDS does not answer"
            who = names or f"not known{why}"
            left = f"Clients that keep their access until they unmount or are evicted: {who}"
            planned.warnings = [Warned("evict", left)]
            planned.headline += f" (still mounted by {names})" if names else ""
    elif mounted is None:
        why = f"The clients of {user} are not known: an MDS does not answer"
        raise found.why_unknown(why, "evict")
    elif mounted:
        # Evicting comes last, so that they cannot mount again. The user's absence is no proof of it
        planned.commands += map(eviction.command_for, mounted)
        planned.asks = []
        planned.headline += f", and evicting {names}"
        planned.warnings = [Warned("evict", f"These clients lose their unwritten data: {names}")]
    return planned


def _clients(view: ClusterView, place: SubvolumeId) -> clients.Clients:
    """That they are unknown must not keep anybody from revoking access."""
    try:
        return clients.fetch(view)
    except CalamariError:
        return clients.Clients([], frozenset([place.filesystem]), 0.0)


def _checked(user: str) -> str:
    if not NEW_NAME.fullmatch(user):
        raise Invalid(
            "Must be client. and up to 128 letters, digits or _ . @ + -, such as client.web",
            field="user",
        )
    require_unprotected(user, field="user")
    return user


def _require_ours(view: ClusterView, place: SubvolumeId, user: str) -> None:
    if objection := inventory.ask(view, "objection", id=str(place), user=user):
        raise ForeignUser(str(objection), field="user")
