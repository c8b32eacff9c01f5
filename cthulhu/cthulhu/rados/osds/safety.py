"""The mgr's safety checks: `osd safe-to-destroy` and `osd ok-to-stop`."""

from __future__ import annotations

import errno
from collections.abc import Sequence

from calamari_api.resources.osd import OkToStopRow, SafeToDestroyRow

from ...cluster.command_output import typed
from ...cluster.view import ClusterView
from ...errors import CommandRefused

REFUSALS = (errno.EBUSY, errno.EAGAIN)
"""How the mgr says no: the OSD holds data, or its statistics are missing."""
MGR = ["mgr"]


def safe_to_destroy(view: ClusterView, osd_ids: Sequence[int]) -> SafeToDestroyRow:
    arguments = {"ids": [str(osd_id) for osd_id in osd_ids], "__target__": MGR}
    prefix = "osd safe-to-destroy"
    reason = None
    try:
        # The lists come only in JSON, the reason only in plain format.
        (lists, _) = view.ask([(prefix, arguments), (prefix, {**arguments, "format": "plain"})])
    except CommandRefused as refused:
        if refused.errno not in REFUSALS:
            raise
        # While the state of a PG is unknown, the mgr refuses the JSON too
        lists, reason = refused.results[0] if refused.results else {}, refused.detail
    fields = {**lists, "osds": list(osd_ids), "safe": reason is None, "reason": reason}
    return typed(fields, SafeToDestroyRow)


def ok_to_stop(view: ClusterView, osd_ids: Sequence[int]) -> OkToStopRow:
    """Before Ceph 16 the command returns only text."""
    reason = None
    try:
        (answer,) = view.ask(
            [("osd ok-to-stop", {"ids": [str(osd_id) for osd_id in osd_ids], "__target__": MGR})]
        )
    except CommandRefused as refused:
        if refused.errno not in REFUSALS:
            raise
        answer, reason = refused.output, refused.detail
    fields = answer if isinstance(answer, dict) else {}
    fields |= {"osds": list(osd_ids), "ok_to_stop": reason is None, "reason": reason}
    return typed(fields, OkToStopRow)


def reason_not_to_destroy(view: ClusterView, osd_id: int) -> str | None:
    """The mgr's reason, or None if it is safe."""
    arguments = {"ids": [str(osd_id)], "format": "plain", "__target__": MGR}
    try:
        view.ask([("osd safe-to-destroy", arguments)])
    except CommandRefused as refused:
        if refused.errno in REFUSALS:
            return refused.detail
        raise
    return None
