"""How much the server collects from a connected cluster. For the collector and the metrics API."""

MOST_PGS_READ = 8192
"""The OSDs' rates come from the statistics of all PGs, which have about 2.5 kB each."""
MOST_OSDS_TOLD = 500
"""`tell` asks one OSD at a time, and yields about 100 series for each."""
TELL_CAPS = {"osd": "allow *", "mon": 'allow command "perf dump", allow command "perf schema"'}
"""By the daemon's type: the cap with which it returns its perf counters over the network."""
OF_MANAGER = frozenset(
    {
        "osd.stat_bytes",
        "osd.stat_bytes_used",
        "osd.stat_bytes_avail",
        "osd.numpg",
        "bluestore.commit_lat.last_interval_avg",
    }
)
"""The series of an OSD that need neither `tell` nor an agent."""
OF_PGS = frozenset({"osd.op", "osd.op_r", "osd.op_w", "osd.op_in_bytes", "osd.op_out_bytes"})
"""And these, up to MOST_PGS_READ."""
