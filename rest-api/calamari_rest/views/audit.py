"""`GET audit`: who tried to change what. For superusers."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from django.db.models import Q
from drf_spectacular.utils import extend_schema
from rest_framework import serializers
from rest_framework.request import Request
from rest_framework.response import Response

from calamari_rest.base import CalamariView
from calamari_rest.faces import ResourceFace
from calamari_rest.inputs import Parameter, read_parameters
from calamari_rest.models import AuditRecord
from calamari_rest.own_lists import OwnListSchema, listed_of_table
from cthulhu.persistence.audit import COUNTS
from cthulhu.persistence.listing import Column, Table
from cthulhu.persistence.models import UserRequestRecord

MAX_FILTER = 200
_text = serializers.CharField(max_length=MAX_FILTER, trim_whitespace=False)
_time = serializers.DateTimeField()

PARAMETERS = (
    Parameter("user", _text, "Calls of this user; `-` for those who were not logged in"),
    Parameter(
        "method", _text, "POST, PUT, PATCH, DELETE, CTL for calamari-ctl, or ORCH for `ceph orch`"
    ),
    Parameter("path__contains", _text, "Text in the path"),
    Parameter("remote_address", _text, "Calls from this address"),
    Parameter("request_id", _text, "The call that made this request"),
    Parameter(
        "status",
        serializers.RegexField(r"^([0-9]{1,3}|[1-5]xx|unknown)\Z"),
        "A status such as 403, a class such as 4xx, or `unknown` for calls without an outcome",
    ),
    Parameter("since", _time, "Not before this time (ISO 8601)"),
    Parameter("until", _time, "Before this time"),
)
_PLAIN = ("user", "method", "remote_address", "path__contains")
_LOOKUPS = {name: name for name in _PLAIN} | {"since": "when__gte", "until": "when__lt"}


class OutcomeSerializer(serializers.Serializer[Any]):
    """The request that the call made, as it is now."""

    phase = serializers.CharField(
        help_text="new, submitted, verifying, unknown, complete, failed or cancelled"
    )
    status = serializers.CharField()
    error_code = serializers.CharField()
    error_message = serializers.CharField()
    completed_at = serializers.DateTimeField(allow_null=True)


class AuditSerializer(serializers.Serializer[Any]):
    id = serializers.IntegerField()
    when = serializers.DateTimeField()
    source = serializers.CharField(  # type: ignore[assignment]
        help_text="`api`, `calamari-ctl` or `ceph orch`"
    )
    user = serializers.CharField(
        help_text="The user's name, or the name that a login tried. Empty for an anonymous call"
    )
    token = serializers.CharField(help_text="Id of the API token that was used, if any")
    remote_address = serializers.CharField()
    method = serializers.CharField()
    path = serializers.CharField(help_text="The URL with its query, or the command line")
    body = serializers.CharField(help_text="The body without its secrets. A long body is truncated")
    status = serializers.IntegerField(
        allow_null=True,
        help_text="HTTP status, or the exit status of a command. null: it still runs, or the "
        "process ended in the middle of it, and the outcome is not known here",
    )
    code = serializers.CharField(help_text="The error code of a refused call")
    summary = serializers.CharField(
        help_text="Why the call was refused, or the counts of a bulk call"
    )
    request_id = serializers.CharField(help_text="The request that the call created, if any")
    outcome = OutcomeSerializer(
        allow_null=True, help_text="null without a request, or when that has been forgotten"
    )
    duration = serializers.FloatField(
        allow_null=True, help_text="The duration of the call in seconds"
    )


TABLE = Table(
    AuditRecord,
    counts=COUNTS,
    time="id",
    columns={
        "id": Column("id", "number"),
        "when": Column("when", "time"),
        "source": Column("source"),
        "user": Column("user"),
        "token": Column("token"),
        "remote_address": Column("remote_address"),
        "method": Column("method"),
        "path": Column("path"),
        "body": Column("body", sortable=False),
        "status": Column("status", "number", nullable=True),
        "code": Column("code"),
        "summary": Column("summary", sortable=False),
        "request_id": Column("request_id"),
        "duration": Column("duration", "float", nullable=True),
    },
)
"""The newest first: ids grow with the time."""
AUDIT_LIST = ResourceFace(
    name="audit",
    help="The audit trail.",
    row=AuditSerializer,
    query=PARAMETERS,
    paginated=True,
)


class AuditSchema(OwnListSchema):
    tag = "audit"


class AuditView(CalamariView):
    """Every call that could change something, allowed or refused, newest first."""

    resource = "audit"
    superuser_methods = ("GET", "HEAD")
    schema = AuditSchema()
    own_list = AUDIT_LIST

    @extend_schema(summary="List")
    def get(self, request: Request) -> Response:
        found = _matching(dict(read_parameters(request, PARAMETERS)))
        return Response(listed_of_table(request, AUDIT_LIST, TABLE, found, _rows))


def _matching(asked: dict[str, str]) -> Q:
    if "method" in asked:
        asked["method"] = asked["method"].upper()
    if asked.get("user") == "-":
        asked["user"] = ""
    found = Q(**{it: asked[name] for name, it in _LOOKUPS.items() if name in asked})
    if "request_id" in asked:
        made = asked["request_id"]
        # A bulk call has made several, which its summary names.
        found &= Q(request_id=made) | Q(summary__contains=made)
    status = asked.get("status")
    if status == "unknown":
        found &= Q(status=None)
    elif status is not None and status.endswith("xx"):
        lowest = int(status[0]) * 100
        found &= Q(status__gte=lowest, status__lt=lowest + 100)
    elif status is not None:
        found &= Q(status=int(status))
    return found


def _rows(records: Sequence[AuditRecord]) -> list[dict[str, Any]]:
    ids = [record.request_id for record in records if record.request_id]
    outcomes = {
        request.id: {
            "phase": request.state,
            "status": request.status,
            "error_code": request.error_code,
            "error_message": request.error_message,
            "completed_at": request.completed_at,
        }
        for request in UserRequestRecord.objects.filter(id__in=ids)
    }
    return [_row(record, outcomes) for record in records]


def _row(record: AuditRecord, outcomes: dict[str, dict[str, Any]]) -> dict[str, Any]:
    outcome = outcomes.get(record.request_id)
    return {
        name: outcome if name == "outcome" else getattr(record, name)
        for name in AuditSerializer._declared_fields
    }
