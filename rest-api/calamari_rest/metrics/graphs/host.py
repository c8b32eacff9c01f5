"""Graphs of a host, whatever runs there."""

from __future__ import annotations

from cthulhu.metrics.measures import Scope

from .graph import Family

_HOST = Family(Scope.HOST, "servers.{host}")

OF_HOST = (
    _HOST.graph(
        "host_cpu",
        "CPU usage",
        "percent",
        {
            "user": "cpu.total.user",
            "system": "cpu.total.system",
            "waiting for disks": "cpu.total.iowait",
            "idle": "cpu.total.idle",
        },
        kind="stacked",
    ),
    _HOST.graph(
        "host_cpus",
        "Usage per CPU",
        "percent",
        {"{} busy": f"aliasByNode(offset(scale({_HOST.prefix}.cpu.cpu*.idle,-1),100),3)"},
    ),
    _HOST.graph(
        "host_load",
        "Load average",
        "processes",
        {"1 minute": "loadavg.01", "5 minutes": "loadavg.05", "15 minutes": "loadavg.15"},
    ),
    _HOST.graph(
        "host_memory",
        "Memory",
        "bytes",
        {
            "active": "memory.Active",
            "buffers": "memory.Buffers",
            "cached": "memory.Cached",
            "free": "memory.MemFree",
            "available": "memory.MemAvailable",
        },
    ),
    _HOST.graph(
        "host_disk_bytes",
        "Disk throughput",
        "bytes/s",
        {"{} read": "iostat.*.read_byte_per_second", "{} write": "iostat.*.write_byte_per_second"},
        needs="a block device",
    ),
    _HOST.graph(
        "host_disk_iops", "Disk IOPS", "ops/s", {"{}": "iostat.*.iops"}, needs="a block device"
    ),
    _HOST.graph(
        "host_disk_wait",
        "Disk latency",
        "milliseconds",
        {"{} read": "iostat.*.read_await", "{} write": "iostat.*.write_await"},
        needs="a block device",
    ),
    _HOST.graph(
        "host_disk_busy",
        "Disk utilization",
        "percent",
        {"{}": "iostat.*.util_percentage"},
        needs="a block device",
    ),
    _HOST.graph(
        "host_filesystem_space",
        "File system space",
        "bytes",
        {"{} used": "diskspace.*.byte_used", "{} free": "diskspace.*.byte_free"},
    ),
    _HOST.graph(
        "host_filesystem_inodes",
        "File system inodes",
        "inodes",
        {"{} used": "diskspace.*.inodes_used", "{} free": "diskspace.*.inodes_free"},
    ),
    _HOST.graph(
        "host_network_bytes",
        "Network throughput",
        "bytes/s",
        {"{} received": "network.*.rx_byte", "{} sent": "network.*.tx_byte"},
    ),
    _HOST.graph(
        "host_network_packets",
        "Network packets",
        "packets/s",
        {"{} received": "network.*.rx_packets", "{} sent": "network.*.tx_packets"},
    ),
    _HOST.graph(
        "host_network_faults",
        "Network errors and drops",
        "packets/s",
        {
            "{} errors received": "network.*.rx_errors",
            "{} errors sent": "network.*.tx_errors",
            "{} dropped received": "network.*.rx_drop",
            "{} dropped sent": "network.*.tx_drop",
        },
    ),
    _HOST.graph(
        "host_collectors",
        "Buffered and dropped data points",
        "points",
        {"waiting": "diamond.spool_points", "lost": "diamond.points_dropped"},
    ),
)
