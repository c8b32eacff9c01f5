"""Hosts on which Calamari may run daemons."""

from __future__ import annotations

from rest_framework import serializers

from calamari_rest.faces import FSID, HOST, ResourceFace, Scope
from calamari_rest.inputs import InputSerializer
from cthulhu.resources.host import HostRow


class HostUpdate(InputSerializer):
    addr = serializers.CharField(max_length=64, required=False, allow_blank=True)
    labels = serializers.ListField(child=serializers.CharField(), required=False, max_length=100)
    location = serializers.DictField(child=serializers.CharField(), required=False)


class HostCreate(HostUpdate):
    name = serializers.RegexField(
        rf"^{HOST}\Z", help_text="Its name, its full name, or the id of its minion"
    )
    cluster = serializers.RegexField(
        rf"^{FSID}\Z",
        required=False,
        help_text="fsid of the cluster that gets it; may be left out where Calamari runs only one",
    )


class Maintenance(InputSerializer):
    force = serializers.BooleanField(
        required=False, help_text="Also when data or the quorum are not available meanwhile"
    )


FACE = ResourceFace(
    name="host",
    scope=Scope.ORCHESTRATOR,
    help="Hosts on which Calamari may run daemons. `drain` empties one: its OSDs are removed, other "
    "daemons move. `enter_maintenance` stops its daemons until `exit_maintenance`. An empty host can be "
    "deleted; `give_up` takes out one that will never come back, with all that it had.",
    row=HostRow,
    is_global=True,
    in_cluster=True,
    read_only_in_cluster=True,
    id_pattern=HOST,
    create=HostCreate,
    update=HostUpdate,
    delete=True,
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
