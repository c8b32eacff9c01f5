"""Hosts on which Calamari may run daemons."""

from __future__ import annotations

from rest_framework import serializers

from calamari_rest.faces import FSID, HOST, ResourceFace, Scope
from calamari_rest.inputs import InputSerializer
from cthulhu.resources.host import AdmissionRow, HostRow


class HostUpdate(InputSerializer):
    addr = serializers.CharField(max_length=64, required=False, allow_blank=True)
    labels = serializers.ListField(child=serializers.CharField(), required=False, max_length=100)
    location = serializers.DictField(child=serializers.CharField(), required=False)


class HostCreate(HostUpdate):
    name = serializers.RegexField(rf"^{HOST}\Z", help_text="Host name, FQDN or minion id")
    cluster = serializers.RegexField(
        rf"^{FSID}\Z",
        required=False,
        help_text="fsid of the cluster that gets it; may be left out where Calamari runs only one",
    )


class Maintenance(InputSerializer):
    force = serializers.BooleanField(
        required=False, help_text="Even if the admission check (`ok_to_stop`) refuses"
    )


FACE = ResourceFace(
    name="host",
    scope=Scope.ORCHESTRATOR,
    help="Managed hosts, on which Calamari deploys daemons. `drain` removes a host's OSDs; its other "
    "daemons move. `enter_maintenance` stops its daemons until `exit_maintenance`. A drained host can be "
    "deleted; `give_up` removes one that is lost for good, with its daemons.",
    row=HostRow,
    is_global=True,
    serves_limited=True,
    in_cluster=True,
    read_only_in_cluster=True,
    id_pattern=HOST,
    create=HostCreate,
    update=HostUpdate,
    delete=True,
    details={"ok_to_stop": AdmissionRow},
    posts=("drain", "stop_draining", "enter_maintenance", "exit_maintenance", "give_up"),
    arguments={"enter_maintenance": Maintenance},
    replies={
        "create": {"201": HostRow},
        "partial_update": {"200": HostRow},
        "drain": {"200": HostRow},
        "stop_draining": {"200": HostRow},
        "enter_maintenance": {"200": HostRow},
        "exit_maintenance": {"200": HostRow},
        "give_up": {"200": HostRow},
    },
)
