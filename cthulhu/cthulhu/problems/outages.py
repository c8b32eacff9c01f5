"""Outage: the daemons that are down on one host, or in one rack or site that is down as a whole."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass, field

from ..cluster.monitor import ClusterMonitor
from ..cluster.osd_map import OsdMap
from ..errors import listed
from ..monitoring.health.affected import affected

AGENT = "the agent of "


@dataclass
class Outage:
    name: str
    """`host/<name>`, or `<type of the CRUSH bucket>/<name>`."""
    daemons: dict[str, str] = field(default_factory=dict)
    """Each daemon with its host."""
    is_whole: bool = False

    @property
    def hosts(self) -> list[str]:
        return sorted({*self.daemons.values()} - {""})

    @property
    def title(self) -> str:
        kind, _, name = self.name.partition("/")
        names = sorted(daemon for daemon in self.daemons if not daemon.startswith(AGENT))
        if self.is_whole:
            return f"The {kind} {name} is down"
        if not names:
            return f"The agent of {name} does not report"
        where = f" on {name}" if self.hosts else ""
        return f"{listed(names, 4)}{where} {'is' if len(names) == 1 else 'are'} down"

    @property
    def details(self) -> list[str]:
        names = sorted(self.daemons, key=lambda name: (len(name), name))
        return [f"Down: {listed(names, 30)}"] if self.is_whole or len(names) > 4 else []


@dataclass
class _Last:
    """Each reader of the fleet asks for the outages, and grouping them walks the CRUSH tree."""

    inputs: object = None
    outages: list[Outage] = field(default_factory=list)


def outages_of(cluster: ClusterMonitor) -> list[Outage]:
    """Ceph's health decides what counts: a muted check, or an OSD that is also out, does not."""
    osd_map, down = cluster.view.osd_map, [*_down(cluster)]
    last = cluster.view.state(_Last)
    if last.inputs != (osd_map.epoch, down):
        last.inputs, last.outages = (osd_map.epoch, down), _grouped(osd_map, down)
    return last.outages


def _grouped(osd_map: OsdMap, down: list[tuple[str, str]]) -> list[Outage]:
    by_host = defaultdict[str, dict[str, str]](dict)
    for daemon, host in down:
        by_host[host or daemon][daemon] = host
    outages: dict[str, Outage] = {}
    buckets = _down_buckets(osd_map) if len(by_host) > 1 else {}
    for host, daemons in sorted(by_host.items()):
        osds = [int(name[4:]) for name in daemons if name.startswith("osd.")]
        name = next((buckets[osd] for osd in osds if osd in buckets), f"host/{host}")
        outage = outages.setdefault(name, Outage(name))
        outage.daemons |= daemons
        has_no_osd_up = not any(osd_map.osd_by_id[osd].up for osd in osd_map.osds_on(host))
        outage.is_whole = not name.startswith("host/") or (len(daemons) > 1 and has_no_osd_up)
    return [*outages.values()]


def _down(cluster: ClusterMonitor) -> Iterator[tuple[str, str]]:
    view = cluster.view
    checks, osd_map = view.health.unmuted, view.osd_map
    for osd in osd_map.osds if "OSD_DOWN" in checks else ():
        if osd.in_ and not osd.up:
            metadata = osd_map.metadata_by_id.get(osd.id)
            yield f"osd.{osd.id}", short_name(metadata.hostname if metadata else "")
    if check := checks.get("MON_DOWN"):
        for mon in affected("", [line.message for line in check.detail]):
            if mon.kind == "mon":
                fqdn = view.servers.fqdn_of_service(view.fsid, "mon", mon.id)
                yield f"mon.{mon.id}", short_name(fqdn or "")
    for server in view.servers.servers(view.fsid):
        if server.late:
            yield AGENT + short_name(server.hostname), short_name(server.hostname)


def _down_buckets(osd_map: OsdMap) -> dict[int, str]:
    """Return for each OSD the largest bucket of several hosts around it in which no OSD is up."""
    nodes = {node.id: node for node in osd_map.tree.nodes}
    members = defaultdict[int, list[int]](list)
    for osd, paths in osd_map.ancestry.items():
        for bucket in paths[0] if paths and osd in osd_map.osd_by_id else ():
            members[bucket].append(osd)
    found: dict[int, str] = {}
    for bucket, osds in sorted(members.items(), key=lambda item: len(item[1])):
        if any(osd_map.osd_by_id[osd].up for osd in osds):
            continue
        hosts = {osd_map.metadata_by_id[it].hostname for it in osds if it in osd_map.metadata_by_id}
        if len(hosts) > 1:
            found |= dict.fromkeys(osds, f"{nodes[bucket].type}/{nodes[bucket].name}")
    return found


def short_name(host: str) -> str:
    return host.partition(".")[0].lower()
