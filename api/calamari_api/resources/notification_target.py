"""Notification targets and their delivery status."""

from __future__ import annotations

from functools import partial
from typing import Annotated

import msgspec

from calamari_api.clusters import Cluster, LabelValue, check_label_names
from calamari_api.declaration import CREATE, DELETE, NEVER, UPDATE, Operation, Resource
from calamari_api.formats import Time, one_of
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
from calamari_api.resources.alert_rule import AlertSeverity
from calamari_api.scopes import Scope

Format = Annotated[str, one_of("json", "slack", "teams", "google_chat", "discord")]
TargetKind = Annotated[
    str, one_of("email", "webhook", "alertmanager", "pagerduty", "apprise", "heartbeat")
]
Content = Annotated[str, one_of("events", "problems")]
Security = Annotated[str, one_of("starttls", "tls", "none")]


class NotificationTargetRow(msgspec.Struct):
    """A receiver of notifications, and its delivery status."""

    id: int
    name: str
    """A unique name for the target"""
    kind: TargetKind
    """How it is reached. `apprise` is for chats and push services. A `heartbeat` is called every minute
    for as long as Calamari works"""
    enabled: bool
    """Whether notifications are sent to this target"""
    severity: AlertSeverity
    """The lowest severity that is sent, WARNING by default. Recoveries are sent too"""
    lasting: int
    """The number of seconds that a problem, or its recovery, must last before it is sent"""
    clusters: list[str]
    """The fsids of the clusters whose events are sent; an empty list means all. Events of hosts
    belong to no cluster and are always sent"""
    labels: dict[str, str]
    """Only the events of clusters with all of these labels are sent"""
    host: str | None
    """The SMTP server of an email target"""
    port: int | None
    security: Security | None
    username: str | None
    """The user name for the SMTP server, or for HTTP's basic authentication"""
    sender: str | None
    """The email address that notifications come from"""
    recipients: list[str]
    """The email addresses that notifications go to"""
    address: str | None
    """The URL of a webhook, without its secret path"""
    format: Format | None
    """The format of a webhook's body: `json` is Calamari's, the others are for chat services"""
    calamari_url: str | None
    """Calamari's URL, for the links in messages"""
    has_secret: bool
    """Whether a password, a header, a routing key or a signing secret is set"""
    last_sent: Time | None
    """Time of the last successful delivery"""
    failing_since: Time | None
    """null: deliveries work"""
    error: str | None
    """The last delivery error"""
    next_attempt: Time | None
    sends: Content | None = None
    """Whether it gets each event, or one message for each problem and one for its end. The default is
    `events` for email and webhooks"""
    skip_expected: bool = False
    """Leave out the problems that Calamari's own work causes. Setting this also selects `problems`"""
    ca_certificate: str | None = None
    """The CA that signs its server's certificate, as PEM. It replaces those of the system"""
    monthly_report: bool = False
    """An email target also gets the `report` of its clusters when a month has ended"""


class NotificationTargetUpdate(Input):
    """An omitted secret is kept; an empty one is removed."""

    name: Annotated[str, at_most(100)] | Unset = UNSET
    enabled: bool | Unset = UNSET
    severity: AlertSeverity | Unset = UNSET
    lasting: Annotated[Seconds, at_most(86400)] | Unset = UNSET
    clusters: Annotated[list[Cluster], at_most(1000)] | Unset = UNSET
    labels: dict[str, LabelValue] | Unset = UNSET
    host: Annotated[str, matching(r"[A-Za-z0-9.:_-]{1,255}")] | Unset = UNSET
    port: Annotated[int, between(1, 65535)] | Unset = UNSET
    """The port of the SMTP server. The default is 587 with starttls, 465 with tls, otherwise 25"""
    security: Security | Unset = UNSET
    """The encryption of the connection to the SMTP server. The default is starttls"""
    username: Annotated[Name, BLANK] | Unset = UNSET
    password: Annotated[str, at_most(1000), BLANK, EXACT, SECRET] | Unset = UNSET
    """The password of that user"""
    sender: Email | Unset = UNSET
    recipients: Annotated[list[Email], between(1, 100)] | Unset = UNSET
    webhook_url: Annotated[str, at_most(2000), SECRET] | Unset = UNSET
    """The URL of the webhook, the Alertmanager or the heartbeat, or one in Apprise's form"""
    format: Format | Unset = UNSET
    """The format of the webhook's body. By default it is inferred from the URL"""
    calamari_url: Annotated[str, at_most(500), BLANK] | Unset = UNSET
    """The base URL of the links in notifications. The default is the URL of this API call"""
    webhook_secret: Annotated[str, at_most(1000), BLANK, EXACT, SECRET] | Unset = UNSET
    """The key for the HMAC-SHA256 of the body, which is sent in X-Calamari-Signature"""
    headers: Annotated[str, at_most(8000), BLANK, EXACT, SECRET] | Unset = UNSET
    """Further HTTP headers, with one `Name: value` in each line"""
    routing_key: Annotated[str, at_most(100), SECRET] | Unset = UNSET
    """The integration key of PagerDuty's Events API v2"""
    ca_certificate: Annotated[str, at_most(100_000), BLANK, EXACT] | Unset = UNSET
    sends: Content | Unset = UNSET
    skip_expected: bool | Unset = UNSET
    monthly_report: bool | Unset = UNSET

    def check(self) -> None:
        check_label_names(self.labels or ())


class NotificationTargetCreate(NotificationTargetUpdate, kw_only=True):
    name: Annotated[str, at_most(100)]
    kind: TargetKind


_change = partial(Operation, retry=NEVER, replies={200: NotificationTargetRow}, superuser=True)

_HARMLESS = "It affects only the messages to this target, and changes nothing in a cluster."

RESOURCE = Resource(
    name="notification_target",
    scope=Scope.HEALTH,
    help="The receivers of problems and events, with their delivery status. Only superusers can "
    "change them; passwords and webhook paths are never returned. `test` sends a test "
    "notification and returns any error.",
    row=NotificationTargetRow,
    is_global=True,
    serves_limited=True,
    bulk=False,
    timeout=90,
    written="address has_secret",
    create=Operation(
        "Create a notification target",
        CREATE,
        NEVER,
        NotificationTargetCreate,
        replies={201: NotificationTargetRow},
        superuser=True,
        harmless=_HARMLESS,
    ),
    update=_change(
        "Change the notification target",
        UPDATE,
        input=NotificationTargetUpdate,
        harmless=_HARMLESS,
    ),
    delete=_change(
        "Delete the notification target",
        DELETE,
        replies={204: None},
        harmless=_HARMLESS,
    ),
    commands={
        "test": _change(
            "Send a test notification",
            UPDATE,
            harmless=_HARMLESS,
        )
    },
    own_urls=True,
)
