"""Salt's minion keys, and whether their agents report."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.declaration import DELETE, NEVER, UPDATE, Detail, Operation, Resource
from calamari_api.formats import HOST, one_of
from calamari_api.inputs import Input, at_most
from calamari_api.resources.server import AgentProblem, Doctor
from calamari_api.scopes import Scope


class KeyAgentRow(msgspec.Struct):
    """The state of the agent behind a minion key."""

    state: Annotated[str, one_of("ok", "error", "late", "unknown", "silent", "not_accepted")]
    server: str | None
    """FQDN of the host"""
    problems: list[AgentProblem]


class KeyRow(msgspec.Struct):
    """The key of a Salt minion."""

    id: str
    """Minion id"""
    status: Annotated[str, one_of("pre", "accepted", "rejected", "denied")]
    fingerprint: str | None
    """The fingerprint, to be compared with the one on the host"""
    agent: KeyAgentRow


class KeyUpdate(Input):
    status: Annotated[str, one_of("accepted", "rejected")]
    """The new status of the pending key"""
    fingerprint: Annotated[str, at_most(200)] | None = None
    """Refuse the change unless the minion key has this fingerprint"""


RESOURCE = Resource(
    name="key",
    scope=Scope.KEY,
    help="Salt minion keys. A host can report once its minion key is accepted.",
    row=KeyRow,
    is_global=True,
    serves_limited=True,
    id_pattern=HOST,
    details={"doctor": Detail("Why the host of this key does not report", Doctor)},
    update=Operation(
        "Accept or reject the minion key",
        UPDATE,
        NEVER,
        KeyUpdate,
        replies={204: None},
        harmless="It admits or rejects only the agent of the host that it names. Ceph's "
        "daemons and clients do not use minion keys.",
    ),
    delete=Operation(
        "Delete the minion key",
        DELETE,
        NEVER,
        replies={204: None},
        harmless="It locks out only the agent of the host that it names. Ceph's daemons and "
        "clients do not use minion keys.",
    ),
)
