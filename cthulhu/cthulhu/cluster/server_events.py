"""Events about servers, with the original Calamari's severities and messages."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable

from calamari_api.resources.server import AgentProblem

from ..base.clock import iso
from ..events.event import Severity
from ..events.eventer import Eventer
from .server_state import ServerState

_SERVICE_NAMES = {
    "mon": ("monitor service", "monitor services"),
    "osd": ("OSD", "OSDs"),
    "mds": ("MDS", "MDSs"),
    "mgr": ("manager service", "manager services"),
    "rgw": ("RADOS gateway", "RADOS gateways"),
}


class ServerEvents:
    """Additions to the original's: agent problems and name conflicts."""

    def __init__(self, eventer: Eventer) -> None:
        self._eventer = eventer

    def added(self, server: ServerState, all_servers: Iterable[ServerState]) -> None:
        """A new managed server; warns when another has its host name."""
        message = f"Added server {server.fqdn}{_services(server)}"
        self._emit(Severity.INFO, server, message, "added")
        for other in all_servers:
            if other is not server and other.managed and other.hostname == server.hostname:
                message = f"Servers {server.fqdn} and {other.fqdn} have the same host name"
                self._emit(Severity.WARNING, server, f"{message} {server.hostname}")

    def name_taken(self, fqdn: str, holder: str | None, minion_id: str) -> None:
        self._eventer.emit(
            Severity.WARNING,
            f"Minions {holder} and {minion_id} both report the FQDN {fqdn};"
            f" the latter is shown as {minion_id}",
            fqdn=minion_id,
        )

    def rebooted(self, server: ServerState, is_expected: bool) -> None:
        severity = Severity.INFO if is_expected else Severity.WARNING
        self._emit(severity, server, f"Server {server.fqdn} rebooted", "reboot")

    def package_changed(self, server: ServerState) -> None:
        if server.ceph_version is None:
            message = f"Ceph uninstalled from {server.fqdn}"
        else:
            message = f"Ceph {server.ceph_version} installed on {server.fqdn}"
        self._emit(Severity.INFO, server, message, "package/changed")

    def late(self, server: ServerState) -> None:
        last = iso(server.last_contact)
        message = f"Server {server.fqdn} is late reporting in, last report at {last}"
        self._emit(Severity.WARNING, server, message, "lateReporting", "contact")

    def regained(self, server: ServerState) -> None:
        message = f"Server {server.fqdn} regained contact"
        self._emit(Severity.RECOVERY, server, message, "regainedContact", "contact")

    def problems_changed(self, server: ServerState, former: list[AgentProblem]) -> None:
        """One event for each code that appeared or cleared; none for a changed message."""
        before, after = _by_code(former), _by_code(server.problems)
        for code in after.keys() - before.keys():
            message = f"Problem on {server.fqdn}: {after[code]}"
            self._emit(Severity.WARNING, server, message, matter=code)
        for code in before.keys() - after.keys():
            message = f"Problem on {server.fqdn} solved: {before[code]}"
            self._emit(Severity.RECOVERY, server, message, matter=code)

    def _emit(
        self,
        severity: Severity,
        server: ServerState,
        message: str,
        topic: str | None = None,
        matter: str | None = None,
    ) -> None:
        """`topic` is the end of the tag on Salt's event bus."""
        tag = f"ceph/server/{topic}" if topic else None
        about = f"server.{server.fqdn}.{matter}" if matter else None
        self._eventer.emit(severity, message, fqdn=server.fqdn, topic=tag, matter=about)


def _services(server: ServerState) -> str:
    """` with 1 monitor service, 4 OSDs`, or nothing when none runs."""
    counts = Counter(key.type for key, service in server.services.items() if service.running)
    words = []
    for service_type in [*_SERVICE_NAMES, *sorted(counts.keys() - _SERVICE_NAMES.keys())]:
        count = counts[service_type]
        if count:
            one, many = _SERVICE_NAMES.get(service_type, (service_type, service_type))
            words.append(f"{count} {one if count == 1 else many}")
    return f" with {', '.join(words)}" if words else ""


def _by_code(problems: list[AgentProblem]) -> dict[str, str]:
    words: dict[str, str] = {}
    for problem in problems:
        known = words.get(problem.code)
        words[problem.code] = f"{known}; {problem.message}" if known else problem.message
    return words
