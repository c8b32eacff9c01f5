"""Services of a cluster."""

from __future__ import annotations

from calamari_rest.faces import ResourceFace, Scope
from calamari_rest.fields import SpecField
from calamari_rest.inputs import InputSerializer
from cthulhu.resources.service import DaemonServiceRow


class ServiceWanted(InputSerializer):
    spec = SpecField(
        help_text="The specification as `ceph orch` takes it, such as "
        '`{"service_type": "mds", "service_id": "cephfs", "placement": {"count": 2}}`, or a text in YAML'
    )


FACE = ResourceFace(
    name="service",
    scope=Scope.ORCHESTRATOR,
    help="Service specs: the desired state of daemons, which Calamari maintains automatically. Deleting "
    "one removes its daemons; OSDs stay. `restart` queues a rolling restart. Daemons that Calamari has not deployed appear as unmanaged services.",
    row=DaemonServiceRow,
    in_cluster=True,
    id_pattern=r"[a-z-]{1,32}(?:\.[a-zA-Z0-9_.-]{1,255})?",
    create=ServiceWanted,
    replace=ServiceWanted,
    delete=True,
    posts=("restart",),
    replies={
        "restart": {"200": DaemonServiceRow},
        "create": {"200": DaemonServiceRow, "201": DaemonServiceRow},
        "replace": {"200": DaemonServiceRow, "201": DaemonServiceRow},
    },
)
