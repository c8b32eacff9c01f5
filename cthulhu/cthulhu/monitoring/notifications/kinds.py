"""The settings of each kind of target, and their validation."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any, Final
from urllib.parse import urlsplit

from calamari_api.inputs import UNSET
from calamari_api.resources.notification_target import NotificationTargetUpdate

from ...errors import Invalid
from .chat import format_of

PORTS: Final = {"starttls": 587, "tls": 465, "none": 25}
SETTINGS: Final[dict[str, dict[str, Any]]] = {
    "email": {
        "host": "",
        "port": None,
        "security": "starttls",
        "username": "",
        "sender": "",
        "recipients": [],
        "calamari_url": "",
    },
    "webhook": {"address": "", "format": "json", "calamari_url": ""},
}
"""By kind: its settings and their defaults."""
SECRETS: Final = {"email": ("password",), "webhook": ("webhook_url", "webhook_secret")}
SECRET_CHANGES: Final = "secret_changes"
"""A counter among the settings for the ETag, because a password's digest could be guessed."""


@dataclass(frozen=True)
class Settings:
    """`secrets` has no empty ones."""

    public: dict[str, Any]
    secrets: dict[str, str]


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
    found = Settings(public, {name: value for name, value in secrets.items() if value})
    if known.public and found.secrets != known.secrets:
        found.public[SECRET_CHANGES] = known.public.get(SECRET_CHANGES, 0) + 1
    if kind == "email":
        _check_mail(found, known, given)
    else:
        url = found.secrets.get("webhook_url", "")
        found.public["address"] = f"{_origin(url, 'webhook_url')}/…"
        if given.webhook_url and not given.format:
            found.public["format"] = format_of(url)
    if given.calamari_url:
        _origin(given.calamari_url, "calamari_url")
    return found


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
        raise Invalid("Required for a webhook", field=field)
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
            "Must be a URL without a user name, such as https://chat.example.com/hooks/1",
            field=field,
        )
    return f"{parts.scheme}://{parts.netloc}"
