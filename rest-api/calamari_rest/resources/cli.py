from __future__ import annotations

from calamari_rest.faces import ResourceFace, Route, Scope
from calamari_rest.inputs import CommandLine, InputSerializer, WholeNumber
from cthulhu.resources.cli import CliReply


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
)
