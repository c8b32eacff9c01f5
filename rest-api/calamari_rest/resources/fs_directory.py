"""Directories of CephFS file systems."""

from __future__ import annotations

from rest_framework import serializers

from calamari_rest.faces import ResourceFace, Scope
from calamari_rest.inputs import InputSerializer, Parameter, WholeNumber
from calamari_rest.slashes import PATH
from cthulhu.resources.fs_directory import FsDirectoryRow


class FsDirectoryUpdate(InputSerializer):
    quota_bytes = WholeNumber(
        required=False, allow_null=True, help_text="A multiple of 4096; 0 or null removes it"
    )
    quota_files = WholeNumber(required=False, allow_null=True, help_text="0 or null removes it")


FACE = ResourceFace(
    name="fs_directory",
    scope=Scope.CEPHFS,
    help="Directories with their sizes and quotas: the root of each file system, or up to 1,000 "
    "subdirectories of `parent`.",
    row=FsDirectoryRow,
    in_cluster=True,
    id_pattern=PATH,
    update=FsDirectoryUpdate,
    bulk=False,
    query=(
        Parameter(
            "parent",
            serializers.CharField(max_length=4096, trim_whitespace=False),
            "Id of the directory whose subdirectories are listed",
        ),
    ),
    timeout=75.0,
)
