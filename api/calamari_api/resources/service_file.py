"""A file of host and service specs, applied as a whole."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.declaration import CREATE, NEVER, UPDATE, Operation, Resource
from calamari_api.formats import Uuid, one_of
from calamari_api.inputs import BLANK, EXACT
from calamari_api.risks import AcceptsRisks
from calamari_api.scopes import Scope


class AppliedSpecRow(msgspec.Struct):
    """The outcome of applying one spec."""

    kind: Annotated[str, one_of("host", "service")]
    name: str
    outcome: Annotated[str, one_of("added", "updated", "unchanged", "skipped")]
    request: Uuid | None = None
    """With cephadm, the request that applies it. The outcome holds only if that succeeds"""


class ServiceFileInput(AcceptsRisks):
    text: Annotated[str, BLANK, EXACT]
    """Host and service specs in YAML or JSON"""


RESOURCE = Resource(
    name="service_file",
    scope=Scope.ORCHESTRATOR,
    help="Apply a file of host and service specs, as `ceph orch apply -i` does: all of them, or "
    "none. `service_plan` is its dry run. cephadm gets only service specs, one after another.",
    row=AppliedSpecRow,
    in_cluster=True,
    post_only=True,
    create=Operation(
        "Apply a file of host and service specs",
        (CREATE, UPDATE),
        NEVER,
        ServiceFileInput,
        replies={200: list[AppliedSpecRow]},
    ),
)
