"""The facts that need a query, and when each is read again."""

from __future__ import annotations

import errno
import time
from collections import Counter
from collections.abc import Callable, Hashable, Mapping
from dataclasses import dataclass, field
from typing import Any

import msgspec

from ..base.clock import now
from ..base.timers import scaled
from ..cluster import agent_commands, replies
from ..cluster.command_output import read_reply, typed
from ..cluster.config_dump import RunningOption
from ..cluster.pg_reports import why_figures_are_missing
from ..cluster.releases import version_in
from ..cluster.reply_types import Always, Descriptive
from ..cluster.sync_objects import SyncType
from ..cluster.view import ClusterView
from ..errors import CommandRefused, NotReady
from ..rados.configuration.database import stored_options
from ..rados.configuration.options import text_of
from ..storage.cephx import sessions
from ..storage.nfs import exposure
from ..storage.nfs import inventory as nfs
from ..storage.rbd import mirror_content, mirror_copies
from ..storage.rbd.cache import rbd_pools
from ..storage.rbd.mirror_verdicts import flattened_clones
from ..storage.rbd.specs import Spec
from ..storage.s3 import buckets
from ..storage.s3.gateways import has_gateway, is_in_use, use_version
from ..storage.usage.presence import S3_NOT_IN_USE
from . import certificates, facts
from .check import Unknown
from .checks.monitors import MANY_OSD_MAPS

MINUTE, HOUR = 60.0, 3600.0
LONG_SESSION = scaled(MINUTE)
DISKS_AT_ONCE = 50
SCRUBBED_OSDS = 4
LOCAL = ("file", "cmdline", "env", "override")


@dataclass(frozen=True)
class Source:
    kind: type
    read: Callable[[ClusterView], Any]
    """Raises a CalamariError."""
    at_rest: float
    """Seconds between two readings while nothing suggests a change."""
    sign: Callable[[ClusterView], Hashable] = lambda _: None
    """It is read again when this has changed."""
    for_readers: bool = False
    """No sign shows what other tools change, so it is read each minute while somebody looks."""
    needs_manager: bool = False


def _daemons(view: ClusterView) -> Hashable:
    """Changes when a monitor, a manager, an MDS or an OSD has restarted."""
    booted = max((it.up_from for it in view.osd_map.osds), default=0)
    epochs = map(view.version, (SyncType.MON_STATUS, SyncType.MDS_MAP))
    return booted, *epochs, view.manager_contact.standbys


def _versions(view: ClusterView) -> facts.Versions:
    by_type: dict[str, Counter[str]] = {}
    for kind, counts in read_reply(view, "versions", dict[str, dict[str, int]]).items():
        for text, count in counts.items():
            if kind != "overall" and (version := version_in(text)):
                by_type.setdefault(kind, Counter())[version] += count
    return facts.Versions(by_type)


class _Monitor(msgspec.Struct):
    name: str
    hostname: Descriptive[str] = ""


def _monitor_hosts(view: ClusterView) -> facts.MonitorHosts:
    found = read_reply(view, "mon metadata", list[_Monitor])
    return facts.MonitorHosts({it.name: it.hostname for it in found})


def _options(view: ClusterView) -> facts.Options:
    settings = [
        facts.Setting(
            "/".join(filter(None, (it.section, it.mask))),
            it.name,
            text_of(it.value),
            it.level != "unknown",
        )
        for it in stored_options(view)
    ]
    osd = next((f"osd.{it.id}" for it in view.osd_map.osds if it.up), None)
    running: list[RunningOption] = []
    if osd and not view.manager_contact.lost:
        try:
            given = {"who": osd, "__target__": ["mgr"]}
            # The reply is empty until the OSD has sent its options to the manager
            reply = view.ask([("config show-with-defaults", given)])[0]
            running = replies.read(reply or [], list[RunningOption], "config show-with-defaults")
        except CommandRefused as error:
            if error.status == 503:
                raise
    settings += [
        facts.Setting(osd or "", it.name, text_of(it.value), is_local=True)
        for it in running
        if it.source in LOCAL
    ]
    defaults = {it.name: text_of(it.value) for it in running if it.source != "mon"}
    gap = "No OSD has reported the options of its ceph.conf" if osd and not running else ""
    return facts.Options(settings, defaults, gap)


class _Stored(msgspec.Struct):
    stored: Always[int] = 0
    bytes_used: Always[int] = 0


class _PoolDf(msgspec.Struct):
    id: int
    stats: _Stored


class _Df(msgspec.Struct):
    pools: list[_PoolDf]


def _usage(view: ClusterView) -> facts.PoolUsage:
    if why := why_figures_are_missing(view):
        raise NotReady(why)
    pools = read_reply(view, "df", _Df).pools
    return facts.PoolUsage(
        {pool.id: pool.stats.stored for pool in pools},
        {pool.id: pool.stats.bytes_used for pool in pools},
    )


def _kept_osd_maps(view: ClusterView) -> facts.KeptOsdMaps:
    """Only `report` has the number, with all maps. Asking for one old epoch costs much less."""
    if (epoch := view.osd_map.epoch - MANY_OSD_MAPS + 1) < 1:
        return facts.KeptOsdMaps(1)
    try:
        view.ask([("osd ls", {"epoch": epoch})])
    except CommandRefused as error:
        if error.errno != errno.ENOENT:
            raise
        return facts.KeptOsdMaps(1)
    return facts.KeptOsdMaps(MANY_OSD_MAPS)


def _late_scrubs(view: ClusterView) -> facts.LateScrubs:
    if why := why_figures_are_missing(view):
        raise NotReady(why)
    return facts.LateScrubs.of(view.health)


class _PgList(msgspec.Struct):
    pg_stats: list[facts.ScrubbedPg] = []


def _scrubs(view: ClusterView) -> facts.Scrubs:
    if why := why_figures_are_missing(view):
        raise NotReady(why)
    counts = {int(osd): sum(it.values()) for osd, it in view.pg_summary.by_osd.items()}
    nodes = view.osd_map.osd_node_by_id
    busiest = {
        nodes[it].device_class: it for it in sorted(counts, key=counts.__getitem__) if it in nodes
    }
    osds = [*busiest.values()][:SCRUBBED_OSDS]
    answers = view.ask([("pg ls-by-osd", {"osd": it, "__target__": ["mgr"]}) for it in osds])
    found = (replies.read(it or {}, _PgList, "pg ls-by-osd").pg_stats for it in answers)
    return facts.Scrubs(dict(zip(osds, found, strict=True)), now())


class _Place(msgspec.Struct):
    host: Descriptive[str] = ""


class _Device(msgspec.Struct):
    devid: str
    daemons: Always[list[str]] = []
    location: Descriptive[list[_Place]] = []


@dataclass
class _ReadDisks:
    by_id: dict[str, facts.Disk] = field(default_factory=dict)


def _disks(view: ClusterView) -> facts.Disks:
    """A few at a time, the least recently read first: the manager sends all readings of a disk."""
    listed = read_reply(view, "device ls", list[_Device])
    devices, kept = {it.devid: it for it in listed if it.daemons}, view.state(_ReadDisks)
    read = {name: it for name, it in kept.by_id.items() if name in devices}
    due = [name for name, it in read.items() if (now() - it.read_at).total_seconds() > HOUR]
    if wanted := [*(it for it in devices if it not in read), *due][:DISKS_AT_ONCE]:
        reply = agent_commands.ask(view, "calamari smart trends", devices=wanted)
        for name, trend in typed(reply, dict[str, facts.SmartTrend]).items():
            hosts = [it.host for it in devices[name].location]
            read.pop(name, None)
            read[name] = facts.Disk(name, devices[name].daemons, hosts, trend, now())
    kept.by_id = read
    gap = f"{len(read)} of {len(devices)} disks have been read" * (len(read) < len(devices))
    unread = devices.keys() - read.keys()
    # A finding about several disks has no `about`
    return facts.Disks([*read.values()], gap, frozenset({*unread, ""}))


@dataclass
class _AdminSessions:
    since: dict[sessions.Session, float] = field(default_factory=dict)


def _admin_clients(view: ClusterView) -> facts.AdminClients:
    """An operator's `ceph` command is a session too, but a short one."""
    found = sessions.recent(view)
    if found.silent and not found.known:
        raise found.lack.error() if found.lack else NotReady("No monitor has listed its sessions")
    kept = view.state(_AdminSessions)
    moment = time.monotonic()
    of_admin = [session for session in found.known if session.entity == "client.admin"]
    kept.since = {session: kept.since.get(session, moment) for session in of_admin}
    hosts = {
        session.host or session.address.rpartition(":")[0]
        for session, since in kept.since.items()
        if moment - since >= LONG_SESSION
    }
    gap = ""
    if found.silent:
        gap = f"These monitors have not listed their sessions: {', '.join(found.silent)}"
    return facts.AdminClients(sorted(hosts), gap)


def _buckets(view: ClusterView) -> facts.PublicBuckets | Unknown:
    if not has_gateway(view):
        return facts.PublicBuckets({})
    if not is_in_use(view):
        return Unknown(S3_NOT_IN_USE)
    rows = buckets.inventory(view).current()
    unread = frozenset(row.id for row in rows if row.public is None)
    gap = f"It is not known for {len(unread)} of {len(rows)} buckets" if unread else ""
    return facts.PublicBuckets({it.id: it.public_by for it in rows if it.public}, gap, unread)


def _exports(view: ClusterView) -> facts.OpenExports:
    listed = nfs.recent(view)
    if listed.stale:
        raise NotReady("The NFS exports cannot be read now")
    return facts.OpenExports(
        [
            facts.OpenExport(it.id, it.pseudo_path, rule.access == "ro", rule.squash == "none")
            for it in listed.value.exports
            if exposure.is_public(it.rules, it.security)
            for rule in [exposure.rule_for_everybody(it.rules)]
        ]
    )


def _mirrored_images(view: ClusterView) -> facts.MirroredImages:
    pools = rbd_pools(view)
    survey = mirror_copies.read(view, pools)
    clones = [
        str(Spec(pools[copy.pool], copy.namespace, copy.name))
        for copy in survey.images
        if copy.is_corruptible_clone
    ]
    gap = ""
    if survey.unread:
        gap = "Some RBD images cannot be read: the key may lack the OSD caps to list them"
    copies = sum(not copy.primary for copy in survey.images)
    by_snapshots = [copy for copy in survey.images if copy.mode == "snapshot" and not copy.primary]
    content = mirror_content.content_at_rest(view, pools, by_snapshots) if by_snapshots else ""
    delayed = _pools_with_delay(survey.pools)
    with_own_delay = sum(not copy.primary and copy.pool in delayed for copy in survey.images)
    flattened = sorted(flattened_clones(view, pools).items())
    return facts.MirroredImages(sorted(clones), copies, gap, content, with_own_delay, flattened)


def _pools_with_delay(pools: Mapping[int, mirror_copies.Peering]) -> frozenset[int]:
    return frozenset(pool for pool in pools if pools[pool].delete_delay not in (None, "", "0"))


def _mirrored_roles(view: ClusterView) -> Hashable:
    """Return what `MirrorWatch` has last seen, as far as the checks depend on it."""
    known = mirror_copies.known(view).values()
    clones = frozenset((copy.key, copy.name) for copy in known if copy.is_clone)
    delayed = _pools_with_delay(view.state(mirror_copies.Known).pools)
    flattened = frozenset(flattened_clones(view, rbd_pools(view)) if known else ())
    return clones, sum(not copy.primary for copy in known), delayed, flattened


def _changes(view: ClusterView) -> Hashable:
    return view.changes


def _object_storage(view: ClusterView) -> Hashable:
    return view.changes, use_version(view)


def _configuration(view: ClusterView) -> Hashable:
    return view.version(SyncType.CONFIG), any(it.up for it in view.osd_map.osds)


SOURCES = (
    Source(facts.Versions, _versions, 15 * MINUTE, _daemons, for_readers=True),
    Source(facts.MonitorHosts, _monitor_hosts, HOUR, lambda it: it.version(SyncType.MON_STATUS)),
    Source(facts.Options, _options, 15 * MINUTE, _configuration),
    Source(facts.PoolUsage, _usage, HOUR),
    Source(facts.KeptOsdMaps, _kept_osd_maps, HOUR),
    Source(facts.LateScrubs, _late_scrubs, 5 * MINUTE, for_readers=True, needs_manager=True),
    Source(facts.Certificates, certificates.read, HOUR, has_gateway, for_readers=True),
    Source(facts.Scrubs, _scrubs, HOUR, needs_manager=True),
    Source(facts.Disks, _disks, 10 * MINUTE, needs_manager=True),
    Source(facts.AdminClients, _admin_clients, 10 * MINUTE, for_readers=True),
    Source(facts.PublicBuckets, _buckets, 5 * MINUTE, _object_storage, for_readers=True),
    Source(facts.OpenExports, _exports, 5 * MINUTE, _changes, for_readers=True),
    Source(facts.MirroredImages, _mirrored_images, HOUR, _mirrored_roles),
)
