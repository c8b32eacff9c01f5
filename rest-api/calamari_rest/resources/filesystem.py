"""CephFS file systems."""

from __future__ import annotations

from rest_framework import serializers

from calamari_rest.faces import ResourceFace, Scope
from calamari_rest.inputs import ConfirmedRemoval, InputSerializer, WholeNumber
from cthulhu.resources.filesystem import FilesystemDeletion, FilesystemRow


class FilesystemUpdate(InputSerializer):
    max_mds = WholeNumber(max_value=256, required=False)
    standby_replay = serializers.BooleanField(required=False)
    standby_count_wanted = WholeNumber(max_value=256, required=False)


class FilesystemCreate(FilesystemUpdate):
    name = serializers.CharField(max_length=100, help_text="Letters, digits and `_ . -`")
    metadata_pool = serializers.CharField(
        max_length=1024,
        required=False,
        help_text="An empty, replicated pool; by default `cephfs.<name>.meta` is created",
    )
    data_pool = serializers.CharField(
        max_length=1024,
        required=False,
        help_text="An empty, replicated pool; by default `cephfs.<name>.data` is created",
    )


class FilesystemRemove(ConfirmedRemoval):
    keep_pools = serializers.BooleanField(
        required=False, help_text="Delete no pool. Their objects stay, but are no longer files"
    )


FACE = ResourceFace(
    name="filesystem",
    scope=Scope.CEPHFS,
    help="CephFS file systems with their ranks. DELETE works only on one that is empty and unused.",
    row=FilesystemRow,
    in_cluster=True,
    id_pattern=r"[^/\x00]{1,255}",
    create=FilesystemCreate,
    update=FilesystemUpdate,
    delete=True,
    bulk=False,
    commands=True,
    arguments={"remove": FilesystemRemove},
    details={"deletion": FilesystemDeletion},
    timeout=90.0,
)
