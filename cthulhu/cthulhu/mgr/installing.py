"""The managers' module is wanted, or no longer: what speaks against it, and how far it is."""

from __future__ import annotations

import secrets
import socket
import time
from typing import TYPE_CHECKING, Annotated, Any

import msgspec

from calamari_agent.managing.mgr_module import BACKEND, NAME

from ..clock import from_epoch, iso
from ..errors import Conflict
from ..formats import Time, one_of
from ..orchestrator.actions.hosts import MANAGE, NotManaged
from ..orchestrator.steps import mgr_module
from ..orchestrator.world import World
from ..persistence.orchestrator import WantedModule

if TYPE_CHECKING:
    from ..manager import Manager

SILENT_AFTER = 15.0


class BackendRow(msgspec.Struct):
    """Calamari's module in the cluster's managers, which answers `ceph orch`."""

    state: Annotated[str, one_of("absent", "installing", "connected", "silent", "removing")]
    why: str
    """What it waits for, or what has failed"""
    mgr: str | None
    """The manager that called last"""
    last_contact: Time | None
    stale: bool
    """That manager has no monitor, so that what it knows is old"""


def row_of(manager: Manager, world: World) -> BackendRow:
    wanted = world.cluster.mgr_module["state"] if world.cluster.mgr_module else None
    if wanted is None or (wanted == "leaving" and mgr_module.is_gone(world)):
        return BackendRow("absent", "", None, None, False)
    mgr, current, at = manager.modules.heard.get(world.fsid, (None, True, 0.0))
    state = "connected" if time.time() - at < SILENT_AFTER else "silent"
    if wanted == "leaving":
        state = "removing"
    elif wanted == "installed" and not mgr_module.is_on(world):
        state = "installing"
    waits = manager.orchestrator.reconciler(world.fsid).waits
    why = "; ".join(wait.why for wait in waits if wait.about in ("", mgr_module.ABOUT))
    return BackendRow(state, why, mgr, iso(from_epoch(at)) if at else None, not current)


def install(manager: Manager, fsid: str, replace: bool) -> None:
    """Once more makes a new token, and switches it on anew. Raises Conflict, NotManaged."""
    _want(manager, fsid, "installed", check(manager, manager.orchestrator.look(fsid), replace))


def check(manager: Manager, world: World, replace: bool) -> str:
    """The backend that it would replace. Raises Conflict, NotManaged."""
    managers, options = manager.cluster(world.fsid).view.ask(
        [("mgr metadata", {}), ("config dump", {})]
    )
    for mgr in managers:
        _check(manager, world, mgr)
    backend = next((each["value"] for each in options if each["name"] == BACKEND), "")
    if backend == NAME:
        backend = world.cluster.mgr_module["former_backend"] if world.cluster.mgr_module else ""
    elif backend and not replace:
        raise Conflict(
            f"{backend} is the backend of ceph orch: --replace-backend takes its place",
            field="replace_backend",
        )
    return str(backend)


def _check(manager: Manager, world: World, mgr: dict[str, Any]) -> None:
    name, host = f"mgr.{mgr['name']}", mgr.get("hostname", "")
    if mgr.get("container_image") or mgr.get("pod_name"):
        raise Conflict(f"{name} runs in a container, where Calamari cannot put a module")
    if any(daemon.name == name for _, daemon in world.daemons("mgr")):
        return
    if any(server.hostname == host and server.manage for server in manager.servers.servers()):
        raise Conflict(f"{name} is on {host}: add that host first (calamari-ctl host add {host})")
    raise NotManaged(f"{name} is on {host}. {MANAGE}")


def link(manager: Manager, fsid: str) -> dict[str, Any]:
    """Address and token, for a module that somebody else puts in place. Raises Conflict."""
    wanted = manager.orchestrator.cluster(fsid).mgr_module
    if wanted is None or wanted["state"] == "leaving" or not manager.modules.listen():
        _want(manager, fsid, "by_hand", "")
    told = manager.modules.link(manager.orchestrator.cluster(fsid))
    return {**told, "host": told["host"] or socket.getfqdn()}


def remove(manager: Manager, fsid: str) -> None:
    """Its token is void at once."""
    cluster = manager.orchestrator.cluster(fsid)
    if cluster.mgr_module is None:
        return
    if cluster.mgr_module["state"] == "by_hand":
        cluster.mgr_module = None
    else:
        cluster.mgr_module["state"] = "leaving"
    manager.orchestrator.save_cluster(cluster)


def _want(manager: Manager, fsid: str, state: str, backend: str) -> None:
    if not manager.modules.listen():
        raise Conflict(manager.modules.why)
    cluster = manager.orchestrator.cluster(fsid)
    cluster.mgr_module = WantedModule(
        state=state, nonce=secrets.token_hex(16), former_backend=backend
    )
    cluster.note(mgr_module.ABOUT, None)
    manager.modules.heard.pop(fsid, None)
    manager.orchestrator.save_cluster(cluster)
    manager.modules.tick()
