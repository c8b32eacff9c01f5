from __future__ import annotations

import re
from typing import Any

import msgspec
from django.http.response import HttpResponseBase
from rest_framework.request import Request

from calamari_agent.managing.sealing import OneTimeKey
from calamari_rest.base import json_response
from calamari_rest.faces import ResourceFace, Route, Scope
from calamari_rest.inputs import CommandLine, InputSerializer, WholeNumber
from calamari_rest.remote import rpc
from calamari_rest.roles import GrantedRole, role_of_request
from calamari_rest.viewsets import ResourceViewSet
from cthulhu.resources.cli import CliReply

PRINTS_KEYS = re.compile("auth|key|mirror|export")
"""Making a key pair takes a tenth of a second, so other commands get none."""


class CliCommand(InputSerializer):
    command = CommandLine(
        help_text='A string or a list of words: "osd tree", ["rbd", "ls", "data"]. Without a '
        "leading ceph, rbd or radosgw-admin, ceph is assumed. No shell is involved. Arguments "
        "that read or write host files, change the cephx user or use admin sockets are refused "
        "with 403"
    )
    timeout = WholeNumber(
        min_value=1, max_value=300, required=False, help_text="Timeout in seconds; 60 by default"
    )


class CliViewSet(ResourceViewSet):
    def create(self, request: Request, fsid: str | None = None, **kwargs: Any) -> HttpResponseBase:
        """The agent hides cephx keys in the output. They reach a role that may see them sealed."""
        role, body = role_of_request(request), self.validated(request, CliCommand)
        may_see = not isinstance(role, GrantedRole) or role.grants.get(Scope.CEPHX_KEY)
        if not may_see or not PRINTS_KEYS.search(str(body["command"])):
            return super().create(request, fsid, **kwargs)
        ours = OneTimeKey()
        reply = rpc().create(
            "cli", {**body, "public_key": ours.public}, **self._options(request, fsid)
        )
        result = reply.decode()
        if "sealed" in result:
            result |= ours.unseal(result.pop("sealed"))
        return json_response(msgspec.json.encode(result), headers={"Cache-Control": "no-store"})


FACE = ResourceFace(
    name="cli",
    scope=Scope.COMMAND,
    help="Run a ceph, rbd or radosgw-admin command and wait for its result. Use async_command for "
    "commands that take longer than five minutes.",
    row=CliReply,
    in_cluster=True,
    create=CliCommand,
    urls=(Route("/cli", {"post": "create"}),),
    replies={"create": {"200": CliReply}},
    timeout=330,
    view=CliViewSet,
)
