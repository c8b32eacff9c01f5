from __future__ import annotations

from rest_framework import serializers

from calamari_rest.faces import FSID, HOST, ResourceFace, Scope
from calamari_rest.inputs import InputSerializer
from cthulhu.resources.cluster import ClusterRow


class ClusterCreate(InputSerializer):
    host = serializers.RegexField(
        rf"^{HOST}\Z", help_text="The bootstrap `host`, which gets the first monitor and manager"
    )
    address = serializers.IPAddressField(
        required=False, help_text="Which of the host's addresses the monitor listens on"
    )
    join = serializers.ListField(
        child=serializers.RegexField(rf"^{HOST}\Z"),
        required=False,
        max_length=1000,
        help_text="Other `host`s to add to the cluster",
    )
    services = serializers.ListField(
        child=serializers.DictField(),
        required=False,
        max_length=100,
        help_text="Initial service specs; three monitors and two managers by default",
    )
    settings = serializers.DictField(
        child=serializers.DictField(child=serializers.CharField(max_length=1000, allow_blank=True)),
        required=False,
        help_text='Initial Ceph options by section, such as `{"global": {"osd_pool_default_size": '
        '"2"}}`',
    )


FACE = ResourceFace(
    name="cluster",
    scope=Scope.CLUSTER,
    help="Ceph clusters that report to Calamari. DELETE discards a cluster's cached maps; it "
    "reappears when its monitors report again, and keeps its desired state (see `orchestrator`). "
    "POST bootstraps a new cluster on a managed host, then adds the other hosts and deploys its "
    "services.",
    row=ClusterRow,
    is_global=True,
    serves_limited=True,
    id_pattern=FSID,
    create=ClusterCreate,
    delete=True,
    format_suffix=True,
)
