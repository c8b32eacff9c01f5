"""`python -m calamari_diamond.access_check CephClusterCollector.conf`, for a Diamond that may not enter
containers.

Fails if a monitor of this host runs in a container, and the host's own Ceph client does not reach its
cluster. Daemons would then have graphs, while the cluster and its pools silently had none.
"""

from __future__ import annotations

import sys
from pathlib import Path

import configobj

from calamari_agent import ceph_conf, containers, daemons, mon_client
from calamari_agent.protocol.problems import AgentError, CommandError
from calamari_agent.settings import Settings
from calamari_diamond.settings import listed

FIX = (
    "Apply the state with `containers: True` in the pillar calamari:diamond, so that Diamond uses"
    " the librados of the monitor's container; or install python3-rados of the cluster's release"
)


def why_unreachable(settings: Settings, fsid: str) -> str | None:
    kind = mon_client.RadosClient if mon_client.HAS_RADOS else mon_client.ProgramClient
    try:
        client = kind(settings, ceph_conf.of_monitor(settings, fsid))
        client.tools = containers.OF_HOST
        with client:
            client.json("status")
    except (AgentError, CommandError) as error:
        return str(error)
    return None


def main(config_file: str) -> str | None:
    """The message of a failure."""
    given = configobj.ConfigObj(config_file)
    for run_dir in listed(given["run_dirs"]):
        settings = Settings(
            ceph_conf=tuple(listed(given["ceph_conf"])),
            run_dir=Path(run_dir),
            client_name=given["client"],
            keyring=Path(given["keyring"]) if given.get("keyring") else None,
        )
        for fsid, monitor in daemons.discover(settings).by_fsid().items():
            if containers.of_process(monitor.pid).pid and (why := why_unreachable(settings, fsid)):
                return f"The cluster {fsid} and its pools will have no graphs ({why}). {FIX}"
    return None


if __name__ == "__main__":
    sys.exit(main(sys.argv[1]))
