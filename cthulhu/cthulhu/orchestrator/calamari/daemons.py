"""Daemons: listed, started, stopped, made and removed one by one."""

from __future__ import annotations

from collections.abc import Callable, Iterator

from ...clock import from_epoch
from ...persistence.orchestrator import DaemonAction
from ..actions import daemons
from ..interface import (
    Completion,
    DaemonDescription,
    DaemonDescriptionStatus,
    OrchestratorError,
    OrchestratorValidationError,
)
from ..interface.services import ACTIONS, daemon_named
from ..reports import DaemonReport
from ..snapshot import HostState, service_of
from ..steps.daemon_actions import WORDS
from .base import AdapterBase

VERBS = {**{action: action for action in ACTIONS}, "reconfig": "reconfigure"}
"""Actions of the interface to those of ours."""
TOGETHER = ("mon", "mgr", "osd")
"""Without any daemon of these there is no cluster."""


class DaemonAdapter(AdapterBase):
    def list_daemons(
        self,
        service_name: str | None = None,
        daemon_type: str | None = None,
        daemon_id: str | None = None,
        host: str | None = None,
        refresh: bool = False,
    ) -> Completion[list[DaemonDescription]]:
        """Hosts report each change within seconds, so there is nothing to refresh."""
        wanted = (service_name, daemon_type, daemon_id, host)

        def found() -> Iterator[DaemonDescription]:
            for there, daemon in self._daemons():
                told = (service_of(daemon) or daemon.type, daemon.type, daemon.id, there.name)
                if all(want in (None, is_) for want, is_ in zip(wanted, told, strict=True)):
                    yield _description(there, daemon)

        return self._read(lambda: list(found()))

    def _daemons(self) -> Iterator[tuple[HostState, DaemonReport]]:
        snapshot = self._seen()
        for host in snapshot.hosts.values():
            for daemon in host.daemons(snapshot.fsid):
                yield host, daemon

    def daemon_action(
        self,
        action: str,
        daemon_name: str = "",
        image: str | None = None,
        *,
        daemon_type: str = "",
        daemon_id: str | None = None,
    ) -> Completion[str]:
        """Refused while data or the quorum would not be available without the daemon."""
        name, verb = daemon_named(daemon_name, image, daemon_type, daemon_id), _verb(action)
        return self._ask(
            f"{WORDS[verb]} {name}",
            lambda: [self._act(name, verb)],
            f"Scheduled to {action} {name}",
        )

    def remove_daemons(self, names: list[str]) -> Completion[list[str]]:
        """A service that is managed gets others instead."""

        def submit() -> list[str]:
            snapshot = self._snapshot()
            for name in names:
                daemons.find(snapshot, name)  # all of them, before anything is done
            return [self._act(name, "remove") for name in names]

        answer = [f"Scheduled to remove {name}" for name in names]
        return self._ask(f"Removing {', '.join(names)}", submit, answer)

    def service_action(self, action: str, service_name: str) -> Completion[list[str]]:
        """One daemon after the other, each as soon as the cluster can do without it."""
        verb = _verb(action)
        kind = service_name.partition(".")[0]
        if verb == "stop" and kind in TOGETHER:
            raise OrchestratorValidationError(
                f"Without {service_name} there is no cluster. Stop single daemons"
            )
        if verb in ("start", "stop"):
            answer = [f"Scheduled to {action} {service_name}"]
            return self._ask(
                f"{WORDS[verb]} {service_name}",
                lambda: [self._act(name, verb) for name in self._members(service_name)],
                answer,
            )
        return self._enqueue(
            f"{WORDS[verb]} {service_name}", lambda: self._roll(verb, service_name)
        )

    def _enqueue(
        self, message: str, find: Callable[[], list[DaemonAction]]
    ) -> Completion[list[str]]:
        errands: list[DaemonAction] = []

        def change() -> list[str]:
            errands.extend(find())
            daemons.enqueue(self._engine, self.fsid, errands)
            return [
                f"Scheduled to {each['verb']} {each.get('daemon') or each['service']}"
                f" on host '{each['host']}'"
                for each in errands
            ]

        def progress() -> float:
            left = self._engine.cluster(self.fsid).daemon_actions
            return sum(errand not in left for errand in errands) / len(errands)

        return self._write(message, change, progress)

    def _members(self, service_name: str) -> list[str]:
        """Raises OrchestratorError when there are none."""
        names = [daemon.name for _, daemon in self._snapshot().daemons(service_name)]
        if not names:
            raise OrchestratorError(f"There are no daemons of {service_name} on managed hosts")
        return names

    def _roll(self, verb: str, service: str) -> list[DaemonAction]:
        self._members(service)
        return [
            DaemonAction(
                verb=verb, service=service, host=host.name, daemon=daemon.name, pid=daemon.pid
            )
            for host, daemon in self._snapshot().daemons(service)
        ]

    def _act(self, name: str, verb: str) -> str:
        self._host(daemons.find(self._seen(), name)[0].name)
        return daemons.act(self._engine, self.fsid, name, verb, self.caller)


def _verb(action: str) -> str:
    if action not in VERBS:
        raise OrchestratorValidationError(f"{action} is none of {', '.join(ACTIONS)}")
    return VERBS[action]


def _address(host: HostState, daemon: DaemonReport) -> str | None:
    own = "" if daemon.type == "mon" else daemon.address
    return own or (host.report.address if host.report else None)


def _description(host: HostState, daemon: DaemonReport) -> DaemonDescription:
    state = daemon.state if host.online else "unknown"
    service = service_of(daemon)
    return DaemonDescription(
        daemon_type=daemon.type,
        daemon_id=daemon.id,
        hostname=host.name,
        service=service or daemon.type,
        version=daemon.version,
        status=DaemonDescriptionStatus[state],
        status_desc=daemon.why or state,
        memory_usage=daemon.memory,
        ports=list(daemon.ports),
        ip=_address(host, daemon),
        started=from_epoch(daemon.since) if daemon.since else None,
        last_refresh=from_epoch(host.report.sent_at) if host.report else None,
        osdspec_affinity=(service or "").partition(".")[2] if daemon.type == "osd" else None,
    )
