"""The hosts of a rolling reboot, in their order."""

from __future__ import annotations

import socket
from collections.abc import Sequence
from pathlib import Path

from calamari_api.resources.rolling_reboot import HostStage

from ..availability.pg_availability import bucket_of
from ..base.host_names import is_same_host
from ..errors import Conflict, Invalid
from ..orchestrator.actions.lookup import NotManaged
from ..orchestrator.reports import ACTIVE
from ..orchestrator.snapshot import ClusterSnapshot, HostState
from ..orchestrator.steps.interruptions import domain_type
from .series import Turn


def turns(snapshot: ClusterSnapshot, names: Sequence[str]) -> list[Turn]:
    """Order the hosts by failure domain.

    Without `names`, it takes all, and skips those that cannot take part. Raises Invalid, Conflict.
    """
    if not snapshot.hosts:
        raise NotManaged(
            f"{snapshot.name} has no managed hosts. To patch others, use `calamari host with`"
        )
    found = []
    for name in dict.fromkeys(names or snapshot.hosts):
        if name not in snapshot.hosts:
            raise Invalid(why_excluded(snapshot, name), field="hosts")
        turn = Turn(host=name, domain=_domain_of(snapshot, snapshot.hosts[name]))
        if why := why_excluded(snapshot, name):
            if names:
                raise Conflict(why, field="hosts")
            turn.move(HostStage.SKIPPED, why)
        found.append(turn)
    return sorted(found, key=lambda turn: (turn.domain, turn.host))


def why_excluded(snapshot: ClusterSnapshot, name: str) -> str:
    """Return why a rolling reboot must leave this host alone; empty if it can take part."""
    host = snapshot.hosts.get(name)
    if host is None:
        return f"{name} is no managed host of {snapshot.name}"
    reported = host.report.daemons if host.report else ()
    daemons = [daemon for daemon in reported if daemon.state in ACTIVE]
    if _runs_this_server(host):
        return f"{host.name} runs Calamari: reserve it, and reboot it yourself"
    if any(daemon.fsid != snapshot.fsid for daemon in daemons):
        return f"{host.name} has daemons of another cluster: reserve it in both, and reboot it yourself"
    return f"{host.name} is in maintenance" if host.desired.maintenance else ""


def _runs_this_server(host: HostState) -> bool:
    # In a container, the server has another name, but the boot id of its host's kernel
    report = host.report
    own = Path("/proc/sys/kernel/random/boot_id").read_text().strip()
    if report and report.runs_units_by == "systemd" and own in str(report.facts.get("boot_id")):
        return True
    return is_same_host(host.name, socket.gethostname())


def _domain_of(snapshot: ClusterSnapshot, host: HostState) -> str:
    """Return the bucket that is the failure domain of all its OSDs, or else the host itself."""
    osd_map = snapshot.osd_map
    osds = [int(daemon.id) for daemon in host.daemons(snapshot.fsid) if daemon.type == "osd"]
    if osd_map is None:
        return host.name
    buckets = {bucket_of(osd_map, osd, domain_type(osd_map, osd)) for osd in osds}
    bucket = buckets.pop() if len(buckets) == 1 else None
    return host.name if bucket is None else osd_map.crush.node_by_id[bucket].name
