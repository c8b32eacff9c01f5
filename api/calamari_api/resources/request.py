"""UserRequests, finished or not, newest first."""

from __future__ import annotations

from typing import Annotated, Any

import msgspec

from calamari_api.clusters import LABEL
from calamari_api.declaration import NEVER, UPDATE, Detail, Operation, Parameter, Resource
from calamari_api.formats import FSID, Time, Uuid, one_of
from calamari_api.inputs import at_most
from calamari_api.scopes import Scope

STATES = ("submitted", "complete")


class Progress(msgspec.Struct):
    """A request's progress, such as PGs created or objects flushed from a cache."""

    done: int
    total: int


class RequestListedRow(msgspec.Struct):
    """A change to a cluster, executed asynchronously."""

    id: Uuid
    state: Annotated[str, one_of(*STATES)]
    error: bool
    error_message: str
    status: str
    """Human-readable description of the current step"""
    headline: str
    requested_at: Time | None
    completed_at: Time | None
    phase: Annotated[
        str, one_of("new", "submitted", "verifying", "unknown", "complete", "failed", "cancelled")
    ]
    """The state in more detail"""
    error_code: str
    fsid: str | None
    user: str
    """The user who submitted it"""
    submitted_at: Time | None
    server: str | None
    """The minion that executes it"""
    attempt: int
    progress: Progress | None
    """The progress while the request waits for something that can be counted"""
    object_type: str | None
    """The resource that it changes, such as `pool`"""
    object_id: str | None
    """null if it does not change a single object, or creates one"""
    command_name: str | None
    """The name of its first command, without the arguments, such as `osd out`"""


class RequestCall(msgspec.Struct, omit_defaults=True):
    """The API call that submitted a request, with secrets replaced by `(hidden)`."""

    method: str
    path: str
    """Relative to `/api/v2/`"""
    body: Any
    """The JSON body; null if there was none or it was too large to store"""
    complete: bool
    """Nothing was omitted or redacted, so the call can be repeated"""
    if_match: str | None = None
    """Its header `If-Match`; absent if it had none"""


class RequestRow(RequestListedRow):
    """A request, with the API call that submitted it and its commands."""

    call: RequestCall | None
    """null if Calamari submitted it automatically, or the body was not JSON"""
    commands: list[str]
    """Its initial commands, as command lines for a host of the cluster"""


class OutputRow(msgspec.Struct):
    """A part of a program's output. Offsets are in bytes."""

    id: Uuid
    offset: int
    """The offset of `text`. It is after the requested offset if the beginning was discarded"""
    text: str
    next: int
    """The offset of the next part"""
    total: int
    """Bytes of output so far"""
    finished: bool
    """No more output will follow"""
    exit_status: int | None
    """The exit status, or the negated signal that killed the program; null if it is not known
    yet"""
    incomplete: bool
    """The host is not responding; this is from the last 64 KiB, which Calamari stored"""
    secret_scope: str | None = None
    """The command can print a secret, so a role needs `update` in `command` and in this scope"""
    withheld: bool = False
    """`text` is empty because the caller's role lacks those permissions"""


RESOURCE = Resource(
    name="request",
    scope=Scope.TASK,
    help="Requests (asynchronous operations), newest first.",
    row=RequestRow,
    listed=RequestListedRow,
    is_global=True,
    in_cluster=True,
    serves_limited=True,
    paginated=True,
    id_pattern=FSID,
    query=(
        LABEL,
        Parameter("state", Annotated[str, one_of(*STATES)], "Only requests in this state"),
        Parameter("since", Time, "Submitted at or after this time (ISO 8601)"),
        Parameter("until", Time, "Submitted before this time (ISO 8601)"),
    ),
    details={
        "output": Detail(
            "The output of the request's command",
            OutputRow,
            (
                Parameter(
                    "offset",
                    Annotated[int, at_most(10**15 - 1)],
                    "Return the output from this byte offset",
                ),
            ),
        )
    },
    commands={
        "cancel": Operation(
            "Cancel the request",
            UPDATE,
            NEVER,
            replies={200: RequestRow},
            harmless="It stops only the request that it names, and undoes none of that request's "
            "steps.",
        )
    },
    own_urls=True,
)
