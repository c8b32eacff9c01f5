"""A cluster's ceph.conf files: the daemons', and the one in each simulated host's /etc/ceph."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path

from calamari_demo.cluster_spec import ClusterSpec, Host

Sections = dict[str, dict[str, str]]


def render(sections: Mapping[str, Mapping[str, str]]) -> str:
    blocks = []
    for name, settings in sections.items():
        lines = [f"[{name}]", *(f"{key} = {value}" for key, value in settings.items())]
        blocks.append("\n".join(lines) + "\n")
    return "\n".join(blocks)


def mon_hosts(spec: ClusterSpec) -> str:
    return ",".join(spec.mon_address(index) for index in range(spec.mons))


def host_conf(spec: ClusterSpec, fsid: str, host: Host) -> str:
    """A client's minimal /etc/ceph/ceph.conf on `host`."""
    keyring = f"{host.etc_dir}/$cluster.$name.keyring"
    return render({"global": {"fsid": fsid, "mon_host": mon_hosts(spec), "keyring": keyring}})


def cluster_conf(
    spec: ClusterSpec, fsid: str, directory: Path, placement: Mapping[str, Host]
) -> str:
    """The daemons' configuration, with short intervals so that changes show soon."""
    first_port, last_port = spec.daemon_ports
    sections: Sections = {
        "global": {
            "fsid": fsid,
            "mon_host": mon_hosts(spec),
            "keyring": f"{directory}/keyring",
            "auth_cluster_required": "cephx",
            "auth_service_required": "cephx",
            "auth_client_required": "cephx",
            "public_addr": "127.0.0.1",
            "cluster_addr": "127.0.0.1",
            "ms_bind_port_min": str(first_port),
            "ms_bind_port_max": str(last_port),
            "run_dir": f"{directory}/run",
            "crash_dir": f"{directory}/crash",
            "osd_pool_default_size": str(spec.replicas),
            "osd_pool_default_min_size": str(max(1, spec.replicas - 1)),
            "osd_pool_default_pg_num": "16",
            "osd_pool_default_pg_autoscale_mode": "off",
            # three replicas must fit on fewer hosts, too
            "osd_crush_chooseleaf_type": "1" if spec.hosts >= spec.replicas else "0",
            "mon_max_pg_per_osd": "100000",
            "log_to_file": "true",
            "log_to_stderr": "false",
            "err_to_stderr": "true",
            "log_max_recent": "100",
        },
        "mon": {
            "log_file": f"{directory}/log/$name.log",
            "mon_data": f"{directory}/$name",
            "mon_initial_members": ",".join(spec.mon_ids),
            "mon_allow_pool_delete": "true",
            "auth_allow_insecure_global_id_reclaim": "false",
            "mon_warn_on_pool_no_redundancy": "false",
            # Ceph 16 may keep a message from an election as a slow op until the monitor restarts
            "mon_op_complaint_time": "86400",
            # The machine's own disk may be nearly full
            "mon_data_avail_warn": "2",
            "mon_data_avail_crit": "1",
            "mon_pg_warn_min_per_osd": "0",
            "mgr_initial_modules": " ".join(spec.mgr_modules),
            "paxos_propose_interval": "0.2",
            "mon_election_timeout": "2",
            "mon_tick_interval": "2",
        },
        "mgr": {
            "log_file": f"{directory}/log/$name.log",
            "mgr_data": f"{directory}/$name",
            "keyring": f"{directory}/$name/keyring",
            # From Ceph 18 on, every test pool would raise this warning
            "mon_warn_on_pool_no_app": "false",
            "mgr_stats_period": "1",
            "mgr_tick_period": "1",
            "mgr_module_path": f"{directory}/mgr_modules",
        },
        "osd": {
            "log_file": f"{directory}/log/$name.log",
            "osd_data": f"{directory}/$name",
            "keyring": f"{directory}/$name/keyring",
            "osd_objectstore": spec.store,
            "bluestore_block_size": str(spec.osd_size),
            "bluestore_fsck_on_mount": "false",
            "bluestore_cache_autotune": "false",
            "bluestore_cache_size": str(32 << 20),
            "memstore_device_bytes": str(spec.osd_size),
            "osd_memory_target": str(896 << 20),
            "osd_op_num_shards": "2",
            "osd_op_num_threads_per_shard": "1",
            "osd_heartbeat_grace": "10",
            "osd_heartbeat_interval": "3",
            "osd_fast_shutdown_notify_mon": "true",
            # a memstore writes itself to disk only in an orderly shutdown
            "osd_fast_shutdown": "false" if spec.store == "memstore" else "true",
            "osd_numa_auto_affinity": "false",
        },
        "mds": {
            "log_file": f"{directory}/log/$name.log",
            "mds_data": f"{directory}/$name",
            "keyring": f"{directory}/$name/keyring",
            "mds_beacon_interval": "1",
        },
        "client": {"log_to_file": "false"},
    }
    for daemon, host in placement.items():
        sections[daemon] = daemon_settings(daemon, host, spec)
    for section, settings in spec.extra_conf.items():
        sections.setdefault(section, {}).update(settings)
    return render(sections)


def daemon_settings(daemon: str, host: Host, spec: ClusterSpec) -> dict[str, str]:
    """The settings that place one daemon on its simulated host."""
    settings = {
        "admin_socket": f"{host.run_dir}/$cluster-$name.asok",
        "log_file": f"{host.log_dir}/ceph/$cluster-$name.log",
    }
    if daemon.startswith("mon."):
        logs = f"{host.log_dir}/ceph"
        settings["mon_cluster_log_file"] = (
            f"default={logs}/$cluster.$channel.log cluster={logs}/$cluster.log"
        )
    if daemon.startswith("osd."):
        settings["crush_location"] = f"root={spec.crush_root} host={host.name}"
    return settings
