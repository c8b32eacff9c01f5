"""The checks that cephadm makes itself, beyond our admission check.

They are repeated here because cephadm's flags pass all of them at once. So a refusal can list each
one as a risk, and a flag is sent only when the caller has accepted all that it would pass.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator

from calamari_api import risks
from calamari_api.risks import Override

from ..orchestrator.refusal import Objection
from .state import Daemon, State, named

WARNINGS = (
    risks.NO_MONITORING,
    risks.CLIENTS_DISCONNECTED,
    risks.LAST_ADMIN_HOST,
    risks.NAMED_IN_PLACEMENT,
)
"""What `--force` passes. For any other risk, maintenance also needs `--yes-i-really-mean-it`."""
ADMIN_LABEL = "_admin"
_RISK_OF_LAST = {
    "alertmanager": risks.NO_MONITORING,
    "grafana": risks.NO_MONITORING,
    "prometheus": risks.NO_MONITORING,
    "rbd-mirror": risks.NO_MIRRORING,
}
_COUNTED_GATEWAYS = ("iscsi", "nvmeof", "smb")
_ALL_CHECKS_SINCE = 20


def is_dead(state: State, name: str) -> bool:
    daemon = state.daemon_by_name.get(name)
    return daemon is not None and state.state_of(daemon) in ("stopped", "error")


def of_stop(state: State, names: Collection[str]) -> Iterator[Objection]:
    """Yield cephadm's objections to a stop, without its warnings about dead daemons."""
    for objection in _all_of_stop(state, names):
        if not _is_groundless(state, objection):
            yield objection


def groundless_warnings(state: State, names: Collection[str]) -> set[str]:
    """Return the codes of the warnings that cephadm has only about dead daemons."""
    found = _all_of_stop(state, names)
    return {objection.code for objection in found if _is_groundless(state, objection)}


def _is_groundless(state: State, objection: Objection) -> bool:
    return objection.code in WARNINGS and all(is_dead(state, name) for name in objection.about)


def _all_of_stop(state: State, names: Collection[str]) -> Iterator[Objection]:
    """Yield cephadm's objections to a stop. It counts the daemons of a type in the whole cluster."""
    stopping = [daemon for daemon in state.daemons if daemon.name in names]
    staying = {
        daemon.type
        for daemon in state.daemons
        if daemon.name not in names and state.state_of(daemon) == "running"
    }
    has_ingress = {"haproxy", "keepalived"} <= staying
    disconnecting = ("nfs", "smb") if has_ingress else ("nfs", "smb", "rgw")
    for kind in sorted({daemon.type for daemon in stopping}):
        own = _names(stopping, kind)
        if kind in _RISK_OF_LAST and kind not in staying:
            what = f"Without {named(own)}, no {kind} daemon would be running"
            yield Objection(_RISK_OF_LAST[kind], what, own)
        elif kind in staying and kind in disconnecting:
            what = f"The clients of {named(own)} would lose their connections"
            yield Objection(risks.CLIENTS_DISCONNECTED, what, own)
        if kind in _COUNTED_GATEWAYS:
            yield from _of_gateways_down(state, kind, own)


def _of_gateways_down(state: State, kind: str, stopping: list[str]) -> Iterator[Objection]:
    """Yield the objection that cephadm has to a stop although every service stays served."""
    gateways = [daemon for daemon in state.daemons if daemon.type == kind]
    running = {daemon.name for daemon in gateways if state.state_of(daemon) == "running"}
    if running and running.issubset(stopping):
        return  # the admission check reports `no_gateway`
    down = sorted(daemon.name for daemon in gateways if daemon.name not in running)
    # cephadm also subtracts those stopping daemons that do not run
    has_spare = len(running) > len(stopping)
    if not has_spare or (kind == "iscsi" and down):
        what = f"cephadm refuses to stop {named(stopping)} while {named(down)} is down"
        awaited = [name for name in down if name not in stopping]
        yield Objection(risks.GATEWAY_DOWN, what, [*stopping, *down], named(awaited))


def of_maintenance(state: State, names: Collection[str]) -> Iterator[Objection]:
    yield from of_stop(state, names)
    if state.upgrade and state.upgrade.is_paused:
        what = "An upgrade is paused, and cephadm allows no maintenance until it has ended"
        yield Objection(risks.UPGRADE_RUNNING, what, ["paused"])


def of_last_admin(state: State, host: str) -> list[Objection]:
    if [each.name for each in state.hosts if ADMIN_LABEL in each.labels] != [host]:
        return []
    what = (
        f"{host} is the last host with the label {ADMIN_LABEL}, and cephadm would remove the"
        " administrator's keyring from it"
    )
    return [Objection(risks.LAST_ADMIN_HOST, what, [host])]


def of_drain(state: State, host: str, override: Override) -> list[Objection]:
    found = []
    if services := sorted(each.name for each in state.services if each.names_host(host)):
        what = f"The placement of {named(services)} names {host}, which would get no daemon"
        found.append(Objection(risks.NAMED_IN_PLACEMENT, what, services))
    return of_last_admin(state, host) + if_checked(state, override, found)


def if_checked(state: State, override: Override, found: Iterable[Objection]) -> list[Objection]:
    """For checks that an older cephadm may lack. There they refuse nothing, but count if accepted."""
    is_checked = state.may_be_at_least(_ALL_CHECKS_SINCE)
    return [each for each in found if is_checked or override.accepts(each.risk)]


def _names(daemons: Iterable[Daemon], kind: str) -> list[str]:
    return sorted(daemon.name for daemon in daemons if daemon.type == kind)
