"""What deleting a subvolume would destroy, and the plan for it."""

from __future__ import annotations

from calamari_agent.protocol.subvolumes import CLONING
from calamari_api.common import ConfirmedRemoval, Deletion

from ...cluster import dependents
from ...cluster.command_output import typed
from ...cluster.confirmation import deletion_of, require_confirmed
from ...cluster.view import ClusterView
from ...errors import Conflict, NotFound
from ...requests.plan import Plan
from . import inventory
from .command_lines import line
from .names import SubvolumeId, parse_subvolume
from .plans import answers, plan
from .rows import SubvolumeDetails


def deletion(view: ClusterView, identifier: str) -> Deletion:
    place = parse_subvolume(identifier)
    return _deletion(view, place, _contents(view, place))[0]


def plan_removal(view: ClusterView, place: SubvolumeId, arguments: ConfirmedRemoval) -> Plan:
    found = _contents(view, place)
    if found.state in CLONING:
        raise Conflict(f"{place} is being cloned: wait for that, or cancel the clone")
    loss, unknown = _deletion(view, place, found)
    require_confirmed(loss, arguments.confirm, unknown)
    identity = {"path": found.path, "state": found.state}
    return plan(
        f"Deleting the subvolume {place}",
        "remove",
        place,
        {**identity, "snapshots": found.snapshots, "only_if_empty": loss.confirm is None},
        line("subvolume rm", place, force=found.path is None),
        [answers("contents", place, None)],
    )


def _contents(view: ClusterView, place: SubvolumeId) -> SubvolumeDetails:
    answer = inventory.ask(view, "contents", id=str(place))
    if answer is None:
        raise NotFound.of("subvolume", place)
    return typed(answer, SubvolumeDetails)


def _deletion(
    view: ClusterView, place: SubvolumeId, found: SubvolumeDetails
) -> tuple[Deletion, str]:
    """Also says why its clients are not known."""
    count = len(found.snapshots)
    name = f"{place} and {count} snapshot{'' if count == 1 else 's'}" if count else str(place)
    entries = count if count or found.never_written else None
    clients = dependents.damaged(view, "subvolume", str(place))
    return deletion_of(name, found.used_bytes, entries, clients.names()), clients.why_unknown


def overlap(one: str, other: str) -> bool:
    """Whether one of these paths is the other, or inside it."""
    one, other = one.rstrip("/") + "/", other.rstrip("/") + "/"
    return one.startswith(other) or other.startswith(one)
