from __future__ import annotations

from typing import Any

from rest_framework import serializers
from rest_framework.request import Request

from calamari_rest.faces import FSID, ResourceFace, Scope
from calamari_rest.fields import ALERT_SEVERITIES
from calamari_rest.inputs import InputSerializer, WholeNumber
from calamari_rest.links import public_url
from calamari_rest.viewsets import ResourceViewSet
from cthulhu.resources.notification_target import NotificationTargetRow

KINDS = ("email", "webhook")
SECURITY = ("starttls", "tls", "none")
FORMATS = ("json", "teams", "google_chat", "discord")


class NotificationTargetUpdate(InputSerializer):
    """An omitted secret is kept; an empty one is removed."""

    name = serializers.CharField(max_length=100, required=False)
    enabled = serializers.BooleanField(required=False)
    severity = serializers.ChoiceField(ALERT_SEVERITIES, required=False)
    lasting = WholeNumber(
        max_value=86400,
        required=False,
        help_text="Seconds for which a problem must persist before it is notified; 0 by default",
    )
    clusters = serializers.ListField(
        child=serializers.RegexField(rf"^{FSID}\Z"),
        required=False,
        max_length=1000,
    )
    host = serializers.RegexField(r"^[A-Za-z0-9.:_-]{1,255}\Z", required=False)
    port = WholeNumber(
        min_value=1,
        max_value=65535,
        required=False,
        help_text="By default 587 with starttls, 465 with tls, otherwise 25",
    )
    security = serializers.ChoiceField(SECURITY, required=False, help_text="starttls by default")
    username = serializers.CharField(max_length=255, required=False, allow_blank=True)
    password = serializers.CharField(
        max_length=1000, required=False, allow_blank=True, trim_whitespace=False, write_only=True
    )
    sender = serializers.EmailField(max_length=254, required=False)
    recipients = serializers.ListField(
        child=serializers.EmailField(max_length=254), required=False, min_length=1, max_length=100
    )
    webhook_url = serializers.CharField(
        max_length=2000,
        required=False,
        write_only=True,
        help_text="Receives each notification as JSON",
    )
    format = serializers.ChoiceField(
        FORMATS,
        required=False,
        help_text="Payload format of the webhook; by default inferred from its URL",
    )
    calamari_url = serializers.CharField(
        max_length=500,
        required=False,
        allow_blank=True,
        help_text="Base URL of links in notifications; by default the one used for this API call",
    )
    webhook_secret = serializers.CharField(
        max_length=1000,
        required=False,
        allow_blank=True,
        trim_whitespace=False,
        write_only=True,
        help_text="Signing secret: X-Calamari-Signature carries the body's HMAC-SHA256",
    )


class NotificationTargetCreate(NotificationTargetUpdate):
    name = serializers.CharField(max_length=100)
    kind = serializers.ChoiceField(KINDS)


class NotificationTargetViewSet(ResourceViewSet):
    """Superusers only: a target can send events and mail to any address."""

    superuser_methods = ("POST", "PATCH", "DELETE")

    def validated(
        self, request: Request, serializer_class: type[InputSerializer] | None
    ) -> dict[str, Any]:
        body = super().validated(request, serializer_class)
        if serializer_class is NotificationTargetCreate:
            body.setdefault("calamari_url", public_url(request, "/"))
        return body


FACE = ResourceFace(
    name="notification_target",
    scope=Scope.HEALTH,
    help="Email and webhook recipients of events, with their delivery status. Only superusers can "
    "change them; passwords and webhook paths are never returned. `test` sends a test "
    "notification and returns any error.",
    row=NotificationTargetRow,
    is_global=True,
    serves_limited=True,
    create=NotificationTargetCreate,
    update=NotificationTargetUpdate,
    delete=True,
    bulk=False,
    posts=("test",),
    replies={
        "create": {"201": NotificationTargetRow},
        "partial_update": {"200": NotificationTargetRow},
    },
    view=NotificationTargetViewSet,
)
