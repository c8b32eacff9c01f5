"""Evicting a client: its address is blocklisted, whereupon every rank ends its session.

`session evict` does the same, but needs the MDS cap `allow *`.
"""

from __future__ import annotations

from calamari_api.resources import fs_client as api
from calamari_api.resources.fs_client import FsClientRow

from ...cluster.view import ClusterView
from ...errors import CalamariError, Conflict, NotFound
from ...requests.factory import RequestFactory
from ...requests.kind import Done, Failed, OsdMapModifying, Verdict, Waiting
from ...requests.plan import Command, Plan
from ...requests.user_request import UserRequest
from . import clients

PATIENCE = 90.0


def find(found: clients.Clients, identifier: str) -> FsClientRow:
    for row in found.rows:
        if row.id == identifier:
            return row
    if identifier.partition("/")[0] in found.silent:
        raise found.why_unknown(
            f"It is not known whether {identifier} is a client: an MDS does not answer"
        )
    raise NotFound.of("fs_client", identifier)


def command_for(row: FsClientRow) -> Command:
    if row.address.endswith("/0"):
        raise Conflict(f"{row.address} has no nonce: its whole host would be blocklisted")
    return "osd blocklist", {"blocklistop": "add", "addr": row.address}


class FsClientRequestFactory(RequestFactory):
    commands = api.RESOURCE.commands

    def evict(self, identifier: str) -> Plan:
        row = find(clients.fetch(self.view), identifier)
        return Plan(
            kind=Evicting.name,
            headline=f"Evicting {row.label} from the file system {row.filesystem}",
            commands=[command_for(row)],
            note={"filesystem": row.filesystem, "client": row.id},
        )


class Evicting(OsdMapModifying):
    """Complete when no rank lists the client any more."""

    name = "cephfs_evict"

    def in_map(self, request: UserRequest, view: ClusterView) -> Verdict:
        try:
            left = clients.fetch(view).of(request.plan.note["filesystem"])
        except CalamariError:
            left = None
        if left is not None and all(row.id != request.plan.note["client"] for row in left):
            return Done()
        if request.age < PATIENCE:
            return Waiting("Waiting for the MDS to end the session")
        why = "an MDS does not answer" if left is None else "an MDS still has its session"
        return Failed(f"The client is blocklisted, but {why}")
