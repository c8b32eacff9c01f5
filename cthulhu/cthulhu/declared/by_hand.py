"""Refuses a change by hand that drift repair would undo.

During an outage every change passes, because it may be the way out, and repair then leaves it alone.
A change of storage also passes if its repair would have a risk, as after raising a quota.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ..cluster.sync_objects import SyncType
from ..cluster.view import ClusterView
from ..errors import Conflict, listed
from ..orchestrator.engine import Engine
from ..orchestrator.snapshot import NO_SCHEDULE, ClusterSnapshot
from ..orchestrator.steps import deletion, settings
from ..persistence.orchestrator import DesiredHost, OsdRemoval
from ..requests.factory import input_of
from ..requests.plan import Plan
from . import desired_state, kept
from .controller import SpecController, name_of
from .storage.entry import POOL, Entry
from .storage.kinds import KINDS, Found
from .storage.survey import Difference, survey

READ_TIMEOUT = 5.0
MAX_NAMED = 5


@dataclass(frozen=True)
class Call:
    """A call on an object of a cluster, which has been planned."""

    resource: str
    method: str
    path: Sequence[str]
    """Below the resource: the id, and then `command` and its name."""
    body: Mapping[str, Any]
    plan: Plan
    is_dry_run: bool


def check_rows(engine: Engine, controller: SpecController, target: ClusterSnapshot) -> None:
    """`target` has the hosts and services as the caller wants them. Raises Conflict."""
    if deletion.is_due(target):
        return
    before, names = engine.snapshot(target.fsid), []
    for row in desired_state.differing(target, controller.desired_snapshot(target)):
        if isinstance(row, DesiredHost):
            old, new = (it.hosts.get(row.name) for it in (before, target))
            is_changed = (old and old.desired) != (new and new.desired)
        else:
            was, now = (it.service(row.name) for it in (before, target))
            is_changed = (was and was.service) != (now and now.service)
        names += [name_of(row)] * is_changed
    dead: list[str] = []
    for name in sorted(controller.document.hostnames & target.hosts.keys() & before.hosts.keys()):
        host = target.hosts[name].desired
        if host.deleting and not before.hosts[name].desired.deleting:
            (names if engine.hosts.is_in_contact(host.minion_id) else dead).append(name_of(host))
    _refuse_or_keep(engine, controller, names)
    if dead:
        kept.keep(engine, target.fsid, dead)


def check_call(engine: Engine, controller: SpecController, view: ClusterView, call: Call) -> None:
    """It may query the cluster. Raises Conflict."""
    names = [*_options(engine, view, call.plan), *_storage(controller, view, call)]
    _refuse_or_keep(engine, controller, names, call.is_dry_run)


def check_keeping(engine: Engine, controller: SpecController | None, removal: OsdRemoval) -> None:
    """Raise Conflict if the spec drains this OSD's host, which it does whatever its `drift` says."""
    host = engine.hosts.peek(removal.host)
    if not (controller and host) or host.name in controller.document.hostnames:
        return
    was_listed = host.name in engine.cluster(removal.fsid).policy.get("hosts", {})
    if was_listed and NO_SCHEDULE in host.labels:
        raise Conflict(
            f"The cluster spec {controller.row.name} no longer lists {host.name}, and would remove"
            f" osd.{removal.osd_id} again. List the host again, or stop its whole drain"
        )


def _refuse_or_keep(
    engine: Engine, controller: SpecController, names: list[str], is_dry_run: bool = False
) -> None:
    fsid, spec = controller.row.fsid, controller.row.name
    names = [name for name in names if not kept.is_kept(engine.cluster(fsid), name)]
    if names and not _has_outage(engine, fsid):
        raise Conflict(
            f"The cluster spec {spec} declares the {listed(names, MAX_NAMED)}, and would undo this"
            f" change. Change the spec instead (`calamari declared export {spec}` prints it), or"
            " give it `drift: report`"
        )
    if names and not is_dry_run:
        kept.keep(engine, fsid, names)


def _has_outage(engine: Engine, fsid: str) -> bool:
    cluster = engine.monitors.find(fsid)
    if cluster is None:  # it is being created
        return False
    health = cluster.sync_objects.peek(SyncType.HEALTH)
    has_error = health is not None and health.data.level == "HEALTH_ERR"
    return bool(cluster.stale or cluster.client_io.blocked or has_error)


def _options(engine: Engine, view: ClusterView, plan: Plan) -> Iterator[str]:
    written = [given for prefix, given in plan.commands if prefix in ("config set", "config rm")]
    desired = settings.desired(engine.snapshot(view.fsid)) if written else ()
    values = {(who, name): value for _, who, name, value in desired}
    for given in written:
        if values.get((given["who"], given["name"])) not in (None, given.get("value")):
            yield f"option {given['who']} {given['name']}"


def _storage(controller: SpecController, view: ClusterView, call: Call) -> Iterator[str]:
    deletes = call.method == "DELETE" or call.path[2:] == ["remove"]
    if not (call.path and (deletes or call.method == "PATCH")):
        return
    # An export or a subvolume's access is never restored without a person
    entries = {
        key: entry
        for key, entry in controller.document.storage.items()
        if KINDS[entry.kind].resource == call.resource and not KINDS[entry.kind].admits
        if entry.id == call.path[0] or entry.kind == POOL  # the API knows a pool by its number
    }
    for key, found in survey(view, entries, READ_TIMEOUT).found.items():
        if str(found.id) != call.path[0]:
            continue
        left = Difference(entries[key], None) if deletes else _after(entries[key], found, call)
        if left.harmless_part():
            yield key


def _after(entry: Entry, found: Found, call: Call) -> Difference:
    """Return how the settings that a PATCH changes would differ from the spec."""
    given = input_of(call.resource, "PATCH", "", call.body).given()
    if entry.kind == POOL and given.get("name", entry.id) != entry.id:
        return Difference(entry, None)
    if "applications" in given:
        given["application"] = given["applications"]
    # The repair of a composite setting has a risk, whatever the call gives
    names = given.keys() - set(KINDS[entry.kind].composite)
    changed = {name: given[name] for name in names if given[name] != found.settings.get(name)}
    return Difference(entry, Found(found.id, {**found.settings, **changed})).only(changed)
