"""Types and parameters that several resources share."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.declaration import Parameter
from calamari_api.formats import Time, Uuid
from calamari_api.inputs import UNSET, Unset, at_most
from calamari_api.risks import AcceptsRisks

SEVERITIES = ("CRITICAL", "ERROR", "WARNING", "RECOVERY", "INFO")
ALERT_SEVERITIES = ("CRITICAL", "ERROR", "WARNING", "INFO")
"""Without RECOVERY, which marks the end of a problem."""
FRESH = Parameter(
    "fresh",
    bool,
    "Read all rows from the cluster before answering. If that takes over 50 s, the reply is 503 "
    "(`still_reading`): repeat the call at once to go on waiting",
)
"""Of the lists that `cthulhu.cluster.full_read` serves."""
AT = Parameter("at", Time, "List them as they were at this time of the last 30 days")


class RequestAccepted(msgspec.Struct, omit_defaults=True):
    """The change is saved and will be applied; follow it at `request/<request_id>`."""

    request_id: Uuid


class Deletion(msgspec.Struct):
    """What deleting an object would destroy, read from the cluster for this call."""

    used_bytes: int | None
    """null: not known"""
    entries: int | None
    """Files, snapshots or objects; null: not known"""
    clients: list[str] | None
    """Mounts, NFS exports and others that use it; null: not known"""
    confirm: str | None
    """What `remove` needs as `confirm`; null: it is empty and unused, and DELETE works"""


class ConfirmedRemoval(AcceptsRisks):
    confirm: Annotated[str, at_most(2048)] | Unset = UNSET
    """Needed if the object has data or clients: the sentence `confirm` of its `deletion`"""
