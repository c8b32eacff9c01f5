"""Graphs of OSDs, monitors and MDS daemons."""

from __future__ import annotations

from cthulhu.metrics.measures import Scope

from .graph import Family, Graph

_OSD = Family(Scope.OSD, "ceph.cluster.{fsid}.osd.{osd}")
_MON = Family(Scope.MON, "ceph.cluster.{fsid}.mon.{mon}")
_MDS = Family(Scope.MDS, "ceph.cluster.{fsid}.mds.{mds}")


def _daemon_up(family: Family) -> Graph:
    id, help = f"{family.scope}_daemon", "1 while its admin socket responds."
    return family.graph(id, "Daemon responding", "0 or 1", {"answers": "daemon.up"}, help=help)


OF_OSD = (
    _OSD.graph(
        "osd_latency",
        "Latency",
        "seconds",
        {
            "read": "osd.op_r_latency.last_interval_avg",
            "write": "osd.op_w_latency.last_interval_avg",
            "all": "osd.op_latency.last_interval_avg",
        },
        help="Mean time of the operations of each interval, as the OSD measures it.",
        sparse=True,
    ),
    _OSD.graph("osd_ops", "Operations", "ops/s", {"read": "osd.op_r", "write": "osd.op_w"}),
    _OSD.graph(
        "osd_bytes",
        "Throughput",
        "bytes/s",
        {"read": "osd.op_out_bytes", "write": "osd.op_in_bytes"},
    ),
    _OSD.graph(
        "osd_space",
        "Space",
        "bytes",
        {"used": "osd.stat_bytes_used", "free": "osd.stat_bytes_avail"},
        kind="stacked",
    ),
    _OSD.graph(
        "osd_fill",
        "Space used",
        "ratio",
        {"used": f"divideSeries({_OSD.prefix}.osd.stat_bytes_used,{_OSD.prefix}.osd.stat_bytes)"},
    ),
    _OSD.graph("osd_pgs", "Placement groups", "groups", {"groups": "osd.numpg"}),
    _OSD.graph("osd_recovery", "Recovery operations", "ops/s", {"recovery": "osd.recovery_ops"}),
    _OSD.graph(
        "osd_commit",
        "Object store commit latency",
        "seconds",
        {
            "commit": "bluestore.commit_lat.last_interval_avg",
            "key-value sync": "bluestore.kv_commit_lat.last_interval_avg",
        },
        help="BlueStore's successor of filestore's journal latency.",
        sparse=True,
        needs="BlueStore",
    ),
    _daemon_up(_OSD),
)

OF_MON = (
    _MON.graph("mon_sessions", "Sessions", "sessions", {"sessions": "mon.num_sessions"}),
    _MON.graph(
        "mon_commit",
        "Paxos latency",
        "seconds",
        {
            "commit": "paxos.commit_latency.last_interval_avg",
            "begin": "paxos.begin_latency.last_interval_avg",
        },
        help="How long it takes to agree on a change of the maps.",
        sparse=True,
    ),
    _daemon_up(_MON),
)

OF_MDS = (
    _MDS.graph("mds_requests", "Requests", "ops/s", {"requests": "mds.request"}),
    _MDS.graph(
        "mds_latency",
        "Latency",
        "seconds",
        {"reply": "mds.reply_latency.last_interval_avg"},
        sparse=True,
    ),
    _MDS.graph(
        "mds_inodes",
        "Inodes in memory",
        "inodes",
        {"inodes": "mds.inodes", "capabilities": "mds.caps"},
    ),
    _daemon_up(_MDS),
)
