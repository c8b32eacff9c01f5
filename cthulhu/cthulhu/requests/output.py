"""The output of a request's program: from the minion, or else the tail in our journal."""

from __future__ import annotations

import base64
from typing import Any

from calamari_agent.protocol.program_output import crypted, whole_characters
from calamari_agent.protocol.secret_rule import scope_of_output
from calamari_api.resources.request import OutputRow

from ..base.redaction import ENCRYPTED, OTHER_KEY
from ..errors import Conflict, GatewayError, GatewayUnavailable, NoReply
from ..persistence.encryption import decrypted
from ..persistence.models import UserRequestRecord
from ..remote.jobs import JobFailed, Jobs, NoAnswer
from .user_request import TRANSITIONS, State

MAX_BYTES = 256 * 1024
TIMEOUT = 15.0


def output_of(record: UserRequestRecord, jobs: Jobs, offset: int) -> OutputRow:
    """Raises NoReply if neither the minion nor the journal has it."""
    finished = not TRANSITIONS[State(record.state)]
    kept = decrypted(record.progress.get("output") or {})
    row = OutputRow(record.id, 0, "", 0, 0, finished, kept.get("status"), False)
    tool, options = record.params["commands"][0]
    row.secret_scope = scope_of_output(tool, options["args"])
    if record.minion_id is None:
        return row
    try:
        reply = jobs.run(
            record.minion_id,
            "ceph.program_output",
            [f"{record.id}.{record.attempt}", offset, MAX_BYTES],
            timeout=TIMEOUT,
        )
        reply = _opened(reply, options)
        row.offset, row.text = int(reply["offset"]), str(reply["text"])
        row.next, row.total = int(reply["next"]), int(reply["total"])
        if row.total or not kept.get("total"):
            return row
    except (NoAnswer, JobFailed, GatewayError, GatewayUnavailable) as error:
        if "text" not in kept:
            raise NoReply(f"{record.minion_id} is not responding: {error}") from error
    kept = _opened(kept, options)
    begin = max(offset, int(kept["offset"]))
    text = str(kept["text"]).encode()[begin - int(kept["offset"]) :]
    row.offset, row.text, row.next = begin, text.decode("utf-8", "replace"), int(kept["next"])
    row.total, row.incomplete = int(kept["total"]), True
    return row


def _opened(part: dict[str, Any], options: dict[str, Any]) -> dict[str, Any]:
    """The host encrypts output that can contain a secret, with a key from the request."""
    if "encrypted" not in part:
        return part
    secret, offset = options["output_secret"], int(part["offset"])
    if secret.startswith(ENCRYPTED):
        raise Conflict(OTHER_KEY)
    data = whole_characters(crypted(base64.b64decode(part["encrypted"]), secret, offset))
    return part | {"text": data.decode("utf-8", "replace"), "next": offset + len(data)}
