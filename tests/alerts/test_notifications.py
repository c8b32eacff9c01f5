"""An OSD of a real cluster goes down, and people are told: by mail, and by a webhook."""

from __future__ import annotations

import json
from collections.abc import Iterator
from typing import Any

import pytest

from tests.fixtures.changes import wait_until_it_knows_enough
from tests.fixtures.receivers import MailServer, WebServer, listening
from tests.fixtures.stack import Calamari

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]

HOOK = "/hooks/Tq81zz"


@pytest.fixture
def mail() -> Iterator[MailServer]:
    with listening(MailServer()) as server:
        yield server


@pytest.fixture
def web() -> Iterator[WebServer]:
    with listening(WebServer()) as server:
        yield server


@pytest.fixture
def target(calamari: Calamari) -> Iterator[Any]:
    made: list[int] = []

    def create(**attributes: Any) -> dict[str, Any]:
        reply = calamari.admin.post("notification_target", attributes)
        assert reply.status_code == 201, reply.text
        row: dict[str, Any] = reply.json()
        made.append(row["id"])
        return row

    yield create
    for identifier in made:
        calamari.admin.delete(f"notification_target/{identifier}")


@pytest.mark.smoke
def test_an_osd_that_goes_down_is_told_once_to_each_also_when_cthulhu_is_killed(
    calamari: Calamari, target: Any, mail: MailServer, web: WebServer
) -> None:
    wait_until_it_knows_enough(calamari)
    calamari.cluster.wait_for_health()
    by_mail = target(
        name="mail",
        kind="email",
        host="127.0.0.1",
        port=mail.port,
        security="none",
        sender="calamari@example.com",
        recipients=["ops@example.com"],
    )
    by_web = target(name="web", kind="webhook", webhook_url=web.url + HOOK, webhook_secret="s3cr3t")
    web.status = 503
    told = "OSD ceph.1 went down"

    calamari.ceph("osd", "down", "1")
    calamari.wait_for(lambda: told in "".join(m.get_content() for m in mail.mails), 40)
    failing = calamari.wait_for(
        lambda: row_of(calamari, by_web)["failing_since"] and row_of(calamari, by_web)
    )
    assert failing["error"] == "The webhook returned 503 Service Unavailable"
    calamari.kill("cthulhu")
    web.status = 200
    calamari.start("cthulhu")
    # Once a test has arrived, what waits is not kept until the next attempt is due.
    assert calamari.admin.post(f"notification_target/{by_web['id']}/test").status_code == 200
    calamari.wait_for(lambda: row_of(calamari, by_web)["last_sent"])

    # What comes after it has all been told before.
    calamari.admin.post(f"notification_target/{by_mail['id']}/test")
    assert "".join(m.get_content() for m in mail.mails).count(told) == 1
    events = {body["id"]: body["events"] for body in (json.loads(post[2]) for post in web.posts)}
    messages = [event["message"] for each in events.values() for event in each]
    assert sum(message.startswith(told) for message in messages) == 1
    assert {path for path, _, _ in web.posts} == {HOOK}


def row_of(calamari: Calamari, target: dict[str, Any]) -> dict[str, Any]:
    row: dict[str, Any] = calamari.admin.get(f"notification_target/{target['id']}").json()
    return row


def test_what_is_secret_of_a_target_is_in_no_reply_log_or_audit_trail(
    calamari: Calamari, target: Any, web: WebServer
) -> None:
    row = target(name="web", kind="webhook", webhook_url=web.url + HOOK, webhook_secret="s3cr3t")
    web.status = 404
    refused = calamari.admin.post(f"notification_target/{row['id']}/test")
    assert refused.status_code == 502
    assert refused.json()["detail"] == "The webhook returned 404 Not Found"
    shown = [refused.text, calamari.admin.get("notification_target").text]
    shown.append(calamari.admin.get("audit?limit=50").text)
    assert "notification_target" in shown[-1]
    shown += [path.read_text(errors="replace") for path in calamari.server.directory.rglob("*.log")]
    assert len(shown) > 4
    for text in shown:
        assert "Tq81zz" not in text
        assert "s3cr3t" not in text
