"""The functions that may be published: Calamari never runs anything else on a host."""

from __future__ import annotations

FUNCTIONS = frozenset(
    {
        "ceph.heartbeat",
        "ceph.get_heartbeats",
        "ceph.get_cluster_object",
        "ceph.get_cluster_objects",
        "ceph.evidence",
        "ceph.perf_counters",
        "ceph.pg_brief",
        "ceph.pg_query",
        "ceph.pg_stats",
        "ceph.placement",
        "ceph.preview",
        "ceph.program_output",
        "ceph.rados_commands",
        "ceph.rbd_images",
        "ceph.request_outcome",
        "ceph.ceph_command",
        "ceph.rbd_command",
        "ceph.radosgw_admin_command",
        "ceph.get_boot_time",
        "ceph.start_program",
        "ceph.end_program",
        "ceph.diagnose",
        "ceph.doctor",
        "ceph.crush_check",
        "ceph.renew_minion",
        "ceph.selftest_wait",
        "ceph.selftest_block",
        "ceph.selftest_exception",
        "ceph_daemon.activate",
        "ceph_daemon.bootstrap",
        "ceph_daemon.configure",
        "ceph_daemon.create",
        "ceph_daemon.create_osd",
        "ceph_daemon.disable_module",
        "ceph_daemon.enable_module",
        "ceph_daemon.erase",
        "ceph_daemon.give_access",
        "ceph_daemon.give_peer",
        "ceph_daemon.install",
        "ceph_daemon.install_diamond",
        "ceph_daemon.leave",
        "ceph_daemon.light",
        "ceph_daemon.prepare",
        "ceph_daemon.put_module",
        "ceph_daemon.reboot",
        "ceph_daemon.reconfigure",
        "ceph_daemon.redeploy",
        "ceph_daemon.remove",
        "ceph_daemon.remove_module",
        "ceph_daemon.report",
        "ceph_daemon.rescan",
        "ceph_daemon.restart",
        "ceph_daemon.revoke_access",
        "ceph_daemon.rotate_key",
        "ceph_daemon.set_service_cipher",
        "ceph_daemon.start",
        "ceph_daemon.stop",
        "ceph_daemon.take_access",
        "ceph_daemon.take_peer",
        "ceph_daemon.trial",
        "ceph_daemon.update_packages",
        "ceph_daemon.versions",
        "ceph_daemon.zap",
        "grains.items",
        "log_tail.list_logs",
        "log_tail.tail",
        "saltutil.find_cached_job",
        "saltutil.find_job",
        "saltutil.kill_job",
        "saltutil.running",
        "saltutil.sync_all",
        "saltutil.sync_modules",
        "test.ping",
    }
)

EVENTS = ("ceph/", "salt/job/", "salt/minion/", "salt/auth", "salt/key")


def forwarded(tag: str) -> bool:
    """Whether an event of Salt's bus is passed on (docs/dev/wire.md)."""
    if not tag.startswith(EVENTS):
        return False
    parts = tag.split("/")
    if tag.startswith("salt/job/"):
        return len(parts) == 5 and parts[3] == "ret"
    if tag.startswith("salt/minion/"):
        return len(parts) == 4 and parts[3] == "start"
    return parts[0] == "ceph" or len(parts) == 2
