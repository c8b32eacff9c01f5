"""Notification targets: what they are told with, what is kept secret, and errors in words."""

from __future__ import annotations

import hashlib
import hmac
import socket
from collections.abc import Iterator
from typing import Any

import msgspec
import pytest

from cthulhu.base.redaction import redacted
from cthulhu.errors import Conflict, Invalid, NotDelivered, NotFound
from tests.fixtures.receivers import MailServer, WebServer, listening
from tests.fixtures.service.rpc_calls import Service

pytestmark = pytest.mark.thorough


@pytest.fixture
def mail() -> Iterator[MailServer]:
    with listening(MailServer()) as server:
        yield server


@pytest.fixture
def web() -> Iterator[WebServer]:
    with listening(WebServer()) as server:
        yield server


def created(calls: Service, **attributes: Any) -> dict[str, Any]:
    reply = calls.write("POST", "notification_target", **attributes)
    assert reply.status == 201
    row: dict[str, Any] = msgspec.json.decode(reply.body)  # type: ignore[arg-type]
    return row


def by_mail(port: int, **others: Any) -> dict[str, Any]:
    return {
        "name": "ops",
        "kind": "email",
        "host": "127.0.0.1",
        "port": port,
        "security": "none",
        "sender": "calamari@example.com",
        "recipients": ["ops@example.com", "night@example.com"],
        **others,
    }


def test_a_test_mail_arrives(calls: Service, mail: MailServer) -> None:
    row = created(calls, **by_mail(mail.port))
    assert calls.write("POST", f"notification_target/{row['id']}/command/test").status == 200
    (taken,) = mail.mails
    assert taken["Subject"] == "[Calamari] Test"
    assert taken["To"] == "ops@example.com, night@example.com"
    assert "This is a test from Calamari" in taken.get_content()


def test_a_recipient_that_the_server_refuses_is_named(calls: Service, mail: MailServer) -> None:
    row = created(calls, **by_mail(mail.port))
    mail.refused = {"night@example.com"}
    with pytest.raises(NotDelivered, match=r"night@example.com \(550 no such mailbox\)"):
        calls.write("POST", f"notification_target/{row['id']}/command/test")


def test_an_unreachable_server_gives_a_readable_error(calls: Service) -> None:
    with socket.socket() as taken:
        taken.bind(("127.0.0.1", 0))  # bound, and nobody listens
        row = created(calls, **by_mail(taken.getsockname()[1]))
        with pytest.raises(NotDelivered, match="Connection failed: Connection refused"):
            calls.write("POST", f"notification_target/{row['id']}/command/test")


def test_a_server_without_encryption_is_not_used_when_it_was_asked_for(
    calls: Service, mail: MailServer
) -> None:
    row = created(calls, **by_mail(mail.port, security="starttls", username="me", password="pw"))
    with pytest.raises(NotDelivered, match="STARTTLS"):
        calls.write("POST", f"notification_target/{row['id']}/command/test")
    assert mail.mails == []


def test_a_webhook_is_signed_and_its_address_and_secret_are_never_shown(
    calls: Service, web: WebServer
) -> None:
    url = f"{web.url}/hooks/Tq81?key=abc"
    row = created(calls, name="chat", kind="webhook", webhook_url=url, webhook_secret="s3cret")
    assert row["address"] == f"{web.url}/…"
    assert row["has_secret"] is True
    calls.write("POST", f"notification_target/{row['id']}/command/test")
    ((path, headers, body),) = web.posts
    assert path == "/hooks/Tq81?key=abc"
    digest = hmac.new(b"s3cret", body, hashlib.sha256).hexdigest()
    assert headers["X-Calamari-Signature"] == f"sha256={digest}"
    assert msgspec.json.decode(body)["test"] is True
    shown = str(calls.get("notification_target")) + repr(calls.manager.notifier.targets())
    assert "Tq81" not in shown
    assert "s3cret" not in shown


def test_a_redirect_is_an_error_because_the_message_would_get_lost(
    calls: Service, web: WebServer
) -> None:
    web.status = 302
    row = created(calls, name="chat", kind="webhook", webhook_url=f"{web.url}/hook")
    with pytest.raises(NotDelivered, match="The webhook returned 302"):
        calls.write("POST", f"notification_target/{row['id']}/command/test")
    assert len(web.posts) == 1


def test_a_password_is_not_sent_to_another_server_than_it_was_given_for(calls: Service) -> None:
    row = created(calls, **by_mail(587, security="starttls", username="me", password="pw"))
    path = f"notification_target/{row['id']}"
    with pytest.raises(Invalid, match="again") as refused:
        calls.write("PATCH", path, host="evil.example.com")
    assert refused.value.field == "password"
    changed = calls.write("PATCH", path, host="mail.example.com", password="pw", enabled=False)
    assert changed.status == 200
    assert calls.get(path)["host"] == "mail.example.com"
    calls.write("PATCH", path, name="others")  # what is not given stays
    assert calls.manager.notifier.get(str(row["id"])).secrets == {"password": "pw"}


@pytest.mark.parametrize(
    ("changes", "field"),
    [
        ({"recipients": []}, "recipients"),
        ({"username": "me"}, "security"),
        ({"webhook_url": "https://example.com/"}, "webhook_url"),
    ],
)
def test_a_mail_target_that_cannot_work_is_refused(
    calls: Service, changes: dict[str, Any], field: str
) -> None:
    with pytest.raises(Invalid) as refused:
        created(calls, **by_mail(25, **changes))
    assert refused.value.field == field


@pytest.mark.parametrize(
    "url", ["", "ftp://example.com/", "https://", "https://me:pw@example.com/", "http://a:b/", "x"]
)
def test_an_address_that_is_none_is_refused(calls: Service, url: str) -> None:
    with pytest.raises(Invalid) as refused:
        created(calls, name="chat", kind="webhook", webhook_url=url)
    assert refused.value.field == "webhook_url"


def test_names_are_taken_once_and_what_was_deleted_is_gone(calls: Service) -> None:
    row = created(calls, **by_mail(25))
    with pytest.raises(Conflict):
        created(calls, **by_mail(25))
    assert calls.write("DELETE", f"notification_target/{row['id']}").status == 204
    with pytest.raises(NotFound):
        calls.get(f"notification_target/{row['id']}")
    created(calls, **by_mail(25))


def test_the_audit_trail_hides_what_is_secret_of_a_target() -> None:
    body = {"webhook_url": "https://x/T1", "webhook_secret": "a", "password": "b", "name": "chat"}
    assert redacted(body) == {
        "webhook_url": "(hidden)",
        "webhook_secret": "(hidden)",
        "password": "(hidden)",
        "name": "chat",
    }
