"""Graphs of OSDs, monitors and MDS daemons."""

from __future__ import annotations

from cthulhu.metrics.measures import Scope

from .graph import Graph, pairs

_OSD = "ceph.cluster.{fsid}.osd.{osd}"
_MON = "ceph.cluster.{fsid}.mon.{mon}"
_MDS = "ceph.cluster.{fsid}.mds.{mds}"


def _daemon_up(scope: Scope, prefix: str) -> Graph:
    return Graph(
        id=f"{scope}_daemon",
        scope=scope,
        title="Daemon responding",
        unit="0 or 1",
        targets=pairs(("answers", f"{prefix}.daemon.up")),
        help="1 while its admin socket responds.",
    )


OF_OSD = (
    Graph(
        id="osd_latency",
        scope=Scope.OSD,
        title="Latency",
        unit="seconds",
        targets=pairs(
            ("read", f"{_OSD}.osd.op_r_latency.last_interval_avg"),
            ("write", f"{_OSD}.osd.op_w_latency.last_interval_avg"),
            ("all", f"{_OSD}.osd.op_latency.last_interval_avg"),
        ),
        help="Mean time of the operations of each interval, as the OSD measures it.",
        sparse=True,
    ),
    Graph(
        id="osd_ops",
        scope=Scope.OSD,
        title="Operations",
        unit="ops/s",
        targets=pairs(("read", f"{_OSD}.osd.op_r"), ("write", f"{_OSD}.osd.op_w")),
    ),
    Graph(
        id="osd_bytes",
        scope=Scope.OSD,
        title="Throughput",
        unit="bytes/s",
        targets=pairs(("read", f"{_OSD}.osd.op_out_bytes"), ("write", f"{_OSD}.osd.op_in_bytes")),
    ),
    Graph(
        id="osd_space",
        scope=Scope.OSD,
        title="Space",
        unit="bytes",
        kind="stacked",
        targets=pairs(
            ("used", f"{_OSD}.osd.stat_bytes_used"), ("free", f"{_OSD}.osd.stat_bytes_avail")
        ),
    ),
    Graph(
        id="osd_fill",
        scope=Scope.OSD,
        title="Space used",
        unit="ratio",
        targets=pairs(("used", f"divideSeries({_OSD}.osd.stat_bytes_used,{_OSD}.osd.stat_bytes)")),
    ),
    Graph(
        id="osd_pgs",
        scope=Scope.OSD,
        title="Placement groups",
        unit="groups",
        targets=pairs(("groups", f"{_OSD}.osd.numpg")),
    ),
    Graph(
        id="osd_recovery",
        scope=Scope.OSD,
        title="Recovery operations",
        unit="ops/s",
        targets=pairs(("recovery", f"{_OSD}.osd.recovery_ops")),
    ),
    Graph(
        id="osd_commit",
        scope=Scope.OSD,
        title="Object store commit latency",
        unit="seconds",
        targets=pairs(
            ("commit", f"{_OSD}.bluestore.commit_lat.last_interval_avg"),
            ("key-value sync", f"{_OSD}.bluestore.kv_commit_lat.last_interval_avg"),
        ),
        help="BlueStore's successor of filestore's journal latency.",
        sparse=True,
        needs="BlueStore",
    ),
    _daemon_up(Scope.OSD, _OSD),
)

OF_MON = (
    Graph(
        id="mon_sessions",
        scope=Scope.MON,
        title="Sessions",
        unit="sessions",
        targets=pairs(("sessions", f"{_MON}.mon.num_sessions")),
    ),
    Graph(
        id="mon_commit",
        scope=Scope.MON,
        title="Paxos latency",
        unit="seconds",
        targets=pairs(
            ("commit", f"{_MON}.paxos.commit_latency.last_interval_avg"),
            ("begin", f"{_MON}.paxos.begin_latency.last_interval_avg"),
        ),
        help="How long it takes to agree on a change of the maps.",
        sparse=True,
    ),
    _daemon_up(Scope.MON, _MON),
)

OF_MDS = (
    Graph(
        id="mds_requests",
        scope=Scope.MDS,
        title="Requests",
        unit="ops/s",
        targets=pairs(("requests", f"{_MDS}.mds.request")),
    ),
    Graph(
        id="mds_latency",
        scope=Scope.MDS,
        title="Latency",
        unit="seconds",
        targets=pairs(("reply", f"{_MDS}.mds.reply_latency.last_interval_avg")),
        sparse=True,
    ),
    Graph(
        id="mds_inodes",
        scope=Scope.MDS,
        title="Inodes in memory",
        unit="inodes",
        targets=pairs(("inodes", f"{_MDS}.mds.inodes"), ("capabilities", f"{_MDS}.mds.caps")),
    ),
    _daemon_up(Scope.MDS, _MDS),
)
