"""Rolling work: one daemon at a time, or the OSDs of one failure domain together.

Like all steps, these then pass the admission check.
"""

from __future__ import annotations

import shlex
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

from ...availability.pg_availability import bucket_of
from ...cluster.osd_map import OsdMap
from ...persistence.orchestrator import DesiredCluster
from .. import acceptances
from ..admission import Admission
from ..disruptions import ROLLING
from ..reports import DaemonReport
from ..snapshot import ClusterSnapshot, HostState, service_of
from .access import why_unavailable
from .step import UPGRADE, Finding, Step, Wait

KEY = ROLLING
LIMIT, DEFAULT_LIMIT = "max parallel osds", 100
"""Annotation: the most OSDs that restart together."""
Restart = tuple[HostState, DaemonReport, Step]


def key_of(daemon: DaemonReport) -> str:
    return KEY + daemon.name


def limit_of(cluster: DesiredCluster) -> int:
    return int(cluster.annotations.get(LIMIT, DEFAULT_LIMIT))


def next_batch(snapshot: ClusterSnapshot, names: Sequence[str]) -> set[str]:
    """The first of these daemons; if that is an OSD, with others of its failure domain."""
    osd_map, osds = snapshot.osd_map, [name for name in names if name.startswith("osd.")]
    if osd_map is None or osds[:1] != names[:1]:
        return set(names[:1])
    ids = [int(name.removeprefix("osd.")) for name in osds]
    kind = domain_type(osd_map, ids[0])
    bucket = bucket_of(osd_map, ids[0], kind)
    batch = [f"osd.{it}" for it in ids if bucket and bucket_of(osd_map, it, kind) == bucket]
    # What has failed on one OSD is not tried on more of them
    failed = {name for name in batch if KEY + name in snapshot.failures}
    return failed or set(batch[: limit_of(snapshot.cluster)] or names[:1])


def domain_type(osd_map: OsdMap, osd: int) -> int:
    """The smallest CRUSH type over which any pool of this OSD spreads its replicas."""
    types, found = osd_map.crush.type_by_name, []
    for pool in osd_map.pools_by_osd.get(osd, ()):
        steps = osd_map.rule_by_id[osd_map.pool_by_id[pool].rule_id].steps
        buckets = [kind for step in steps if (kind := types.get(step.get("type", "")))]
        found.append(min(buckets, default=0))
    return min(found, default=types.get("host", 0))


def together(
    snapshot: ClusterSnapshot, batch: Sequence[Restart], subject: str
) -> Iterator[Finding]:
    """The steps of a `next_batch`, or why they have to wait. Each has the `key_of` its daemon.
    `subject` is `UPGRADE` or the service, for which risks may have been accepted."""
    if snapshot.has_step(KEY):
        return
    if wait := _wait_for_hosts(snapshot, batch) or _wait_for_osds(snapshot, batch):
        yield wait
        return
    override, upgrade = acceptances.of(snapshot.cluster, subject), snapshot.cluster.upgrade
    command = f"calamari service restart {subject}"
    if upgrade and subject == UPGRADE:
        command = shlex.join(["calamari", *words_of_upgrade(upgrade)])
    for _, _, step in batch:
        step.plan.note["parallel"] = len(batch) > 1
        yield replace(step, batch=batch[0][1].name, override=override, accepted_with=command)


def words_of_upgrade(upgrade: Mapping[str, Any]) -> list[str]:
    """Return the words of the command line for a stored upgrade, or for the input of one."""
    words = ["upgrade", "start", upgrade["version"]]
    for name in ("types", "hosts", "services"):
        words += [f"--{name}", *upgrade[name]] if upgrade.get(name) else []
    return [*words, "--limit", str(upgrade["limit"])] if upgrade.get("limit") else words


def _wait_for_hosts(snapshot: ClusterSnapshot, batch: Sequence[Restart]) -> Wait | None:
    for host, daemon, _ in batch:
        if why := why_unavailable(host):
            return Wait(daemon.name, why)
        if host.desired.maintenance:
            return Wait(daemon.name, f"{host.name} is in maintenance", intended=True)
    first = batch[0][1]
    for host, other in snapshot.daemons(service_of(first) or ""):
        if host.online and other.state == "starting" and other != first:
            return Wait(first.name, f"{first.name} waits until {other.name} has started")
    return None


def _wait_for_osds(snapshot: ClusterSnapshot, batch: Sequence[Restart]) -> Wait | None:
    """Until the last round is up and each of these could stop: starting with those that already
    can would take twice the rounds."""
    if batch[0][1].type != "osd":
        return None
    admission, first = Admission(snapshot), batch[0][1].name
    names = admission.to_query(daemon.name for _, daemon, _ in batch)
    for name in names:
        if refusal := admission.refusal([name]):
            return Wait.of_refusal(name, refusal, names, snapshot.unclean_pgs)
    if names and (returning := sorted({*admission.returning_osds()} - {*names})):
        return Wait(first, f"{first} waits until {returning[0]} is up", names)
    return None
