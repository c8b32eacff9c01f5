from __future__ import annotations

from rest_framework import serializers

from calamari_rest import slashes
from calamari_rest.faces import ResourceFace, Scope
from calamari_rest.inputs import InputSerializer
from cthulhu.resources.nfs_export import NfsExportRow

SQUASH = ("none", "root", "root_id", "all")


def _text(text: str) -> serializers.CharField:
    return serializers.CharField(required=False, trim_whitespace=False, help_text=text)


class NfsAccess(InputSerializer):
    read_only = serializers.BooleanField(required=False)  # type: ignore[assignment]
    squash = serializers.ChoiceField(SQUASH, required=False)
    clients = serializers.ListField(child=serializers.CharField(), required=False)


class NfsExportUpdate(NfsAccess):
    custom_rules = serializers.BooleanField(
        required=False,
        help_text="false replaces custom rules, as other `clients` do; both need `read_only`, "
        "`squash` and `clients`",
    )


class NfsExportCreate(NfsAccess):
    nfs_cluster = _text("Not needed if there is only one")
    pseudo_path = serializers.CharField(trim_whitespace=False)
    filesystem = _text("Export a directory of this file system")
    path = _text("That directory, which must exist; by default /")
    subvolume = _text("Or export this subvolume: its id, such as shared/_nogroup/projects")
    bucket = _text("Or export this bucket, with the first S3 key of its owner")


FACE = ResourceFace(
    name="nfs_export",
    scope=Scope.NFS,
    help="NFS exports of directories, subvolumes and buckets. Deleting one deletes no data.",
    row=NfsExportRow,
    in_cluster=True,
    id_pattern=slashes.PATH,
    create=NfsExportCreate,
    update=NfsExportUpdate,
    delete=True,
    timeout=75,
)
