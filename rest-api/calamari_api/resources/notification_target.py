"""Notification targets and their delivery status."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.common import ALERT_SEVERITIES
from calamari_api.declaration import CREATE, DELETE, NEVER, UPDATE, Operation, Resource
from calamari_api.formats import FSID, Time, one_of
from calamari_api.inputs import (
    BLANK,
    EXACT,
    SECRET,
    UNSET,
    Email,
    Input,
    Name,
    Seconds,
    Unset,
    at_most,
    between,
    matching,
)
from calamari_api.scopes import Scope

FORMATS = ("json", "teams", "google_chat", "discord")
KINDS = ("email", "webhook")
SECURITY = ("starttls", "tls", "none")


class NotificationTargetRow(msgspec.Struct):
    """A mail or webhook target for events, and its delivery status."""

    id: int
    name: str
    kind: Annotated[str, one_of("email", "webhook")]
    enabled: bool
    severity: Annotated[str, one_of("CRITICAL", "ERROR", "WARNING", "INFO")]
    """Lowest severity that is sent; recoveries of such events are sent too"""
    lasting: int
    """Seconds that a problem, or its recovery, must last before it is sent"""
    clusters: list[str]
    """fsids; empty: all. Host events belong to no cluster and are always sent"""
    host: str | None
    """email: the SMTP server"""
    port: int | None
    security: Annotated[str, one_of("starttls", "tls", "none")] | None
    username: str | None
    sender: str | None
    recipients: list[str]
    address: str | None
    """webhook: the URL without its secret path"""
    format: Annotated[str, one_of("json", "teams", "google_chat", "discord")] | None
    """webhook: the body's format; `json` is Calamari's, the others are those of chat services"""
    calamari_url: str | None
    """Calamari's URL for links in messages"""
    has_secret: bool
    """An SMTP password or a webhook signing secret is set"""
    last_sent: Time | None
    """Time of the last successful delivery"""
    failing_since: Time | None
    """null: deliveries work"""
    error: str | None
    """The last delivery error"""
    next_attempt: Time | None


class NotificationTargetUpdate(Input):
    """An omitted secret is kept; an empty one is removed."""

    name: Annotated[str, at_most(100)] | Unset = UNSET
    enabled: bool | Unset = UNSET
    severity: Annotated[str, one_of(*ALERT_SEVERITIES)] | Unset = UNSET
    lasting: Annotated[Seconds, at_most(86400)] | Unset = UNSET
    """Seconds for which a problem must persist before it is notified; 0 by default"""
    clusters: Annotated[list[Annotated[str, matching(FSID)]], at_most(1000)] | Unset = UNSET
    host: Annotated[str, matching(r"[A-Za-z0-9.:_-]{1,255}")] | Unset = UNSET
    port: Annotated[int, between(1, 65535)] | Unset = UNSET
    """By default 587 with starttls, 465 with tls, otherwise 25"""
    security: Annotated[str, one_of(*SECURITY)] | Unset = UNSET
    """starttls by default"""
    username: Annotated[Name, BLANK] | Unset = UNSET
    password: Annotated[str, at_most(1000), BLANK, EXACT, SECRET] | Unset = UNSET
    sender: Email | Unset = UNSET
    recipients: Annotated[list[Email], between(1, 100)] | Unset = UNSET
    webhook_url: Annotated[str, at_most(2000), SECRET] | Unset = UNSET
    """Receives each notification as JSON"""
    format: Annotated[str, one_of(*FORMATS)] | Unset = UNSET
    """Payload format of the webhook; by default inferred from its URL"""
    calamari_url: Annotated[str, at_most(500), BLANK] | Unset = UNSET
    """Base URL of links in notifications; by default the one used for this API call"""
    webhook_secret: Annotated[str, at_most(1000), BLANK, EXACT, SECRET] | Unset = UNSET
    """Signing secret: X-Calamari-Signature carries the body's HMAC-SHA256"""


class NotificationTargetCreate(NotificationTargetUpdate, kw_only=True):
    name: Annotated[str, at_most(100)]
    kind: Annotated[str, one_of(*KINDS)]


RESOURCE = Resource(
    name="notification_target",
    scope=Scope.HEALTH,
    help="Email and webhook recipients of events, with their delivery status. Only superusers can "
    "change them; passwords and webhook paths are never returned. `test` sends a test "
    "notification and returns any error.",
    row=NotificationTargetRow,
    is_global=True,
    serves_limited=True,
    bulk=False,
    written="address has_secret",
    create=Operation(
        "Add a recipient of notifications",
        CREATE,
        NEVER,
        NotificationTargetCreate,
        replies={201: NotificationTargetRow},
        superuser=True,
    ),
    update=Operation(
        "Change the notification target",
        UPDATE,
        NEVER,
        NotificationTargetUpdate,
        replies={200: NotificationTargetRow},
        superuser=True,
    ),
    delete=Operation(
        "Delete the notification target", DELETE, NEVER, replies={204: None}, superuser=True
    ),
    commands={
        "test": Operation(
            "Send a test notification",
            UPDATE,
            NEVER,
            replies={200: NotificationTargetRow},
            superuser=True,
        )
    },
    own_urls=True,
)
