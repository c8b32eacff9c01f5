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
    Input,
    Name,
    Seconds,
    Unset,
    at_most,
    between,
)
from calamari_api.scopes import Scope

SCOPES = ("cluster", "host", "bucket", "class", "osd")


class FlagRow(msgspec.Struct):
    """A flag that is set, or about to be."""

    id: str
    """noout, noout.host.node1, noup.osd.3"""
    flag: str
    scope: Annotated[str, one_of("cluster", "host", "bucket", "class", "osd")]
    """What it applies to: the cluster, a host, another CRUSH bucket, a device class or an OSD"""
    target: str | None
    """Name of the bucket or class, id of the OSD"""
    set_by: str | None
    """null: not set through Calamari"""
    reason: str | None
    expires_at: Time | None
    """When Calamari unsets it"""
    since: Time | None
    state: Annotated[str, one_of("set", "setting", "unsetting")]
    """setting, unsetting: the request is still running"""


class FlagCreate(Input):
    flag: Annotated[str, at_most(32)]
    """For the cluster, any flag of `ceph osd set`; for other scopes noup, nodown, noin or noout"""
    scope: Annotated[str, one_of(*SCOPES)] | Unset = UNSET
    target: Annotated[Name, BLANK] | Unset | None = UNSET
    """Host (short name or FQDN), CRUSH bucket, device class, or OSD (3 or osd.3)"""
    reason: Annotated[str, at_most(1000), BLANK] | Unset = UNSET
    expires_in: Annotated[Seconds, between(1, TEN_YEARS)] | Unset = UNSET
    """Seconds until it is unset"""
    expires_at: Time | Unset = UNSET
    """When it is unset"""


RESOURCE = Resource(
    name="flag",
    scope=Scope.CONFIG,
    help="OSD flags (noout, norecover, noscrub and so on), with who set them, why and until when. "
    "Calamari unsets a flag automatically when it expires. POST on a flag that is already "
    "set records the given reason and expiry.",
    row=FlagRow,
    in_cluster=True,
    id_pattern=r"[a-z-]{1,32}(?:\.(?:host|bucket|class|osd)\.[A-Za-z0-9_.-]{1,255})?",
    identity="set_by since",
    create=Operation("Set a flag", CREATE, WITH_KEY, FlagCreate),
    delete=Operation("Unset the flag", DELETE, WITH_KEY),
)
