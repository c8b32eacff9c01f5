"""OSD flags: who set them, why, and until when."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.declaration import CREATE, DELETE, WITH_KEY, Operation, Resource
from calamari_api.formats import Time, one_of
from calamari_api.inputs import (
    BLANK,
    TEN_YEARS,
    UNSET,
    InvalidInput,
    Name,
    Seconds,
    Unset,
    at_most,
    between,
)
from calamari_api.risks import AcceptsRisks
from calamari_api.scopes import Scope

SCOPES = ("cluster", "host", "bucket", "class", "osd")


class FlagRow(msgspec.Struct):
    """A flag that is set, or about to be."""

    id: str
    """The flag with its target, such as noout, noout.host.node1 or noup.osd.3"""
    flag: str
    scope: Annotated[str, one_of(*SCOPES)]
    """What the flag applies to: the cluster, a host, another CRUSH bucket, a device class or an
    OSD"""
    target: str | None
    """Name of the bucket or device class, or id of the OSD"""
    set_by: str | None
    """The user who set the flag; null if it was not set through Calamari"""
    reason: str | None
    """Why the flag is set"""
    expires_at: Time | None
    """When Calamari unsets it"""
    since: Time | None
    state: Annotated[str, one_of("set", "setting", "unsetting")]
    """While it is setting or unsetting, the request is still running"""


class FlagCreate(AcceptsRisks):
    flag: Annotated[str, at_most(32)]
    """Name of the flag: any flag of `ceph osd set` for the cluster, and noup, nodown, noin or noout
    for other scopes"""
    scope: Annotated[str, one_of(*SCOPES)] = "cluster"
    target: Annotated[Name, BLANK] | None = None
    """The host (short name or FQDN), CRUSH bucket, device class or OSD (3 or osd.3) to set it on"""
    reason: Annotated[str, at_most(1000), BLANK] = ""
    expires_in: Annotated[Seconds, between(1, TEN_YEARS)] | Unset = UNSET
    """Seconds after which Calamari unsets the flag"""
    expires_at: Time | Unset = UNSET
    """Time at which Calamari unsets the flag"""

    def check(self) -> None:
        super().check()
        if self.expires_in and self.expires_at:
            raise InvalidInput.of("expires_in", "Give either expires_in or expires_at, not both")


RESOURCE = Resource(
    name="flag",
    scope=Scope.CONFIG,
    help="OSD flags (noout, norecover, noscrub and so on), with who set them, why and until when. "
    "Calamari unsets a flag automatically when it expires. POST on a flag that is already "
    "set records the given reason and expiry.",
    row=FlagRow,
    in_cluster=True,
    id_pattern=rf"[a-z-]{{1,32}}(?:\.(?:{'|'.join(SCOPES[1:])})\.[A-Za-z0-9_.-]{{1,255}})?",
    identity="set_by since",
    create=Operation("Set a flag", CREATE, WITH_KEY, FlagCreate),
    delete=Operation(
        "Unset the flag",
        DELETE,
        WITH_KEY,
        harmless="No flag protects data, and one that work holds is not unset.",
    ),
)
