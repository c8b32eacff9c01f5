"""The daemon methods of the orchestrator interface."""

from __future__ import annotations

from collections.abc import Callable, Iterator

from calamari_api.resources.daemon import Interruption
from calamari_api.risks import NOTHING_ACCEPTED, Override

from ...base.clock import from_epoch
from ...persistence.orchestrator import DaemonAction
from ..actions import daemons
from ..interface import (
    Completion,
    DaemonDescription,
    DaemonDescriptionStatus,
    OrchestratorValidationError,
)
from ..interface.services import ACTIONS, daemon_named
from ..reports import DaemonReport
from ..snapshot import HostState, service_of
from ..specs import DriveGroupSpec, ServiceSpec
from ..steps.step import VERB_HEADLINES
from .base import translate_errors
from .osds import OsdAdapter

VERBS = {**{action: action for action in ACTIONS}, "reconfig": "reconfigure"}
"""The interface's action names to Calamari's."""


class DaemonAdapter(OsdAdapter):
    def list_daemons(
        self,
        service_name: str | None = None,
        daemon_type: str | None = None,
        daemon_id: str | None = None,
        host: str | None = None,
        refresh: bool = False,
    ) -> Completion[list[DaemonDescription]]:
        """Hosts report each change within seconds, so there is nothing to refresh."""
        filters = (service_name, daemon_type, daemon_id, host)

        def found() -> Iterator[DaemonDescription]:
            for there, daemon in self._full_snapshot().all_daemons():
                fields = (service_of(daemon) or daemon.type, daemon.type, daemon.id, there.name)
                if all(asked in (None, has) for asked, has in zip(filters, fields, strict=True)):
                    yield _description(there, daemon)

        return self._read(lambda: list(found()))

    def daemon_action(
        self,
        action: str,
        daemon_name: str = "",
        image: str | None = None,
        *,
        daemon_type: str = "",
        daemon_id: str | None = None,
        force: bool = False,
    ) -> Completion[str]:
        """`force` accepts what Ceph's `ok-to-stop` would refuse."""
        name, verb = daemon_named(daemon_name, image, daemon_type, daemon_id), _verb(action)
        return self._ask(
            f"{VERB_HEADLINES[verb]} {name}",
            lambda: self._act([name], verb, Interruption(force=force).override),
            f"Scheduled to {action} {name}",
        )

    def remove_daemons(self, names: list[str]) -> Completion[list[str]]:
        """A managed service deploys replacements."""
        return self._ask(
            f"Removing {', '.join(names)}",
            lambda: self._act(names, "remove"),
            [f"Scheduled to remove {name}" for name in names],
        )

    def _act(self, names: list[str], verb: str, override: Override = NOTHING_ACCEPTED) -> list[str]:
        with self._or_run("daemon", verb, *names, *["--force"] * bool(override.accepted)):
            return daemons.act_on_all(self._engine, self.fsid, names, verb, self.caller, override)

    def add_daemon(self, spec: ServiceSpec) -> Completion[list[str]]:
        """On each host of the placement that has none. Refused for a managed service."""
        if isinstance(spec, DriveGroupSpec):
            return self.create_osds(spec).then(lambda text: text.splitlines())
        return self._enqueue(
            f"Adding to {spec.service_name()}",
            lambda: daemons.deploy(self._engine, self.fsid, spec, self.caller),
        )

    def service_action(self, action: str, service_name: str) -> Completion[list[str]]:
        """Start and stop act on all daemons at once; the others are rolling."""
        engine, verb = self._engine, _verb(action)
        message = f"{VERB_HEADLINES[verb]} {service_name}"

        def roll() -> list[DaemonAction]:
            # Ceph's module nfs asks for this after it has saved an export, which a refusal would
            # report as failed. So the restart of a single gateway waits to be accepted instead
            override = None if service_name.startswith("nfs.") else NOTHING_ACCEPTED
            with self._or_run(
                "service", "redeploy" if verb == "redeploy" else "restart", service_name
            ):
                return daemons.roll(engine, self.fsid, service_name, verb, override)

        if verb not in ("start", "stop"):
            return self._enqueue(message, roll)
        translate_errors(lambda: daemons.check_service_action(service_name, verb))

        def submit() -> list[str]:
            names = [daemon.name for _, daemon in daemons.members(engine, self.fsid, service_name)]
            return self._act(names, verb)

        return self._ask(message, submit, [f"Scheduled to {action} {service_name}"])

    def _enqueue(
        self, message: str, find: Callable[[], list[DaemonAction]]
    ) -> Completion[list[str]]:
        actions: list[DaemonAction] = []

        def change() -> list[str]:
            actions.extend(find())
            return [
                f"Scheduled to {each['verb']} {each.get('daemon') or each['service']}"
                f" on host '{each['host']}'"
                for each in actions
            ]

        def progress() -> float:
            return len(daemons.not_queued(self._engine, self.fsid, actions)) / len(actions)

        return self._write(message, change, progress)


def _verb(action: str) -> str:
    if action not in VERBS:
        raise OrchestratorValidationError(f"{action} is not one of {', '.join(ACTIONS)}")
    return VERBS[action]


def _address(host: HostState, daemon: DaemonReport) -> str | None:
    own = "" if daemon.type == "mon" else daemon.address
    return own or (host.report.address if host.report else None)


def _description(host: HostState, daemon: DaemonReport) -> DaemonDescription:
    state = host.state_of(daemon)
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
