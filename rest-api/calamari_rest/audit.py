"""The audit trail: who tried to change what, when, from where, and what came of it.

Every call of the API that is not a mere read is recorded *before* it is carried out, and
completed afterwards. When the first of the two cannot be written, the call is refused (503,
`audit_unavailable`): nothing is changed here that nobody can trace. When the second cannot, the
row stays without a status, which reads "its outcome is not known".
"""

from __future__ import annotations

import logging
import re
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from datetime import datetime, timedelta
from functools import partial
from urllib.parse import parse_qs

import msgspec
from django.conf import settings
from django.contrib.auth.models import AnonymousUser
from django.db import DatabaseError, close_old_connections, connection
from django.db.models import Q, QuerySet
from django.http import HttpRequest, HttpResponse, UnreadablePostError
from django.http.response import HttpResponseBase
from django.utils import timezone
from rest_framework.exceptions import AuthenticationFailed

from cthulhu.base.redaction import redacted_body, redacted_query
from cthulhu.metrics.disk_space import DiskSpace
from cthulhu.persistence import pruning
from cthulhu.persistence.audit import (
    API,
    COUNTS,
    CTL,
    MAX_BODY,
    MAX_SUMMARY,
    AuditRecord,
    clean,
    summary_limit,
)

from .authentication import find_token
from .problems import problem_response
from .remote import remote_address

logger = logging.getLogger(__name__)

SAFE = frozenset({"GET", "HEAD", "OPTIONS", "TRACE"})
MAX_PATH = 1024
MAX_USER = 150
MAX_FORM_FIELDS = 100
MAX_BULK_SUMMARY = 40_000
MAX_REPLY = 1024 * 1024
"""Larger replies are not looked into."""
ATTEMPTS = 2
SETTLED_AFTER = timedelta(hours=1)
"""Older rows are in the stored counts, which go by status. Nearly all calls have one by then."""

GetResponse = Callable[[HttpRequest], HttpResponseBase]


def audit_trail(get_response: GetResponse) -> GetResponse:
    """Middleware. It stands outside of `limits`, so that calls refused there are in the trail."""

    def handle(request: HttpRequest) -> HttpResponseBase:
        if not _is_audited(request):
            return get_response(request)
        record = _described(request)
        if not _begin(record):
            detail = f"The audit trail cannot be written{_if_disk_is_full()}; nothing was changed"
            refusal = problem_response(503, "audit_unavailable", detail)
            refusal.headers["Retry-After"] = "5"
            return refusal
        started = time.perf_counter()
        response = get_response(request)
        record.duration = round(time.perf_counter() - started, 4)
        record.status = response.status_code
        _read_reply(record, response)
        _complete(record)
        return response

    return handle


@contextmanager
def audited_command(user: str, command: str, arguments: str) -> Iterator[AuditRecord]:
    """A command of calamari-ctl. Raises DatabaseError when it cannot be recorded.

    The status is 0, or 1 when the command raises.
    """
    record = AuditRecord(
        source=CTL,
        when=timezone.now(),
        user=clean(user, MAX_USER),
        method="CTL",
        path=command,
        body=clean(arguments, MAX_BODY),
    )
    record.save(force_insert=True)
    started = time.perf_counter()
    try:
        yield record
        record.status = 0
    except Exception as error:
        record.status = 1
        record.summary = clean(str(error), MAX_SUMMARY)
        raise
    finally:
        record.duration = round(time.perf_counter() - started, 4)
        _complete(record)


def rotate(days: float, most: int, today: datetime | None = None) -> int:
    """Drop rows that are older than `days`, and the oldest beyond `most`; says how many.

    When there are too many, refused anonymous calls go first: whoever floods us with them must
    not wash away what really was done.
    """
    today = today or timezone.now()
    rows = AuditRecord.objects.all()
    settled = rows.filter(when__lt=today - SETTLED_AFTER).order_by("-when").first()
    if settled:
        pruning.repeat(partial(COUNTS.add_batch, settled.pk))
    expired = rows.filter(when__lt=today - timedelta(days=days))
    dropped = pruning.repeat(partial(COUNTS.delete_batch, expired))
    nobodys = rows.filter(Q(user="") | Q(status__in=(401, 429)), status__gte=400, token="")
    for chosen in (nobodys, rows):
        dropped += pruning.repeat(partial(_drop_excess, chosen.order_by("id"), most))
    return dropped


def _drop_excess(rows: QuerySet[AuditRecord], most: int) -> int:
    """Drop a batch of these rows if the trail has more than `most`, and return their number."""
    excess = COUNTS.count(Q()) - most
    return COUNTS.delete_batch(rows, min(excess, pruning.BATCH_ROWS)) if excess > 0 else 0


def _if_disk_is_full() -> str:
    """The caller may not have signed in, so this names no path."""
    is_full = DiskSpace.of(settings.CONFIG.state_dir).is_full
    return ", because the server's disk is full" if is_full else ""


def _is_audited(request: HttpRequest) -> bool:
    if not request.path_info.startswith("/api/"):
        return request.path_info == "/enter"  # a login
    if request.method == "POST" and request.path_info.endswith(("/preview", "/preview/commands")):
        return False  # it only asks what a change would do
    if request.method == "POST" and request.path_info.endswith("/orphan_search"):
        return False  # it changes nothing, and its lists are not to be stored
    if request.method == "POST" and re.fullmatch(
        r"/api/v2/cluster_spec/[^/]+/plan", request.path_info
    ):
        return False
    # Old clients log out with a GET.
    return request.method not in SAFE or request.path_info.rstrip("/").endswith("/auth/logout")


def _described(request: HttpRequest) -> AuditRecord:
    path, _, query = request.get_full_path_info().partition("?")
    record = AuditRecord(
        source=API,
        when=timezone.now(),
        remote_address=clean(remote_address(request), 64),
        method=clean(str(request.method), 16),
        path=clean(f"{path}?{redacted_query(query)}" if query else path, MAX_PATH),
    )
    body = _body_of(request)
    if body is None:
        record.body = "(not read)"
    else:
        kind = request.META.get("CONTENT_TYPE", "")
        record.body = clean(redacted_body(body, kind, path, MAX_BODY), MAX_BODY)
    record.user, record.token = _caller(request, body)
    return record


def _body_of(request: HttpRequest) -> bytes | None:
    """None for a body that is too large, of unknown length, or whose sender has gone."""
    try:
        length = int(request.META.get("CONTENT_LENGTH") or 0)
    except ValueError:
        return None
    if length > settings.CALAMARI_MAX_BODY or request.META.get("HTTP_TRANSFER_ENCODING"):
        return None
    try:
        return request.body
    except UnreadablePostError:
        return None


def _caller(request: HttpRequest, body: bytes | None) -> tuple[str, str]:
    """The user's name and the token's id, as far as the call says who it is."""
    scheme, _, token = request.META.get("HTTP_AUTHORIZATION", "").partition(" ")
    path = request.path_info.rstrip("/")
    if request.method == "POST" and path.endswith(("/auth/login", "/auth/token")):
        return _claimed_name(request, body), ""
    try:
        if scheme.lower() == "token":
            found = find_token(token.strip())
            return found.user.get_username(), found.token_key
        user = request.user
        return ("", "") if isinstance(user, AnonymousUser) else (user.get_username(), "")
    except (AuthenticationFailed, DatabaseError):
        # A database that fails refuses the call in a moment, when the row is written.
        return "", ""


class _Credentials(msgspec.Struct):
    username: str = ""


def _claimed_name(request: HttpRequest, body: bytes | None) -> str:
    """The name in a login that may be malformed in every way: then it is empty."""
    kind = request.META.get("CONTENT_TYPE", "").partition(";")[0].strip().lower()
    try:
        if kind == "application/x-www-form-urlencoded":
            fields = parse_qs((body or b"").decode(), max_num_fields=MAX_FORM_FIELDS)
            name = fields.get("username", [""])[-1]
        else:
            name = msgspec.json.decode(body or b"", type=_Credentials).username
    except (msgspec.DecodeError, ValueError, RecursionError):
        return ""
    return clean(name, MAX_USER)


class _BulkResult(msgspec.Struct):
    request_id: str = ""


class _ReplyFields(msgspec.Struct):
    """What is of interest in a reply; a problem has a code, an accepted change a request."""

    request_id: str = ""
    code: str = ""
    detail: str = ""
    results: list[_BulkResult] | None = None
    """Of a bulk call, with its counts."""
    count: int = 0
    accepted: int = 0
    unchanged: int = 0
    failed: int = 0


def _read_reply(record: AuditRecord, response: HttpResponseBase) -> None:
    if not isinstance(response, HttpResponse) or not 2 < len(response.content) < MAX_REPLY:
        return
    try:
        fields = msgspec.json.decode(response.content, type=_ReplyFields)
    except (msgspec.DecodeError, UnicodeDecodeError, RecursionError):
        return
    record.request_id = fields.request_id[:36]
    if response.status_code >= 400:
        record.code = fields.code[:64]
        record.summary = clean(fields.detail, summary_limit(fields.code))
    elif fields.results is not None:
        ids = " ".join(result.request_id for result in fields.results if result.request_id)
        counts = (
            f"{fields.count} objects: {fields.accepted} accepted, "
            f"{fields.unchanged} unchanged, {fields.failed} failed"
        )
        record.summary = clean(f"{counts}; requests {ids}" if ids else counts, MAX_BULK_SUMMARY)


def _begin(record: AuditRecord) -> bool:
    """Whether the row is on disk. A connection that broke is replaced once."""
    for attempt in range(1, ATTEMPTS + 1):
        try:
            record.save(force_insert=True)
        except DatabaseError as error:
            logger.error("The audit trail cannot be written (attempt %d): %s", attempt, error)
            if connection.in_atomic_block:
                return False
            close_old_connections()
        else:
            return True
    return False


def _complete(record: AuditRecord) -> None:
    """The call has been carried out and its caller is owed the answer, whatever happens here."""
    fields = ["status", "code", "request_id", "summary", "duration"]
    try:
        with _without_waiting_for_the_disk():
            record.save(update_fields=fields)
        if timezone.now() - record.when > SETTLED_AFTER:
            COUNTS.reset()
    except DatabaseError as error:
        logger.error(
            "The audit trail's row %s (%s %s) stays without its outcome %s: %s",
            record.pk,
            record.method,
            record.path,
            record.status,
            error,
        )


@contextmanager
def _without_waiting_for_the_disk() -> Iterator[None]:
    """SQLite need not flush the completion: a row that loses it says "unknown", which is true."""
    if connection.vendor != "sqlite" or connection.in_atomic_block:
        yield
        return
    with connection.cursor() as cursor:
        cursor.execute("PRAGMA synchronous=NORMAL")
        try:
            yield
        finally:
            cursor.execute("PRAGMA synchronous=FULL")
