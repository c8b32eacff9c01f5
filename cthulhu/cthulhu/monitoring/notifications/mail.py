"""Targets of kind `email`: an SMTP server and recipients."""

from __future__ import annotations

import base64
import smtplib
from contextlib import suppress
from email.message import EmailMessage
from email.utils import formatdate
from typing import Any

from ...errors import NotDelivered
from .message import Message
from .tls import tls

TIMEOUT = 10.0
"""Seconds per SMTP reply."""
AUTHENTICATED, CONTINUE = 235, 334


def send(settings: dict[str, Any], secrets: dict[str, str], message: Message) -> str:
    """Returns the error for refused recipients, if any. Raises NotDelivered, OSError,
    SMTPException."""
    host, port = settings["host"], settings["port"]
    context = tls(settings.get("ca_certificate", ""))
    if settings["security"] == "tls":
        server: smtplib.SMTP = smtplib.SMTP_SSL(host, port, timeout=TIMEOUT, context=context)
    else:
        server = smtplib.SMTP(host, port, timeout=TIMEOUT)
    try:
        if settings["security"] == "starttls":
            server.starttls(context=context)
        if settings["username"]:
            _log_in(server, settings["username"], secrets.get("password", ""))
        refused = server.send_message(_mail(settings, message))
        with suppress(OSError, smtplib.SMTPException):
            server.quit()  # the mail is accepted, whatever QUIT returns
    except smtplib.SMTPRecipientsRefused as error:
        raise NotDelivered(f"The server refused mail for {_refused(error.recipients)}") from error
    finally:
        server.close()
    return f"The server refused mail for {_refused(refused)}" if refused else ""


def _log_in(server: smtplib.SMTP, user: str, password: str) -> None:
    """smtplib encodes only ASCII, whereas the mechanisms PLAIN and LOGIN carry UTF-8."""
    if (user + password).isascii():
        server.login(user, password)
        return
    server.ehlo_or_helo_if_needed()
    if "PLAIN" in server.esmtp_features.get("auth", "").upper().split():
        lines = [f"AUTH PLAIN {_base64(chr(0).join(['', user, password]))}"]
    else:
        lines = ["AUTH LOGIN", _base64(user), _base64(password)]
    for line in lines:
        code, reply = server.docmd(line)
        if code not in (AUTHENTICATED, CONTINUE):
            raise smtplib.SMTPAuthenticationError(code, reply)


def _base64(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


def _mail(settings: dict[str, Any], message: Message) -> EmailMessage:
    mail = EmailMessage()
    mail["Subject"] = f"[Calamari] {message.subject}"
    mail["From"] = settings["sender"]
    mail["To"] = ", ".join(settings["recipients"])
    mail["Date"] = formatdate()
    domain = settings["sender"].rpartition("@")[2]
    mail["Message-ID"] = f"<{message.id.replace(':', '')}@{domain}>"
    mail["Auto-Submitted"] = "auto-generated"
    # Names may be non-ASCII, which not every server accepts.
    mail.set_content(message.text_with_link, cte="quoted-printable")
    return mail


def _refused(recipients: dict[str, tuple[int, bytes]]) -> str:
    return ", ".join(
        f"{address} ({code} {_text(reply)})" for address, (code, reply) in recipients.items()
    )


def _text(reply: bytes | str) -> str:
    return reply.decode(errors="replace") if isinstance(reply, bytes) else reply


def error_text(error: smtplib.SMTPException) -> str:
    if isinstance(error, smtplib.SMTPResponseException):
        response = f"{error.smtp_code} {_text(error.smtp_error)}"
        if isinstance(error, smtplib.SMTPAuthenticationError):
            return f"The server refuses the user or the password: {response}"
        return f"The server answers {response}"
    return str(error) or type(error).__name__
