"""Clusters that the server reaches itself, with the monitors' addresses and a cephx key."""

from __future__ import annotations

import re
from functools import partial
from typing import Annotated

import msgspec

from calamari_api.declaration import CREATE, DELETE, NEVER, UPDATE, Operation, Resource
from calamari_api.formats import CLUSTER, Time, one_of
from calamari_api.inputs import SECRET, UNSET, Input, InvalidInput, Unset, at_most, matching
from calamari_api.resources.connection_profile import Profile
from calamari_api.resources.server import AgentProblem
from calamari_api.scopes import Scope
from calamari_api.verdict import Verdict

LARGEST_FILE = 64 * 1024
MAX_LENGTHS_WITHOUT_EXPORT = {"mon_host": 4000, "key": 1000}
USER_PATTERN = r"[A-Za-z0-9_][A-Za-z0-9_.@:-]{0,199}"
_ROOK_EXPORT = re.compile(
    r'(ROOK_EXTERNAL|CSI|RGW_ADMIN_OPS)_[A-Z_]{1,40}=|"(rook-ceph-mon-endpoints|userKey)"'
)


def is_rook_export(text: str) -> bool:
    """Tell whether the text is Rook's export for an external cluster, or a part of one."""
    return _ROOK_EXPORT.search(text) is not None


class ConnectionRow(msgspec.Struct):
    """The connection to a cluster. Its key is never shown."""

    id: str
    """The fsid of the cluster"""
    name: str
    """The cluster's name in pages, requests and events"""
    mon_host: str
    """The addresses or host names of the monitors, as in ceph.conf, such as `10.0.0.1,10.0.0.2`"""
    monitors: str
    """The addresses in use, which follow the cluster's monitor map"""
    user: str
    """The cephx user, such as `client.calamari`"""
    key_type: Annotated[str, one_of("aes", "aes256k")] | None
    """null: the key cannot be decrypted"""
    state: Annotated[str, one_of("connecting", "connected", "lost")]
    """Whether the maps arrive. If it is `lost`, `problems` has the cause"""
    verdict: Verdict
    """Of the connection: `error` if it is lost, `warning` if it has other `problems`"""
    health_verdict: Verdict
    """Of the cluster, as in `cluster`"""
    profile: Profile
    """The largest `connection_profile` that the key had at the last successful check"""
    caps: dict[str, str] | None
    """The user's caps by service; null if the key may not read them"""
    more_caps: dict[str, str]
    """For each larger profile, the command that adds its caps and keeps the present ones"""
    problems: list[AgentProblem]
    """What the last check has found, such as blocked ports or clock skew"""
    checked_at: Time


class ConnectionUpdate(Input):
    """New addresses and keys are tried first, and must lead to the same cluster."""

    mon_host: Annotated[str, at_most(LARGEST_FILE)] | Unset = UNSET
    user: Annotated[str, matching(USER_PATTERN)] | Unset = UNSET
    """The cephx user. The default is the keyring's user, or `client.calamari`"""
    key: Annotated[str, at_most(LARGEST_FILE), SECRET] | Unset = UNSET
    """The user's key, as `ceph auth get-key` prints it"""
    ceph_conf: Annotated[str, at_most(LARGEST_FILE)] | Unset = UNSET
    """The text of a ceph.conf, in place of `mon_host`. Only its monitors and its fsid are used"""
    keyring: Annotated[str, at_most(LARGEST_FILE), SECRET] | Unset = UNSET
    """The text of a keyring, in place of `key`. Or Rook's export for an external cluster, as shell
    commands or JSON, which also has the monitors. `mon_host`, `ceph_conf` and `key` take that too"""
    name: Annotated[str, at_most(100)] | Unset = UNSET
    """The cluster's name in pages, requests and events. The default is `ceph`, followed by the
    beginning of the fsid if another cluster has that name"""

    def check(self) -> None:
        for one, other in ALTERNATIVES:
            if self.given().keys() >= {one, other}:
                raise InvalidInput.of(other, f"Give either {one} or {other}, not both")
        for name, limit in MAX_LENGTHS_WITHOUT_EXPORT.items():
            text = self.given().get(name, "")
            if len(text) > limit and not is_rook_export(text):
                raise InvalidInput.of(
                    name, f"Ensure this field has no more than {limit} characters."
                )


class ConnectionCreate(ConnectionUpdate):
    """It needs `mon_host` or `ceph_conf`, and `key` or `keyring`; or Rook's export in one of them."""

    def check(self) -> None:
        super().check()
        texts = (self.mon_host, self.ceph_conf, self.key, self.keyring)
        if any(isinstance(text, str) and is_rook_export(text) for text in texts):
            return
        for one, other in ALTERNATIVES:
            if not self.given().keys() & {one, other}:
                raise InvalidInput.of(one, f"Give {one} or {other}")


MONITOR_FIELDS = ("mon_host", "ceph_conf")
KEY_FIELDS = ("key", "keyring")
ALTERNATIVES = (MONITOR_FIELDS, KEY_FIELDS)
_change = partial(Operation, retry=NEVER, replies={200: ConnectionRow}, superuser=True)

RESOURCE = Resource(
    name="connection",
    scope=Scope.CLUSTER,
    help="Clusters that the server reaches itself, with the monitors' addresses and a cephx key. "
    "Nothing is installed on their hosts. Only superusers can change connections, and the key is "
    "never returned. POST tries the cluster first, and names the cause if it cannot be used.",
    row=ConnectionRow,
    is_global=True,
    serves_limited=True,
    bulk=False,
    id_pattern=CLUSTER,
    create=_change(
        "Connect a cluster",
        CREATE,
        input=ConnectionCreate,
        replies={201: ConnectionRow},
        harmless="It only reads the cluster, with a key that the caller already has.",
    ),
    update=_change(
        "Change the addresses, the key or the name",
        UPDATE,
        input=ConnectionUpdate,
        harmless="It changes only how Calamari reaches the same cluster, and tries the new "
        "values first.",
    ),
    delete=_change(
        "Disconnect the cluster and forget its key",
        DELETE,
        replies={204: None},
        harmless="It changes nothing in the cluster, and is refused while Calamari has work "
        "there that it could finish.",
    ),
    commands={
        "check": _change(
            "Check the ports, the clock and the key's caps again",
            UPDATE,
            harmless="It only reads the cluster.",
        )
    },
    own_urls=True,
)
