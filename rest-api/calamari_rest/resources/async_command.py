from __future__ import annotations

from calamari_rest.faces import ResourceFace, Route, Scope
from calamari_rest.inputs import CommandLine, InputSerializer, WholeNumber
from calamari_rest.openapi import RequestAcceptedSerializer


class AsyncCommand(InputSerializer):
    command = CommandLine(
        help_text="As for cli: a ceph, rbd or radosgw-admin command, as a string or a list of words"
    )
    timeout = WholeNumber(
        min_value=1,
        max_value=7 * 24 * 3600 - 3600,
        required=False,
        help_text="Timeout in seconds; one hour by default",
    )


FACE = ResourceFace(
    name="async_command",
    scope=Scope.COMMAND,
    help="Run a long command as a request. `request/<id>/output` and the stream's `output` "
    "messages show its output; `request/<id>/cancel` stops it.",
    row=RequestAcceptedSerializer,
    in_cluster=True,
    create=AsyncCommand,
    urls=(Route("/async_command", {"post": "create"}),),
)
