"""Daemons: listed, started, stopped, made and removed one by one."""

from __future__ import annotations

from collections.abc import Callable, Iterator

from ...clock import from_epoch
from ...persistence.orchestrator import Errand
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
from ..steps.errands import WORDS
from ..world import HostNow, service_of
from .answering import Answering

VERBS = {**{action: action for action in ACTIONS}, "reconfig": "reconfigure"}
"""Actions of the interface to those of ours."""
TOGETHER = ("mon", "mgr", "osd")
"""Without any daemon of these there is no cluster."""


class DaemonAnswers(Answering):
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

    def _daemons(self) -> Iterator[tuple[HostNow, DaemonReport]]:
        world = self._seen()
        for host in world.hosts.values():
            for daemon in host.daemons(world.fsid):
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
            world = self._world()
            for name in names:
                daemons.find(world, name)  # all of them, before anything is done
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
        return self._send_on(
            f"{WORDS[verb]} {service_name}", lambda: self._roll(verb, service_name)
        )

    def _send_on(self, message: str, find: Callable[[], list[Errand]]) -> Completion[list[str]]:
        errands: list[Errand] = []

        def change() -> list[str]:
            errands.extend(find())
            daemons.send_on(self.manager, self.fsid, errands)
            return [
                f"Scheduled to {each['verb']} {each.get('daemon') or each['service']}"
                f" on host '{each['host']}'"
                for each in errands
            ]

        def progress() -> float:
            left = self.manager.orchestrator.cluster(self.fsid).errands
            return sum(errand not in left for errand in errands) / len(errands)

        return self._write(message, change, progress)

    def _members(self, service_name: str) -> list[str]:
        """Raises OrchestratorError when there are none."""
        names = [daemon.name for _, daemon in self._world().daemons(service_name)]
        if not names:
            raise OrchestratorError(f"There are no daemons of {service_name} on managed hosts")
        return names

    def _roll(self, verb: str, service: str) -> list[Errand]:
        self._members(service)
        return [
            Errand(verb=verb, service=service, host=host.name, daemon=daemon.name, pid=daemon.pid)
            for host, daemon in self._world().daemons(service)
        ]

    def _act(self, name: str, verb: str) -> str:
        self._host(daemons.find(self._seen(), name)[0].name)
        return daemons.act(self.manager, self.fsid, name, verb, self.caller)


def _verb(action: str) -> str:
    if action not in VERBS:
        raise OrchestratorValidationError(f"{action} is none of {', '.join(ACTIONS)}")
    return VERBS[action]


def _address(host: HostNow, daemon: DaemonReport) -> str | None:
    own = "" if daemon.type == "mon" else daemon.address
    return own or (host.report.address if host.report else None)


def _description(host: HostNow, daemon: DaemonReport) -> DaemonDescription:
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
