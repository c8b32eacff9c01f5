"""The details of an image that are read from the cluster on request: clients, usage, mirroring."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from gevent.lock import Semaphore

from calamari_agent.protocol import rbd as agent
from calamari_api.resources.rbd_image import RbdClient, RbdMirrorSite, RbdUsage

from ...cluster.command_output import typed
from ...errors import Conflict
from ..cephx.sessions import users_by_address
from .mirror_loss import loss_of
from .targets import Target, WithoutMirror

MAX_MEASURING = 4
"""Without an object map, `rbd du` asks the OSDs for every object."""
_measuring = Semaphore(MAX_MEASURING)


def _clients(target: Target) -> list[RbdClient]:
    watching = {each.address: each.client for each in target.watchers()}
    locking = {each.address: each.client for each in target.image.locks}
    users = users_by_address(target.view) if watching or locking else {}
    daemons = set[str]()
    if watching and target.image.mirroring:
        others = WithoutMirror.of(target).watchers()
        daemons = watching.keys() - {each.address for each in others}
    return [
        RbdClient(at, client, users.get(at), at in watching, at in locking, at in daemons)
        for at, client in sorted({**locking, **watching}.items())
    ]


def _query(target: Target, verb: str) -> Any:
    command = agent.QUERY, {"args": [*verb.split(), *target.args]}
    return target.view.ask([command], agent.USAGE_LIMIT + 10)[0]


def _usage(target: Target) -> list[RbdUsage]:
    if _measuring.locked():
        raise Conflict(f"{MAX_MEASURING} images are already being measured: try again later")
    with _measuring:
        return typed(_query(target, "du").get("images"), list[RbdUsage])


def _mirror_status(target: Target) -> list[RbdMirrorSite]:
    target.require_mirrored()
    status = _query(target, "mirror image status")
    return typed([status, *status.get("peer_sites", ())], list[RbdMirrorSite])


DETAILS: dict[str, Callable[[Target], Any]] = {
    "clients": _clients,
    "usage": _usage,
    "mirror_status": _mirror_status,
    "mirror_loss": loss_of,
}
