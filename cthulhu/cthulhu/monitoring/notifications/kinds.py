"""The settings of each kind of target, and their validation."""

from __future__ import annotations

import ssl
from dataclasses import dataclass
from typing import Any, Final
from urllib.parse import urlsplit

from calamari_api.inputs import UNSET
from calamari_api.resources.notification_target import NotificationTargetUpdate

from ...errors import Invalid
from ...persistence.notifications import Target
from . import http, pagerduty, through_apprise
from .chat import format_of
from .tls import tls

EMAIL, WEBHOOK, APPRISE = "email", "webhook", "apprise"
ALERTMANAGER, PAGERDUTY, HEARTBEAT = "alertmanager", "pagerduty", "heartbeat"
PORTS: Final = {"starttls": 587, "tls": 465, "none": 25}
_OF_PROBLEMS: Final = {"sends": "problems", "skip_expected": False, "calamari_url": ""}
_OF_EVENTS: Final = _OF_PROBLEMS | {"sends": "events"}
_OF_HTTP: Final = {"address": "", "username": "", "ca_certificate": ""}
SETTINGS: Final[dict[str, dict[str, Any]]] = {
    EMAIL: {
        "host": "",
        "port": None,
        "security": "starttls",
        "username": "",
        "sender": "",
        "recipients": [],
        "monthly_report": False,
        "ca_certificate": "",
        **_OF_EVENTS,
    },
    WEBHOOK: {"format": "json", **_OF_HTTP, **_OF_EVENTS},
    ALERTMANAGER: _OF_HTTP | _OF_PROBLEMS,
    PAGERDUTY: _OF_HTTP | _OF_PROBLEMS,
    APPRISE: {"address": "", **_OF_PROBLEMS},
    HEARTBEAT: {**_OF_HTTP, "calamari_url": ""},
}
"""By kind: its settings and their defaults."""
_HTTP_SECRETS: Final = "webhook_url", "password", "headers"
SECRETS: Final = {
    EMAIL: ("password",),
    WEBHOOK: (*_HTTP_SECRETS, "webhook_secret"),
    ALERTMANAGER: _HTTP_SECRETS,
    PAGERDUTY: (*_HTTP_SECRETS, "routing_key"),
    APPRISE: ("webhook_url",),
    HEARTBEAT: _HTTP_SECRETS,
}
SECRET_CHANGES: Final = "secret_changes"
"""A counter among the settings for the ETag, because a password's digest could be guessed."""
_LOOPBACK = "localhost", "127.0.0.1", "::1"


@dataclass(frozen=True)
class Settings:
    """`secrets` has no empty ones."""

    public: dict[str, Any]
    secrets: dict[str, str]


def sends_problems(target: Target) -> bool:
    return bool(target.settings.get("sends") == "problems")


def sends_events(target: Target) -> bool:
    return target.kind != HEARTBEAT and not sends_problems(target)


def sends_reports(target: Target) -> bool:
    return target.enabled and bool(target.settings.get("monthly_report"))


def validated(kind: str, known: Settings, given: NotificationTargetUpdate) -> Settings:
    """`known` with the given fields replaced. Raises Invalid."""
    fields = given.given()
    allowed = {*SETTINGS[kind], *SECRETS[kind]} - {"address"}
    others = {name for each in (SETTINGS, SECRETS) for names in each.values() for name in names}
    foreign = sorted(fields.keys() & (others - allowed))
    if foreign:
        raise Invalid.fields(
            {name: [f"Not allowed for a target of kind {kind}"] for name in foreign}
        )
    public = SETTINGS[kind] | known.public
    public |= {name: fields[name] for name in fields.keys() & public.keys()}
    secrets = known.secrets | {name: fields[name] for name in SECRETS[kind] if name in fields}
    if kind == PAGERDUTY:
        secrets.setdefault("webhook_url", pagerduty.URL)
    found = Settings(public, {name: value for name, value in secrets.items() if value})
    if known.public and found.secrets != known.secrets:
        found.public[SECRET_CHANGES] = known.public.get(SECRET_CHANGES, 0) + 1
    _check_content(kind, found, given)
    if kind == EMAIL:
        _check_mail(found, known, given)
    elif kind != APPRISE:
        _check_http(kind, found, known, given)
    elif given.webhook_url or not known.public:
        url = given.webhook_url or ""
        found.public["address"] = through_apprise.require_valid(url, public["address"])
    if given.calamari_url:
        _origin(given.calamari_url, "calamari_url")
    if given.ca_certificate:
        _check_certificate(given.ca_certificate)
    return found


def _check_content(kind: str, new: Settings, given: NotificationTargetUpdate) -> None:
    if given.skip_expected and not given.sends:
        new.public["sends"] = "problems"
    if new.public.get("sends") != "events":
        return
    if kind in (ALERTMANAGER, PAGERDUTY):
        raise Invalid(f"A target of kind {kind} gets problems, which have an end", field="sends")
    if given.skip_expected:
        raise Invalid("Only a target that gets problems can skip them", field="skip_expected")
    new.public["skip_expected"] = False


def _check_http(kind: str, new: Settings, known: Settings, given: NotificationTargetUpdate) -> None:
    url = new.secrets.get("webhook_url", "")
    new.public["address"] = f"{_origin(url, 'webhook_url')}/…"
    if kind == WEBHOOK and given.webhook_url and not given.format:
        new.public["format"] = format_of(url)
    if kind == PAGERDUTY and "routing_key" not in new.secrets:
        raise Invalid("Required for PagerDuty", field="routing_key")
    try:
        http.parse_headers(given.headers or "")
    except ValueError as error:
        raise Invalid(str(error), field="headers") from None
    parts = urlsplit(url)
    if new.public["username"] and parts.scheme != "https" and parts.hostname not in _LOOPBACK:
        raise Invalid("A password is not sent without encryption", field="webhook_url")
    if known.public and new.public["address"] != known.public["address"]:
        # Otherwise anyone who may edit a target could send its secrets to their own server
        for name in ("password", "headers", "routing_key"):
            if name in new.secrets and getattr(given, name) is UNSET:
                raise Invalid("Give this again when you change the server", field=name)


def _check_certificate(text: str) -> None:
    if "PRIVATE KEY" in text:
        raise Invalid("This has a private key. Give only the certificate", field="ca_certificate")
    try:
        tls(text)
    except (ssl.SSLError, ValueError, TypeError):
        raise Invalid("Must be certificates in PEM format", field="ca_certificate") from None


def _check_mail(new: Settings, known: Settings, given: NotificationTargetUpdate) -> None:
    public = new.public
    missing = [name for name in ("host", "sender", "recipients") if not public[name]]
    if missing:
        raise Invalid.fields({name: ["Required for email"] for name in missing})
    if public["port"] is None:
        public["port"] = PORTS[public["security"]]
    if public["username"] and public["security"] == "none":
        raise Invalid("A password is not sent without encryption", field="security")
    server_changed = known.public and any(
        public[name] != known.public[name] for name in ("host", "port", "security")
    )
    if server_changed and "password" in new.secrets and given.password is UNSET:
        # Otherwise anyone who may edit a target could send the password to their own server.
        raise Invalid("Give the password again when you change the server", field="password")


def _origin(url: str, field: str) -> str:
    """The origin, `https://chat.example.com`; path and query are secret. Raises Invalid."""
    if not url:
        raise Invalid("Required for this kind of target", field=field)
    try:
        parts = urlsplit(url)
        usable = parts.scheme in ("http", "https") and parts.hostname and parts.port != 0
    except ValueError:
        usable = False
    if (
        not usable
        or "@" in parts.netloc
        or not url.isascii()
        or not url.isprintable()
        or " " in url
    ):
        raise Invalid(
            "Must be a URL of HTTP or HTTPS without a user name, such as https://chat.example.com/hooks/1",
            field=field,
        )
    return f"{parts.scheme}://{parts.netloc}"
