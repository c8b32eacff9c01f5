"""Graphs of a host, whatever runs there."""

from __future__ import annotations

from cthulhu.metrics.measures import Scope

from .graph import Graph, pairs

_HOST = "servers.{host}"

OF_HOST = (
    Graph(
        id="host_cpu",
        scope=Scope.HOST,
        title="CPU usage",
        unit="percent",
        kind="stacked",
        targets=pairs(
            ("user", f"{_HOST}.cpu.total.user"),
            ("system", f"{_HOST}.cpu.total.system"),
            ("waiting for disks", f"{_HOST}.cpu.total.iowait"),
            ("idle", f"{_HOST}.cpu.total.idle"),
        ),
    ),
    Graph(
        id="host_cpus",
        scope=Scope.HOST,
        title="Usage per CPU",
        unit="percent",
        targets=pairs(
            ("{} busy", f"aliasByNode(offset(scale({_HOST}.cpu.cpu*.idle,-1),100),3)"),
        ),
    ),
    Graph(
        id="host_load",
        scope=Scope.HOST,
        title="Load average",
        unit="processes",
        targets=pairs(
            ("1 minute", f"{_HOST}.loadavg.01"),
            ("5 minutes", f"{_HOST}.loadavg.05"),
            ("15 minutes", f"{_HOST}.loadavg.15"),
        ),
    ),
    Graph(
        id="host_memory",
        scope=Scope.HOST,
        title="Memory",
        unit="bytes",
        targets=pairs(
            ("active", f"{_HOST}.memory.Active"),
            ("buffers", f"{_HOST}.memory.Buffers"),
            ("cached", f"{_HOST}.memory.Cached"),
            ("free", f"{_HOST}.memory.MemFree"),
            ("available", f"{_HOST}.memory.MemAvailable"),
        ),
    ),
    Graph(
        id="host_disk_bytes",
        scope=Scope.HOST,
        title="Disk throughput",
        unit="bytes/s",
        targets=pairs(
            ("{} read", f"aliasByNode({_HOST}.iostat.*.read_byte_per_second,3)"),
            ("{} write", f"aliasByNode({_HOST}.iostat.*.write_byte_per_second,3)"),
        ),
        needs="a block device",
    ),
    Graph(
        id="host_disk_iops",
        scope=Scope.HOST,
        title="Disk IOPS",
        unit="ops/s",
        targets=pairs(("{}", f"aliasByNode({_HOST}.iostat.*.iops,3)")),
        needs="a block device",
    ),
    Graph(
        id="host_disk_wait",
        scope=Scope.HOST,
        title="Disk latency",
        unit="milliseconds",
        targets=pairs(
            ("{} read", f"aliasByNode({_HOST}.iostat.*.read_await,3)"),
            ("{} write", f"aliasByNode({_HOST}.iostat.*.write_await,3)"),
        ),
        needs="a block device",
    ),
    Graph(
        id="host_disk_busy",
        scope=Scope.HOST,
        title="Disk utilization",
        unit="percent",
        targets=pairs(("{}", f"aliasByNode({_HOST}.iostat.*.util_percentage,3)")),
        needs="a block device",
    ),
    Graph(
        id="host_filesystem_space",
        scope=Scope.HOST,
        title="File system space",
        unit="bytes",
        targets=pairs(
            ("{} used", f"aliasByNode({_HOST}.diskspace.*.byte_used,3)"),
            ("{} free", f"aliasByNode({_HOST}.diskspace.*.byte_free,3)"),
        ),
    ),
    Graph(
        id="host_filesystem_inodes",
        scope=Scope.HOST,
        title="File system inodes",
        unit="inodes",
        targets=pairs(
            ("{} used", f"aliasByNode({_HOST}.diskspace.*.inodes_used,3)"),
            ("{} free", f"aliasByNode({_HOST}.diskspace.*.inodes_free,3)"),
        ),
    ),
    Graph(
        id="host_network_bytes",
        scope=Scope.HOST,
        title="Network throughput",
        unit="bytes/s",
        targets=pairs(
            ("{} received", f"aliasByNode({_HOST}.network.*.rx_byte,3)"),
            ("{} sent", f"aliasByNode({_HOST}.network.*.tx_byte,3)"),
        ),
    ),
    Graph(
        id="host_network_packets",
        scope=Scope.HOST,
        title="Network packets",
        unit="packets/s",
        targets=pairs(
            ("{} received", f"aliasByNode({_HOST}.network.*.rx_packets,3)"),
            ("{} sent", f"aliasByNode({_HOST}.network.*.tx_packets,3)"),
        ),
    ),
    Graph(
        id="host_network_faults",
        scope=Scope.HOST,
        title="Network errors and drops",
        unit="packets/s",
        targets=pairs(
            ("{} errors received", f"aliasByNode({_HOST}.network.*.rx_errors,3)"),
            ("{} errors sent", f"aliasByNode({_HOST}.network.*.tx_errors,3)"),
            ("{} dropped received", f"aliasByNode({_HOST}.network.*.rx_drop,3)"),
            ("{} dropped sent", f"aliasByNode({_HOST}.network.*.tx_drop,3)"),
        ),
    ),
    Graph(
        id="host_collectors",
        scope=Scope.HOST,
        title="Buffered and dropped data points",
        unit="points",
        targets=pairs(
            ("waiting", f"{_HOST}.diamond.spool_points"),
            ("lost", f"{_HOST}.diamond.points_dropped"),
        ),
    ),
)
