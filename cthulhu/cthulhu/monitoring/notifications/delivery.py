"""Delivers a message to a target of any kind, with a timeout and a readable error."""

from __future__ import annotations

import smtplib
import ssl
import urllib.error
from collections.abc import Callable
from http.client import HTTPException
from typing import Any, Final

import gevent

from ...base.redaction import ENCRYPTED, OTHER_KEY
from ...errors import NotDelivered
from ...persistence.notifications import Target
from . import alertmanager, mail, pagerduty, through_apprise, webhook
from .message import Message

TIMEOUT: Final = 25.0
"""Seconds for a whole delivery, however slowly the other side answers."""

Send = Callable[[dict[str, Any], dict[str, str], Message], str]
_SEND: Final[dict[str, Send]] = {
    "email": mail.send,
    "webhook": webhook.send,
    "heartbeat": webhook.send_heartbeat,
    "alertmanager": alertmanager.send,
    "pagerduty": pagerduty.send,
    "apprise": through_apprise.send,
}


def deliver(target: Target, message: Message) -> str:
    """Returns the error for refused recipients, if any. Raises NotDelivered."""
    if ENCRYPTED in str(target.secrets):
        raise NotDelivered(OTHER_KEY)
    limit = gevent.Timeout(None if target.kind == "apprise" else TIMEOUT)  # it has its own
    try:
        with limit:
            return _SEND[target.kind](target.settings, target.secrets, message)
    except gevent.Timeout as error:
        if error is not limit:
            raise
        raise NotDelivered(f"Timed out after {TIMEOUT:g} s") from error
    except (OSError, smtplib.SMTPException, HTTPException, ValueError) as error:
        raise NotDelivered(_error_text(error)) from error


def _error_text(error: Exception) -> str:
    """Never includes a webhook's URL, which is a secret."""
    if isinstance(error, smtplib.SMTPException):
        return mail.error_text(error)
    if isinstance(error, urllib.error.URLError) and isinstance(error.reason, Exception):
        return _error_text(error.reason)
    if isinstance(error, ssl.SSLCertVerificationError):
        return f"The certificate is not trusted: {error.verify_message}"
    if isinstance(error, TimeoutError):
        return "Timed out"
    if isinstance(error, OSError):
        return f"Connection failed: {error.strerror or type(error).__name__}"
    return f"Protocol error ({type(error).__name__})"
