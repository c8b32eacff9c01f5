"""A real monitor and mgr with the map of a huge cluster, for benchmarks and long tests.

10,000 OSDs exist in the map only (up and in, in 417 hosts and 21 racks); six real ones, under their
own CRUSH root, serve 32,768 placement groups. Needs about 5 GB of memory.

    python -m calamari_demo.big_cluster /tmp/big --port 18789
"""

from __future__ import annotations

import argparse
import time
from collections.abc import Callable, Mapping
from dataclasses import replace
from pathlib import Path

from calamari_demo import osd_map, osd_metadata
from calamari_demo.ceph_cluster import CephCluster
from calamari_demo.cluster_spec import GIB, ClusterSpec, PoolSpec

POOLS = ("volumes", "images", "backups", "archive")
# The map's OSDs have no daemons: they must not be reported down or time out.
FOREVER = "100000000"


def big_spec(
    base_port: int, osds: int, placement_groups: int, real_osds: int, replicas: int = 1
) -> ClusterSpec:
    most = str(max(65536, placement_groups * 2))
    share = placement_groups // len(POOLS)
    return ClusterSpec(
        base_port=base_port,
        mons=1,
        osds=real_osds,
        first_osd=osds,
        osd_size=GIB,
        crush_root=osd_map.REAL_ROOT,
        pools=tuple(PoolSpec(name, share) for name in POOLS),
        extra_conf={
            "global": {
                "osd_pool_default_crush_rule": str(osd_map.REAL_RULE),
                "osd_pool_default_size": str(replicas),
                "osd_pool_default_min_size": "1",
                "mon_allow_pool_size_one": "true",
                "mon_warn_on_pool_no_redundancy": "false",
            },
            "mon": {
                "mon_osd_report_timeout": FOREVER,
                # Also the time limit for testing a new pool's CRUSH rule against this map
                "mon_lease": "60",
                # Otherwise a pool starts with 1024 placement groups and never grows
                "mon_osd_max_initial_pgs": most,
                "mon_osd_max_creating_pgs": most,
            },
            # A manager of Ceph 20.2.4 crashes if its start takes longer than this, 20 s by default
            "mgr": {"mgr_module_load_expiration": FOREVER},
            "osd": {"osd_heartbeat_grace": FOREVER},
        },
    )


def create_big_cluster(
    directory: Path,
    base_port: int,
    *,
    osds: int = 10_000,
    placement_groups: int = 32_768,
    real_osds: int = 6,
    replicas: int = 1,
    more_conf: Mapping[str, dict[str, str]] | None = None,
    timeout: float = 180,
    with_metadata: bool = False,
    say: Callable[[str], None] = lambda _: None,
) -> CephCluster:
    """Create and start the cluster; wait for HEALTH_OK with all PGs active+clean."""
    spec = big_spec(base_port, osds, placement_groups, real_osds, replicas)
    spec = replace(spec, extra_conf={**spec.extra_conf, **(more_conf or {})})
    cluster = CephCluster.create(
        directory, spec, say, lambda path: osd_map.build(path, osd_map.Shape(osds))
    )
    if with_metadata:
        for daemon in ("mgr.x", "mon.a"):
            cluster.kill_daemon(daemon)
        osd_metadata.write(directory / "mon.a/store.db", osd_map.Shape(osds))
        cluster.start_daemons()
    cluster.wait_for_health(timeout)
    return cluster


def main() -> None:
    parser = argparse.ArgumentParser(description="Create and start a huge cluster")
    parser.add_argument("directory", type=Path)
    parser.add_argument("--port", type=int, default=18789)
    parser.add_argument("--osds", type=int, default=10_000)
    parser.add_argument("--placement-groups", type=int, default=32_768)
    parser.add_argument("--destroy", action="store_true", help="stop and remove it")
    given = parser.parse_args()
    if given.destroy:
        CephCluster.open(given.directory).destroy()
        return
    began = time.monotonic()
    cluster = create_big_cluster(
        given.directory,
        given.port,
        osds=given.osds,
        placement_groups=given.placement_groups,
        say=print,
    )
    print(f"export CEPH_CONF={cluster.conf}  # ready after {time.monotonic() - began:.0f} s")


if __name__ == "__main__":
    main()
