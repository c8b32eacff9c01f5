"""What each kind of target posts. PagerDuty is a mock that follows the published Events API v2."""

from __future__ import annotations

import base64
import json
import smtplib
import ssl
import subprocess
from dataclasses import replace

import pytest

from calamari_api.resources.notification_target import (
    NotificationTargetCreate,
    NotificationTargetUpdate,
)
from calamari_api.validation import decoded
from cthulhu.errors import Invalid, NotDelivered
from cthulhu.monitoring.notifications import mail
from cthulhu.monitoring.notifications.delivery import deliver
from cthulhu.monitoring.notifications.message import message_of_news
from cthulhu.monitoring.notifications.news import News, Told
from cthulhu.monitoring.notifications.notifier import Notifier
from cthulhu.monitoring.notifications.problem import Problem
from tests.fixtures.optional import needs_programs
from tests.fixtures.receivers import WebServer, listening

MARKUP = "<!channel> @everyone <users/all> ```*x* <b>& {{ .Labels }}"
PROBLEM = Problem(
    name="host/a", fsid="f", cluster=MARKUP, topic="outage", title="down", subjects=frozenset("a")
)
BEGUN = News(begun=[PROBLEM], told=[Told(PROBLEM, 0, PROBLEM.subjects)])


@pytest.fixture
def web():
    with listening(WebServer()) as server:
        yield server


@pytest.fixture
def create(store):
    def made(kind, url, **more):
        given = {"name": f"{kind} {more}"[:100], "kind": kind, "enabled": False, "webhook_url": url}
        return made.notifier.create(decoded(NotificationTargetCreate, given | more))

    made.notifier = Notifier(store)
    return made


def posted(web, target, news=BEGUN):
    deliver(target, message_of_news(target, news))
    return json.loads(web.posts[-1][2])


def test_pagerduty_gets_a_trigger_and_its_resolution_under_one_key(create, web):
    target = create("pagerduty", web.url, routing_key="R" * 32)
    trigger, resolve = posted(web, target), posted(web, target, News(ended=[PROBLEM]))
    assert resolve == {"routing_key": "R" * 32, "event_action": "resolve", "dedup_key": "f/host/a"}
    assert trigger.items() >= (resolve | {"event_action": "trigger"}).items()
    assert (
        trigger["payload"].items() >= {"summary": f"{MARKUP}: down", "severity": "warning"}.items()
    )
    assert trigger["payload"]["source"]


def test_alertmanager_gets_a_name_only_as_an_annotation(create, web):
    (alert,) = posted(web, create("alertmanager", web.url))
    assert web.posts[0][0] == "/api/v2/alerts"
    assert (alert["annotations"]["cluster"], MARKUP in str(alert["labels"])) == (MARKUP, False)


def test_markup_and_mentions_stay_text_in_each_chat(create, web):
    def body(form):
        return posted(web, create("webhook", web.url, format=form, sends="problems"))

    slack = body("slack")["text"]
    assert (slack.count("```"), "<" in slack, "@everyone" in slack) == (2, False, False)
    discord = body("discord")
    assert (discord["content"].count("```"), discord["allowed_mentions"]) == (2, {"parse": []})
    assert "<users/" not in body("google_chat")["text"]
    blocks = body("teams")["attachments"][0]["content"]["body"]
    assert {block["type"] for block in blocks} == {"RichTextBlock"}
    assert body("json")["problems"][0]["cluster"] == MARKUP


@pytest.mark.thorough
def test_apprise_reaches_a_chat_and_says_why_it_cannot(create, web):
    target = create("apprise", web.url.replace("http", "mmost") + "/s3cr3t-token")
    assert target.settings["address"] == "mmost://…"
    text = posted(web, target)["text"]
    assert (text.count("```"), "@everyone" in text, "<!channel" in text) == (2, False, False)
    web.status = 401
    with pytest.raises(NotDelivered, match="401") as raised:
        posted(web, target)
    assert "s3cr3t" not in raised.value.detail


@pytest.mark.parametrize(
    "url", ["dbus://", "syslog://", "slack://a/b/c?template=/etc/x", "ntfy://a dbus://", "nothing"]
)
def test_apprise_gets_no_url_that_reaches_this_machine(create, url):
    with pytest.raises(Invalid) as raised:
        create("apprise", url)
    assert raised.value.field == "webhook_url"


@needs_programs("openssl")
def test_a_private_ca_a_password_and_headers_are_used(create, tmp_path):
    key, certificate = tmp_path / "key", tmp_path / "certificate"
    words = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=ca -addext"
    files = "subjectAltName=IP:127.0.0.1", "-keyout", key, "-out", certificate
    subprocess.run(["openssl", *words.split(), *files], check=True, capture_output=True)
    context, server = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER), WebServer()
    context.load_cert_chain(certificate, key)
    server.socket = context.wrap_socket(server.socket, server_side=True)
    with listening(server):
        url = server.url.replace("http", "https")
        target = create("alertmanager", url, username="u", password="pä", headers="X-Org: ops\n")
        with pytest.raises(NotDelivered, match="not trusted"):
            posted(server, target)
        trusted = {"ca_certificate": certificate.read_text()}
        posted(server, replace(target, settings=target.settings | trusted))
    headers = server.posts[0][1]
    assert base64.b64decode(headers["Authorization"][6:]).decode() == "u:pä"
    assert headers["X-Org"] == "ops"
    moved = decoded(NotificationTargetUpdate, {"webhook_url": "https://other.example"}, "PATCH")
    with pytest.raises(Invalid, match="again"):
        create.notifier.update(str(target.id), moved)


def test_a_mail_password_outside_ascii_is_sent_as_utf_8():
    class Server(smtplib.SMTP):
        def ehlo_or_helo_if_needed(self):
            self.esmtp_features = {"auth": " LOGIN PLAIN"}

        def docmd(self, line, arguments=""):
            self.line = line
            return 235, b""

    server = Server()
    mail._log_in(server, "u", "pä")
    assert base64.b64decode(server.line.removeprefix("AUTH PLAIN ")).decode() == "\0u\0pä"
