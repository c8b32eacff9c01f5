"""The mgr's safety checks: `osd safe-to-destroy` and `osd ok-to-stop`."""

from __future__ import annotations

import errno
from collections.abc import Sequence
from typing import Any

import msgspec

from calamari_api.resources.osd import OkToStopRow, SafeToDestroyRow
from calamari_api.risks import CANNOT_CHECK, NOT_SAFE_TO_DESTROY, Risk
from calamari_api.verdict import Verdict

from ...cluster.command_output import typed
from ...cluster.manager_contact import Doubt
from ...cluster.reply_types import Descriptive
from ...cluster.view import ClusterView
from ...errors import ClusterUnavailable, CommandRefused, NoReply

MGR = ["mgr"]


class _OsdLists(msgspec.Struct):
    """The details of `osd safe-to-destroy`. The verdict is in the command's status alone."""

    safe_to_destroy: Descriptive[list[int]] = []
    active: Descriptive[list[int]] = []
    missing_stats: Descriptive[list[int]] = []
    stored_pgs: Descriptive[list[int]] = []


class _PgLists(msgspec.Struct):
    """The details of `osd ok-to-stop`."""

    num_ok_pgs: Descriptive[int | None] = None
    num_not_ok_pgs: Descriptive[int | None] = None
    unknown_pgs: Descriptive[list[str]] = []
    bad_no_pool_pgs: Descriptive[list[str]] = []
    bad_already_inactive: Descriptive[list[str]] = []
    bad_become_inactive: Descriptive[list[str]] = []
    ok_become_degraded: Descriptive[list[str]] = []
    ok_become_more_degraded: Descriptive[list[str]] = []


def safe_to_destroy(view: ClusterView, osd_ids: Sequence[int]) -> SafeToDestroyRow:
    arguments = {"ids": [str(osd_id) for osd_id in osd_ids], "__target__": MGR}
    prefix = "osd safe-to-destroy"
    try:
        # The lists come only in JSON, the reason only in plain format.
        (answer, _) = view.ask([(prefix, arguments), (prefix, {**arguments, "format": "plain"})])
        verdict = _consent(view)
    except CommandRefused as refused:
        verdict = _refusal(refused)
        # While the state of a PG is unknown, the mgr refuses the JSON too
        answer = refused.results[0] if refused.results else {}
    lists = _details(answer, _OsdLists)
    if verdict.is_unknown:
        lists = {**lists, "safe_to_destroy": []}
    return typed({**lists, **_fields(osd_ids, verdict), "safe": verdict.is_ok}, SafeToDestroyRow)


def ok_to_stop(view: ClusterView, osd_ids: Sequence[int]) -> OkToStopRow:
    """Ask Ceph, and if it agrees, the admission check.

    Ceph knows no reservations, and some of its versions overlook most PGs (docs/checkup.md).
    """
    try:
        (answer,) = view.ask(
            [("osd ok-to-stop", {"ids": [str(osd_id) for osd_id in osd_ids], "__target__": MGR})]
        )
        verdict = _consent(view)
    except CommandRefused as refused:
        answer, verdict = refused.output, _refusal(refused)
    lists = _details(answer, _PgLists)
    if verdict.is_ok:
        verdict = view.check_stop(osd_ids)
        lists = lists if verdict.is_ok else {}
    return typed({**lists, **_fields(osd_ids, verdict), "ok_to_stop": verdict.is_ok}, OkToStopRow)


def risk_of_destroying(view: ClusterView, osd_id: int) -> Risk | None:
    """None if it is known to be safe."""
    arguments = {"ids": [str(osd_id)], "format": "plain", "__target__": MGR}
    try:
        view.ask([("osd safe-to-destroy", arguments)])
        verdict = _consent(view)
    except CommandRefused as refused:
        verdict = _refusal(refused)
    except (ClusterUnavailable, NoReply) as error:
        verdict = Verdict.unknown(error.detail)
    if verdict.is_ok:
        return None
    code = CANNOT_CHECK if verdict.is_unknown else NOT_SAFE_TO_DESTROY
    return Risk.of(code, verdict.reason, [f"osd.{osd_id}"])


def _details(answer: Any, kind: type[msgspec.Struct]) -> dict[str, Any]:
    """Return the usable details of a reply. Before Ceph 16, some replies are only text."""
    return msgspec.structs.asdict(typed(answer, kind)) if isinstance(answer, dict) else {}


def _consent(view: ClusterView) -> Verdict:
    """The mgr answers from the OSDs' last reports, however old they are."""
    if view.manager_contact.doubt is Doubt.NO_REPORTS:
        return Verdict.unknown(Doubt.NO_REPORTS.sentence)
    return Verdict.ok()


def _refusal(refused: CommandRefused) -> Verdict:
    """Raises any other error again."""
    if refused.errno == errno.EBUSY:
        return Verdict.error(refused.detail)
    if refused.errno == errno.EAGAIN:  # statistics are missing
        return Verdict.unknown(refused.detail)
    raise refused


def _fields(osd_ids: Sequence[int], verdict: Verdict) -> dict[str, Any]:
    return {"osds": list(osd_ids), "reason": verdict.reason or None, "verdict": verdict}
