"""Deploying, starting, stopping, reconfiguring and removing daemons."""

from __future__ import annotations

from collections.abc import Sequence

from calamari_api.resources.daemon import AdmissionRow
from calamari_api.risks import NOTHING_ACCEPTED, Override, Risk

from ...errors import Conflict, Invalid
from ...persistence.orchestrator import DaemonAction
from ...requests.caller import Caller
from ...risk_check import require_accepted
from .. import removal_risks
from ..disruptions import INTERRUPTING
from ..engine import Engine
from ..refusal import admission_row, needs_live_state
from ..reports import ACTIVE, DaemonReport
from ..scheduler import schedule
from ..snapshot import ClusterSnapshot, HostState
from ..specs import ServiceSpec
from ..steps.interruptions import LIMIT
from ..steps.step import on_daemon
from . import outcome, services
from .lookup import find_daemon, other_tool, require_managed, require_online

ESSENTIAL = ("mon", "mgr", "osd")
_CEPHADMS_VERBS = {"reconfigure": "reconfig", "remove": "rm"}


def act(
    engine: Engine,
    fsid: str,
    name: str,
    action: str,
    caller: Caller,
    override: Override = NOTHING_ACCEPTED,
) -> str:
    """Returns the request. Raises NotFound, Conflict."""
    return act_on_all(engine, fsid, [name], action, caller, override)[0]


def act_on_all(
    engine: Engine,
    fsid: str,
    names: Sequence[str],
    action: str,
    caller: Caller,
    override: Override = NOTHING_ACCEPTED,
) -> list[str]:
    """Like `act`, but if one daemon is refused, nothing is submitted."""
    snapshot, plans = engine.full_snapshot(fsid), []
    for name in dict.fromkeys(names):
        host, daemon = _controllable(engine, snapshot, name, action)
        _require_ours(daemon, action)
        plans.append(on_daemon(snapshot, host, action, name, key="").plan)
    asks = action in INTERRUPTING and needs_live_state(override)
    with engine.admission({fsid: names}, asks) as checks:
        # The same call may have been admitted while this one queried the cluster
        if known := engine.requests.known(caller):
            return [known]
        refusals = filter(None, [checks[fsid].admit(plan, override) for plan in plans])
        remaining = [risk for refusal in refusals for risk in refusal.risks]
        if action == "remove":
            remaining += override.remaining(_of_monitors(snapshot, names))
        require_accepted(NOTHING_ACCEPTED, remaining)
        return [engine.requests.submit(fsid, plan, caller) for plan in plans]


def _of_monitors(snapshot: ClusterSnapshot, removed: Sequence[str]) -> list[Risk]:
    """Return the risk of too few monitors. A managed service replaces those that are removed."""
    service = snapshot.service("mon")
    if service and service.is_managed:
        return []
    left = [mon for mon in snapshot.mons if f"mon.{mon.name}" not in removed]
    return removal_risks.of_monitors(len(snapshot.mons), len(left))


def ok_to_stop(engine: Engine, fsid: str, name: str) -> AdmissionRow:
    """Raises NotFound."""
    find_daemon(engine.full_snapshot(fsid), name)
    with engine.admission({fsid: [name]}) as checks:
        return admission_row([each.risk for each in checks[fsid].objections([name])])


def _controllable(
    engine: Engine, snapshot: ClusterSnapshot, name: str, action: str
) -> tuple[HostState, DaemonReport]:
    host, daemon = find_daemon(snapshot, name)
    words = f"daemon {_CEPHADMS_VERBS.get(action, action)} {name}"
    require_managed(engine, host, words)
    if not daemon.controllable and (instead := other_tool(engine, host.desired.fqdn, words)):
        raise Conflict(instead)
    require_online(host)
    return host, daemon


def _require_ours(daemon: DaemonReport, action: str) -> None:
    if not daemon.ours and action not in ("start", "stop", "restart"):
        raise Conflict(
            f"Calamari did not deploy {daemon.name}: it can only be started, stopped and restarted"
        )


def check_service_action(service: str, action: str) -> None:
    """Raises Invalid."""
    if action == "stop" and service.partition(".")[0] in ESSENTIAL:
        raise Invalid(f"Stopping {service} would stop the cluster. Stop its daemons individually")


def members(engine: Engine, fsid: str, service: str) -> Sequence[tuple[HostState, DaemonReport]]:
    """Raises Invalid when there are none."""
    if found := engine.snapshot(fsid).members(service):
        return found
    raise Invalid(f"There are no daemons of {service} on managed hosts")


def roll(
    engine: Engine, fsid: str, service: str, verb: str, override: Override | None
) -> list[DaemonAction]:
    """Queue a rolling restart (`steps.interruptions`). A daemon without a standby is a risk. If
    `override` is None, its step waits in place of a refusal. Raises Invalid, Conflict."""
    # Stopped ones first: the others may have to wait for them
    found = sorted(members(engine, fsid, service), key=lambda it: it[1].state == "running")
    for _, daemon in found:
        _require_ours(daemon, verb)
    actions = [
        DaemonAction(verb=verb, service=service, host=host.name, daemon=daemon.name, pid=daemon.pid)
        for host, daemon in found
    ]
    if override is None:
        return _enqueue(engine, fsid, actions)
    risks = outcome.without_standby(engine, fsid, [[daemon.name] for _, daemon in found])
    require_accepted(override, outcome.certain(risks))
    _enqueue(engine, fsid, actions)
    outcome.keep(engine, fsid, {service: risks}, override)
    return actions


def deploy(engine: Engine, fsid: str, given: ServiceSpec, caller: Caller) -> list[DaemonAction]:
    """One daemon on each host of the placement that has none. An unknown service is stored as
    unmanaged. Raises Invalid, Conflict."""
    snapshot, spec = engine.snapshot(fsid), services.checked(given.to_json())
    name = spec.service_name()
    known = snapshot.service(name)
    if known is not None and not known.spec.unmanaged:
        raise Conflict(
            f"{name} is managed: change its placement instead, or apply it with --unmanaged first"
        )
    services.check_hosts(snapshot, spec)
    services.refuse_previews([spec])
    places = schedule(snapshot, spec)
    there = {host.name for host, _ in snapshot.daemons(name)}
    hosts = [place.host.name for place in places.chosen if place.host.name not in there]
    if not hosts:
        raise Invalid(places.why or f"Each of these hosts already has a daemon of {name}")
    if known is None:
        services.store(
            engine, fsid, services.checked({**spec.to_json(), "unmanaged": True}), caller
        )
    actions = [
        DaemonAction(verb="create", service=name, host=host, spec=spec.to_json()) for host in hosts
    ]
    return _enqueue(engine, fsid, actions)


def _enqueue(engine: Engine, fsid: str, actions: list[DaemonAction]) -> list[DaemonAction]:
    """Store the actions, so that they run in order even after a restart."""
    cluster = engine.cluster(fsid)
    cluster.daemon_actions = [*cluster.daemon_actions, *not_queued(engine, fsid, actions)]
    engine.desired.save_cluster(cluster)
    return actions


def not_queued(engine: Engine, fsid: str, actions: list[DaemonAction]) -> list[DaemonAction]:
    queued: dict[str, list[DaemonAction]] = {}
    for action in engine.cluster(fsid).daemon_actions:
        queued.setdefault(action["host"], []).append(action)
    return [action for action in actions if action not in queued.get(action["host"], ())]


def set_max_parallel_osds(engine: Engine, fsid: str, limit: int) -> None:
    cluster = engine.cluster(fsid)
    cluster.annotate(LIMIT, str(limit))
    engine.desired.save_cluster(cluster)


def commands_for(host: HostState, daemon: DaemonReport) -> Sequence[str]:
    if not (host.online and host.managed):
        return ()
    running = daemon.state in ACTIVE
    names = ["restart", "stop"] if running else ["start"]
    return [*names, "reconfigure", "redeploy"] if daemon.ours else names
