"""The configuration of the cluster, as one of its monitors has it."""

from __future__ import annotations

import msgspec

from calamari_api.declaration import Resource
from calamari_api.scopes import Scope


class ConfigRow(msgspec.Struct):
    """One option, with its value as Ceph prints it."""

    key: str
    value: str


RESOURCE = Resource(
    name="config",
    scope=Scope.CONFIG,
    help="The running configuration of one of the cluster's monitors.",
    row=ConfigRow,
    in_cluster=True,
    id_pattern=r"[a-zA-Z0-9_]{1,255}",
)
