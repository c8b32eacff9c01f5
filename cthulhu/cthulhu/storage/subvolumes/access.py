"""Who may mount a subvolume, and with which commands."""

from __future__ import annotations

import shlex
from collections.abc import Iterable, Mapping
from typing import Any

from calamari_agent.protocol.subvolumes import PREFIX
from calamari_api.inputs import UNSET
from calamari_api.resources import subvolume as api
from calamari_api.resources.fs_client import FsClientRow
from calamari_api.resources.subvolume import SubvolumeMount, SubvolumeRow, SubvolumeUser
from calamari_api.risks import CANNOT_CHECK, IN_USE, Risk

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
    if held == "rw":
        planned.risks += _risks_to_writers(view, place, user)
    return planned


def openings(held: Mapping[str, Any], given: Mapping[str, Any]) -> list[Opening]:
    """Return the opening if a user that may only read may then write too."""
    user = given.get("user")
    if not user or (held.get("access"), given.get("access", "rw")) != ("r", "rw"):
        return []
    return [Opening("access", user, f"{user} may then write to the subvolume", (f"{user} rw",))]


def _risks_to_writers(view: ClusterView, place: SubvolumeId, user: str) -> list[Risk]:
    mounted = _mounted(_clients(view, place), place, user)
    if mounted is None:
        detail = f"Clients of {user} may be writing to {place}, but that is not known"
        return [Risk.of(CANNOT_CHECK, detail, [f"{user} by any fs_client"])]
    labels = [each.label for each in mounted]
    detail = f"These clients could no longer write to {place}: {listed(labels, 5)}"
    return [Risk.of(IN_USE, detail, [f"{user} by {it}" for it in labels])] if labels else []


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
    mounted = _mounted(found, place, user)
    names = listed([each.label for each in mounted or ()], 5)
    if given.evict is UNSET and mounted != []:
        why = f". {found.lack.message}" if found.lack else ", because an MDS does not answer"
        raise Conflict(
            f"Clients of {user} keep their access until they unmount: {names or f'not known{why}'}. "
            "Set evict to true (--evict) to evict them, which loses their unwritten data, or to "
            "false (--no-evict) to let them go on",
            field="evict",
        )
    if not given.evict:
        planned.headline += f" (still mounted by {names})" if names else ""
    elif mounted is None:
        why = f"The clients of {user} are not known: an MDS does not answer"
        raise found.why_unknown(why, "evict")
    elif mounted:
        # Evicting comes last, so that they cannot mount again. The user's absence is no proof of it
        planned.commands += map(eviction.command_for, mounted)
        planned.asks = []
        planned.headline += f", and evicting {names}"
    return planned


def _mounted(found: clients.Clients, place: SubvolumeId, user: str) -> list[FsClientRow] | None:
    """Return the user's clients, or None if they are not known."""
    rows = found.of(place.filesystem)
    return None if rows is None else [each for each in rows if each.user == user]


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
