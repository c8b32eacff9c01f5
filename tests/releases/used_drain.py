"""A third connected cluster, in the middle of a drain that spares the clients. That needs Ceph 20."""

from __future__ import annotations

import os
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from unittest import mock

from calamari_demo import processes
from calamari_demo.api_client import ApiClient
from calamari_demo.ceph_cluster import CephCluster
from tests.fixtures.connected import access_to
from tests.movement.cases import Map, Pool
from tests.movement.small import small
from tests.movement.spared import DRAIN, MCLOCK, SLOW_DISKS, stored
from tests.tiers.marks import put_on_path

from .released import REPOSITORY
from .replies import Replies
from .used_operations import STORED
from .used_server import answered, done, wait
from .used_sites import UsedSites

NAME = "hamburg"
MOVEMENTS = f"cluster/{NAME}/movement"


@contextmanager
def sparing_the_clients(used: UsedSites, directory: Path) -> Iterator[CephCluster]:
    """Yield the cluster when limits are set on its OSDs, and cthulhu has ended."""
    with mock.patch.dict(os.environ):
        put_on_path(REPOSITORY, "ceph20")
        with small(directory, **MCLOCK) as cluster:
            cluster.arrange(Map([Pool("first", pgs=16)]))
            cluster.fill(0.5)
            cluster.outgrow_logs()
            for name, value in SLOW_DISKS.items():
                cluster.command("config set", who="osd", name=name, value=value)
            before = stored(cluster)

            access = access_to(cluster.ceph)
            done(used.admin.post("connection", {**access, "name": NAME}))
            used.facts["keys"][cluster.ceph.fsid] = access["key"]
            server = used.berlin.server.server
            server.wait_for_cluster(cluster.ceph.fsid)
            with cluster.writing(["first"]):
                answered(lambda: used.admin.post(MOVEMENTS, DRAIN))
                wait("PGs move", lambda: used.admin.rows(MOVEMENTS)[0]["pgs_moving"])
                wait(
                    "an OSD is limited",
                    lambda: any(name.endswith("_lim") for _, name in stored(cluster)),
                )
                # Without clients, cthulhu would lift the limits
                processes.end(server.directory, ["web", "cthulhu"])
            used.facts["limiting_options"] = sorted(stored(cluster).keys() - before.keys())
            yield cluster.ceph


def replies(client: ApiClient) -> Replies:
    fields = (*STORED["movement"], "spare_clients")
    rows = done(client.get(MOVEMENTS))
    return {MOVEMENTS: [{name: row[name] for name in fields} for row in rows]}
