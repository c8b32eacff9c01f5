"""What the real Apprise sends to each service. One mock on loopback stands for all of them."""

from __future__ import annotations

import json
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qsl, urlsplit

import pytest
from msgspec.structs import replace

from calamari_api.resources.notification_target import (
    NotificationTargetCreate,
    NotificationTargetUpdate,
)
from calamari_api.validation import decoded
from cthulhu.errors import Invalid, NotDelivered
from cthulhu.events.event import Severity
from cthulhu.monitoring.notifications import message as messages
from cthulhu.monitoring.notifications import through_apprise
from cthulhu.monitoring.notifications.delivery import deliver
from cthulhu.monitoring.notifications.news import News
from cthulhu.monitoring.notifications.notifier import Notifier
from cthulhu.monitoring.notifications.problem import Problem
from cthulhu.persistence.notifications import Target
from tests.fixtures.receivers import listening

pytestmark = [pytest.mark.slow, pytest.mark.rotating]

ONLY_THE_MOCK = """
import sys
from requests.adapters import HTTPAdapter

def refuse_other_hosts(event, arguments):
    if event == "socket.getaddrinfo" and arguments[:2] != ("127.0.0.1", {port}):
        raise RuntimeError("This is not the mock")

def send_to_mock(adapter, request, send=HTTPAdapter.send, **options):
    request.url = "http://127.0.0.1:{port}" + request.path_url
    return send(adapter, request, **options | dict(proxies=dict()))

sys.addaudithook(refuse_other_hosts)
HTTPAdapter.send = send_to_mock
"""
"""The program's `sitecustomize`, because most services have a fixed address."""
UUID = "8b799edf-6f98-4d3a-9be7-2862fb4e5752"
PHONE = "15555550100"
LIMITS = {
    "apprise://mock.invalid/token": 32768,
    "bark://mock.invalid/device": 32768,
    "dingtalk://abcdefgh": 19985,
    f"discord://{'1' * 18}/{'t' * 64}": 2000,
    "feishu://abc123": 19985,
    "form://mock.invalid/": 32768,
    "gchat://workspace/key/token": 4000,
    "gotify://mock.invalid/token": 32768,
    "hassio://mock.invalid/long.lived.token": 32768,
    "json://mock.invalid/": 32768,
    f"lark://{UUID}": 19985,
    "line://token/user": 5000,
    "matrix://user:password@mock.invalid/!room:mock.invalid?discovery=no&e2ee=no": 65000,
    "mmost://mock.invalid/token": 4000,
    "ncloud://admin:password@mock.invalid/user": 4000,
    "nctalk://admin:password@mock.invalid/room": 32000,
    "ntfy://mock.invalid/topic?mode=private": 4095,
    f"pbul://{'a' * 32}": 32768,
    f"pover://{'u' * 30}@{'a' * 30}": 1024,
    f"prowl://{'a' * 40}": 10000,
    "pushy://key/@device": 4096,
    "rocket://web/token@mock.invalid": 1000,
    f"signal://mock.invalid/{PHONE}": 32768,
    "slack://T1JJ3T3L2/A1BRTD4JD/TIiajkdnlazkcOXrIdevi7FQ": 35000,
    "tgram://123456789:abcdefg_hijklmnop/100": 4096,
    "threema://*THEGWID@secret/ABCD1234": 3500,
    f"twilio://AC{'a' * 32}:{'b' * 32}@{PHONE}/{PHONE}": 160,
    f"vonage://{'a' * 8}:{'b' * 16}@{PHONE}/{PHONE}": 160,
    f"wecombot://{UUID}": 2048,
    f"whatsapp://{'e' * 32}@12345/{PHONE}": 1024,
    "workflow://mock.invalid/workflow/signature": 1000,
    f"wxteams://{'a' * 80}": 1000,
    f"zulip://bot@organization/{'a' * 32}": 10000,
}
"""A URL of each allowed service, and the characters that Apprise says it takes."""
OPSGENIE, JIRA = f"opsgenie://{UUID}", f"jira://{UUID}"
SPLUNK, VICTOROPS = "splunk://route@abc123", "victorops://route@abc123"
PAGERTREE, SIGNL4 = "pagertree://int_xxxxxxxxxxx", "signl4://secret"
FORMER_URLS = OPSGENIE, JIRA, SPLUNK, VICTOROPS, PAGERTREE, SIGNL4
ACCEPTED = {
    "ok": True,
    "success": True,
    "errcode": 0,
    "requestId": "1",
    "access_token": "token",
    "user_id": "@user:mock.invalid",
    "room_id": "!room:mock.invalid",
    "event_id": "1",
}


def problem(name: str, severity: Severity = Severity.WARNING, details: int = 0) -> Problem:
    return Problem(
        name=name,
        topic="outage",
        severity=severity,
        title=f"{name} is down",
        details=["A detail with <markup> & ümlauts, " * 3] * details,
        subjects=frozenset([name]),
    )


WARNING, OUTAGE = problem("node1"), problem("rack1", Severity.CRITICAL)


class _Request(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers["Content-Length"] or 0))
        self.server.bodies.append(body.decode() or urlsplit(self.path).query)
        is_moved = self.path == "/moved"
        self._answer(200 if is_moved else self.server.status)

    do_PUT = do_POST

    def do_GET(self) -> None:
        self._answer(200)

    def _answer(self, status: int) -> None:
        is_slack = self.path.startswith("/services/")
        reply = b"ok" if is_slack else json.dumps(ACCEPTED).encode()
        self.send_response(status)
        self.send_header("Location", "/moved")
        self.send_header("Content-Length", str(len(reply)))
        self.end_headers()
        self.wfile.write(reply)

    def log_message(self, *_) -> None:
        pass


class Service(ThreadingHTTPServer):
    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), _Request)
        self.bodies: list[str] = []
        self.status = 200

    def receive(self, url: str, news: News | None = None) -> list[str]:
        """Deliver the news, or else a test, to a stored target. Return the requests' bodies."""
        self.bodies = []
        target = Target(
            id=1,
            name="chat",
            kind="apprise",
            enabled=True,
            severity=3,
            lasting=0,
            clusters=[],
            settings={"calamari_url": "https://calamari.invalid"},
            secrets={"webhook_url": url},
            series="series",
            told_until=0,
        )
        message = messages.message_of_news(target, news) if news else messages.test_message(target)
        deliver(target, message)
        return self.bodies

    def receive_json(self, url: str, news: News | None = None) -> dict:
        (body,) = self.receive(url, news)
        return json.loads(body)


@pytest.fixture(autouse=True)
def service(tmp_path, monkeypatch):
    with listening(Service()) as server:
        program = ONLY_THE_MOCK.format(port=server.server_address[1])
        (tmp_path / "sitecustomize.py").write_text(program)
        monkeypatch.setenv("PYTHONPATH", str(tmp_path))
        yield server


def scheme_in(url: str) -> str:
    return url.partition("://")[0]


def texts_in(body: str) -> list[str]:
    """Return all strings of a body in JSON, all values of a form, or a plain text."""
    if "\n" in body:
        return [body]
    if not body.startswith("{"):
        return [value for _, value in parse_qsl(body)]
    texts = []

    def collect(fields: dict) -> dict:
        texts.extend(value for value in fields.values() if isinstance(value, str))
        return fields

    json.loads(body, object_hook=collect)
    return texts


def test_each_allowed_scheme_is_tried_here():
    tried = {scheme_in(url) for url in LIMITS}
    with_tls = {f"{scheme}s" for scheme in tried}
    assert through_apprise.SCHEMES - tried - with_tls == set()
    assert {scheme_in(url) for url in FORMER_URLS} == through_apprise.FORMER_SCHEMES


@pytest.mark.parametrize("url", LIMITS, ids=scheme_in)
def test_a_large_outage_fits_into_one_message_that_names_each_problem(service, url):
    problems = [problem(f"node{number}", details=40) for number in range(20)]
    (body,) = [body for body in service.receive(url, News(begun=problems)) if "node0" in body]
    text = max(texts_in(body), key=len)
    assert len(text) <= LIMITS[url]
    if LIMITS[url] >= 1000:
        assert "node19" in text
        assert "calamari.invalid" in text.replace("\\", "")
        assert text.count("```") in (0, 2)


@pytest.mark.parametrize("url", [*LIMITS, *FORMER_URLS], ids=scheme_in)
def test_a_resolution_that_the_service_refuses_is_not_delivered(service, url):
    service.status = 401
    with pytest.raises(NotDelivered):
        service.receive(url, News(ended=[WARNING]))
    assert service.bodies


@pytest.mark.parametrize("title", ["node1 is down", "ü" * 3000], ids=["details", "title"])
def test_one_long_problem_keeps_its_beginning_and_the_end_of_its_code_block(service, title):
    url = next(url for url in LIMITS if scheme_in(url) == "discord")
    long = replace(problem("node1", details=40), title=title)
    content = service.receive_json(url, News(begun=[long]))["content"]
    assert 800 < len(content) <= 2000
    assert content.endswith("…\n\nhttps://calamari.invalid/\n\n```")


def test_a_url_can_ask_for_several_messages_instead(service):
    url = "mmost://mock.invalid/token?overflow=split"
    bodies = service.receive(url, News(begun=[problem("node1", details=50)]))
    assert len(bodies) == 2
    assert "".join(bodies).count("markup") == 150


def test_the_failure_of_an_optional_service_is_a_failure(service):
    service.status = 500
    with pytest.raises(NotDelivered, match="500"):
        service.receive("json://mock.invalid/?optional=yes")


def test_a_redirect_counts_only_if_it_keeps_the_message(service):
    service.status = 308
    assert len(service.receive("json://mock.invalid/")) == 2
    service.status = 302
    with pytest.raises(NotDelivered, match="redirects with 302"):
        service.receive("json://mock.invalid/")


def test_a_success_without_any_request_is_a_failure(service, tmp_path):
    with (tmp_path / "sitecustomize.py").open("a") as program:
        program.write("from apprise.plugins.custom_json import NotifyJSON\n")
        program.write("NotifyJSON.send = lambda *_, **__: True\n")
    with pytest.raises(NotDelivered, match="sent nothing"):
        service.receive("json://mock.invalid/")


@pytest.mark.parametrize("url", [OPSGENIE, JIRA], ids=scheme_in)
def test_opsgenie_and_jira_get_each_message_with_its_priority(service, url):
    sequence = None, News(begun=[WARNING]), News(begun=[OUTAGE]), News(ended=[WARNING])
    priorities = [service.receive_json(url, news)["priority"] for news in sequence]
    assert priorities == ["P5", "P3", "P1", "P5"]


@pytest.mark.parametrize(
    ("url", "id_field", "action_field", "action"),
    [
        (SPLUNK, "entity_id", "message_type", "INFO"),
        (f"{VICTOROPS}?action=critical", "entity_id", "message_type", "INFO"),
        (f"{OPSGENIE}?alias=ceph&action=close", "alias", "priority", "P5"),
        (f"{PAGERTREE}?action=map&tid=ceph", "id", "event_type", "create"),
        (f"{SIGNL4}?action=map&external_id=ceph", "X-S4-ExternalID", "X-S4-Status", None),
        ("hassio://mock.invalid/long.lived.token?nid=ceph", "notification_id", "", None),
        ("bark://mock.invalid/device?id=ceph", "id", "", None),
    ],
    ids=["splunk", "victorops", "opsgenie", "pagertree", "signl4", "hassio", "bark"],
)
def test_a_resolution_does_not_end_another_problem(service, url, id_field, action_field, action):
    outage = service.receive_json(url, News(begun=[OUTAGE]))
    resolution = service.receive_json(url, News(ended=[WARNING]))
    assert resolution[id_field] != outage[id_field]
    assert resolution.get(action_field) == action


@pytest.mark.parametrize("url", FORMER_URLS, ids=scheme_in)
def test_a_new_target_cannot_use_a_service_that_resolves_no_single_problem(store, url):
    given = {"name": "pager", "kind": "apprise", "enabled": False, "webhook_url": url}
    with pytest.raises(Invalid, match="cannot resolve a single problem") as raised:
        Notifier(store).create(decoded(NotificationTargetCreate, given))
    assert raised.value.field == "webhook_url"


def test_a_stored_target_with_such_a_service_can_be_changed(store, monkeypatch):
    notifier = Notifier(store)
    given = {"name": "pager", "kind": "apprise", "enabled": False, "webhook_url": OPSGENIE}
    with monkeypatch.context() as former_release:
        former_release.setattr(through_apprise, "SCHEMES", through_apprise.FORMER_SCHEMES)
        former_release.setattr(through_apprise, "FORMER_SCHEMES", frozenset())
        identifier = str(notifier.create(decoded(NotificationTargetCreate, given)).id)

    def change(**fields):
        return notifier.update(identifier, decoded(NotificationTargetUpdate, fields, "PATCH"))

    assert change(name="night").name == "night"
    assert change(webhook_url="opsgenie://new-key").secrets == {"webhook_url": "opsgenie://new-key"}
    with pytest.raises(Invalid, match="cannot resolve"):
        change(webhook_url=SPLUNK)
