from __future__ import annotations

import json
import uuid
from datetime import timedelta
from typing import Any

import pytest
from django.db import OperationalError
from django.test import Client
from django.utils import timezone

from calamari_rest import audit
from calamari_rest.models import AuditRecord
from calamari_rest.roles import Role
from cthulhu.persistence.models import UserRequestRecord
from tests.fixtures.web.fake_cthulhu import FSID, REQUEST_ID, FakeCthulhu
from tests.fixtures.web.in_process import CLUSTER, PASSWORD, client_of, make_user

pytestmark = [pytest.mark.thorough, pytest.mark.usefixtures("web_in_process")]

URL = "/api/v2/audit"
LOGIN = "/api/v2/auth/login"


def send(client: Client, method: str, url: str, body: Any = None, **headers: str) -> Any:
    data = b"" if body is None else json.dumps(body).encode()
    return client.generic(method, url, data, content_type="application/json", headers=headers)


def last() -> AuditRecord:
    found = AuditRecord.objects.order_by("-id").first()
    assert found is not None
    return found


def test_a_change_is_written_down_with_who_when_where_what_and_its_request(
    admin: Client, operator: Client
) -> None:
    before = timezone.now()
    assert send(operator, "PATCH", f"{CLUSTER}/osd/1", {"in": False}).status_code == 202
    UserRequestRecord.objects.create(
        id=REQUEST_ID,
        kind="osd_map",
        headline="h",
        state="failed",
        status="Failed (no)",
        error_message="no",
        params={},
        requested_at=before,
    )
    row = admin.get(URL).json()["results"][0]
    assert before.timestamp() <= timezone.datetime.fromisoformat(row["when"]).timestamp()
    assert row["user"] == "user-read-write"
    assert row["remote_address"] == "127.0.0.1"
    assert (row["method"], row["path"]) == ("PATCH", f"{CLUSTER}/osd/1")
    assert row["body"] == '{"in":false}'
    assert (row["status"], row["request_id"]) == (202, REQUEST_ID)
    assert row["outcome"]["phase"] == "failed"
    assert row["outcome"]["error_message"] == "no"


def test_reading_writes_nothing(admin: Client) -> None:
    for url in (f"{CLUSTER}/osd", "/api/v2/event", URL, "/api/v2/info", "/"):
        admin.get(url)
    admin.options(f"{CLUSTER}/osd")
    assert not AuditRecord.objects.exists()


@pytest.mark.parametrize(
    ("method", "url", "body", "status", "code"),
    [
        ("DELETE", f"{CLUSTER}/pool/1", None, 403, "permission_denied"),
        ("POST", f"{CLUSTER}/osd", {}, 403, "permission_denied"),
        ("POST", "/api/v2/nosuch", {}, 404, "not_found"),
        ("POST", "/api/v1/nosuch", {}, 404, "not_found"),
    ],
)
def test_what_is_refused_is_written_down_too(
    reader: Client, method: str, url: str, body: Any, status: int, code: str
) -> None:
    assert send(reader, method, url, body).status_code == status
    record = last()
    assert (record.user, record.status, record.code) == ("user-readonly", status, code)
    assert record.summary


def test_a_stranger_is_written_down_by_the_address(anonymous: Client) -> None:
    reply = send(anonymous, "DELETE", f"{CLUSTER}/pool/1", **{"X-Forwarded-For": "192.0.2.7"})
    assert reply.status_code == 403
    record = last()
    assert (record.user, record.remote_address) == ("", "192.0.2.7")


def test_bad_input_is_written_down_as_it_was(operator: Client) -> None:
    assert send(operator, "POST", f"{CLUSTER}/pool", {"name": "x"}).status_code == 400
    assert (last().code, last().body) == ("invalid", '{"name":"x"}')


def test_a_body_that_is_too_large_is_refused_and_not_kept(operator: Client) -> None:
    huge = b'"' + b"x" * 2_000_000 + b'"'
    reply = operator.generic("POST", f"{CLUSTER}/pool", huge, content_type="application/json")
    assert reply.status_code == 413
    assert (last().status, last().body) == (413, "(not read)")


def test_logins_failed_logins_and_logouts_are_written_down_without_the_password(
    anonymous: Client,
) -> None:
    make_user("ada", Role.READ_WRITE)
    for password, status in (("hunter-2-wrong", 401), (PASSWORD, 200)):
        reply = send(anonymous, "POST", LOGIN, {"username": "ada", "password": password})
        assert reply.status_code == status
        assert (last().user, last().status) == ("ada", status)
    anonymous.get("/api/v2/auth/logout")
    assert (last().user, last().method, last().status) == ("ada", "GET", 200)
    everything = str(list(AuditRecord.objects.values()))
    assert "hunter-2-wrong" not in everything
    assert PASSWORD not in everything


def test_a_lockout_is_written_down(anonymous: Client) -> None:
    for _ in range(11):
        send(anonymous, "POST", LOGIN, {"username": "ada", "password": "x"})
    assert (last().status, last().code, last().user) == (429, "locked_out", "ada")


def test_a_token_is_named_by_its_id(admin: Client) -> None:
    make_user("ada", Role.READ_WRITE)
    asked = {"username": "ada", "password": PASSWORD}
    made = send(Client(), "POST", "/api/v2/auth/token", asked).json()
    assert made["token"] not in str(list(AuditRecord.objects.values()))
    send(Client(), "DELETE", f"{CLUSTER}/pool/1", Authorization=f"Token {made['token']}")
    assert (last().user, last().token, last().status) == ("ada", made["id"], 202)


@pytest.mark.parametrize(
    ("url", "body", "secret"),
    [
        ("/api/v2/user", {"username": "x", "password": "s3cr3t"}, "s3cr3t"),
        ("/api/v2/user/me", {"current_password": "s3cr3t"}, "s3cr3t"),
        ("/api/v2/nosuch?token=s3cr3t", {}, "s3cr3t"),
        (f"{CLUSTER}/cli", {"command": ["config-key", "set", "a/b", "s3cr3t"]}, "s3cr3t"),
        (f"{CLUSTER}/cli", {"command": "ceph config-key put a/b s3cr3t"}, "s3cr3t"),
        (f"{CLUSTER}/cli", {"command": ["user", "create", "--secret-key", "s3cr3t"]}, "s3cr3t"),
        (f"{CLUSTER}/cli", {"command": ["user", "create", "--secret-key=s3cr3t"]}, "s3cr3t"),
        (f"{CLUSTER}/x", {"name": "rgw_keystone_admin_password", "value": "s3cr3t"}, "s3cr3t"),
        (f"{CLUSTER}/x/rgw_admin_password", {"value": "s3cr3t"}, "s3cr3t"),
        (f"{CLUSTER}/x", [{"deep": {"secret": ["s3cr3t"]}}], "s3cr3t"),
    ],
)
def test_secrets_are_hidden_and_the_rest_is_not(
    operator: Client, url: str, body: Any, secret: str
) -> None:
    send(operator, "PATCH", url, body)
    record = last()
    assert secret not in record.body + record.path
    assert "hidden" in record.body + record.path


def test_what_cannot_be_understood_is_not_kept(operator: Client) -> None:
    operator.generic(
        "POST", f"{CLUSTER}/pool", b'{"password": "s3cr3t', content_type="application/json"
    )
    assert last().body == "(20 bytes that are not JSON)"


def test_a_long_body_is_cut(operator: Client) -> None:
    send(operator, "POST", f"{CLUSTER}/pool", {"name": "x" * 100_000})
    assert len(last().body) == audit.MAX_BODY


def test_a_call_that_never_ended_says_that_its_outcome_is_unknown(
    admin: Client, operator: Client, monkeypatch: pytest.MonkeyPatch
) -> None:
    def killed(*_: Any, **__: Any) -> None:
        raise SystemExit(1)

    monkeypatch.setattr("calamari_rest.viewsets.ResourceViewSet.destroy", killed)
    with pytest.raises(SystemExit):
        send(operator, "DELETE", f"{CLUSTER}/pool/1")
    row = admin.get(URL, {"status": "unknown"}).json()["results"][0]
    assert (row["method"], row["status"], row["outcome"]) == ("DELETE", None, None)


def test_what_cannot_be_written_down_is_not_done(
    operator: Client, cthulhu: FakeCthulhu, monkeypatch: pytest.MonkeyPatch
) -> None:
    def locked(*_: Any, **__: Any) -> None:
        raise OperationalError("database is locked")

    monkeypatch.setattr(AuditRecord, "save", locked)
    reply = send(operator, "DELETE", f"{CLUSTER}/pool/1")
    assert reply.status_code == 503
    assert reply.json()["code"] == "audit_unavailable"
    assert reply["Retry-After"]
    assert not cthulhu.calls


def test_an_outcome_that_cannot_be_written_down_does_not_spoil_the_answer(
    operator: Client, monkeypatch: pytest.MonkeyPatch
) -> None:
    save = AuditRecord.save

    def only_insert(self: AuditRecord, *args: Any, **kwargs: Any) -> None:
        if not kwargs.get("force_insert"):
            raise OperationalError("database is locked")
        save(self, *args, **kwargs)

    monkeypatch.setattr(AuditRecord, "save", only_insert)
    assert send(operator, "DELETE", f"{CLUSTER}/pool/1").status_code == 202
    assert last().status is None


def test_only_a_superuser_reads_the_trail(
    admin: Client, operator: Client, reader: Client, anonymous: Client
) -> None:
    assert admin.get(URL).status_code == 200
    for client in (operator, reader, anonymous):
        assert client.get(URL).status_code == 403


def test_the_trail_is_filtered_and_paged(admin: Client) -> None:
    start = timezone.now()
    for number in range(25):
        AuditRecord.objects.create(
            when=start - timedelta(hours=number),
            user=f"u{number % 2}" if number % 5 else "",
            method="POST" if number % 3 else "DELETE",
            path=f"/api/v2/pool/{number}",
            status=202 if number % 4 else 403,
            request_id=str(uuid.uuid4()),
        )

    def count(**query: Any) -> int:
        reply = admin.get(URL, query)
        assert reply.status_code == 200, reply.content
        return int(reply.json()["count"])

    assert count() == 25
    assert count(user="u1") == 10
    assert count(user="-") == 5
    assert count(method="delete") == 9
    assert count(path__contains="pool/2") == 6
    assert count(status="403") == count(status="4xx") == 7
    assert count(since=(start - timedelta(hours=2.5)).isoformat()) == 3
    assert count(until=(start - timedelta(hours=2.5)).isoformat()) == 22
    first = admin.get(URL, {"page_size": 10}).json()
    assert len(first["results"]) == 10
    assert first["previous"] is None
    third = admin.get(admin.get(first["next"]).json()["next"]).json()
    assert [row["path"] for row in third["results"]][-1] == "/api/v2/pool/0"
    assert third["next"] is None


@pytest.mark.parametrize(
    "query", ["page=0", "page=9", "page_size=x", "since=yesterday", "status=maybe", "until=%00"]
)
def test_a_filter_that_makes_no_sense_is_400(admin: Client, query: str) -> None:
    reply = admin.get(f"{URL}?{query}")
    assert reply.status_code == 400
    assert reply.json()["field"] == query.partition("=")[0]


def rows(number: int, **values: Any) -> None:
    fields = {"when": timezone.now(), "method": "POST", "path": "/", "status": 202, "user": "ada"}
    AuditRecord.objects.bulk_create(AuditRecord(**(fields | values)) for _ in range(number))


def test_old_rows_are_dropped(db: None) -> None:
    rows(3, when=timezone.now() - timedelta(days=366))
    rows(2)
    assert audit.rotate(days=365, most=100) == 3
    assert AuditRecord.objects.count() == 2


def test_a_flood_of_strangers_does_not_wash_away_what_was_done(db: None) -> None:
    rows(5)
    rows(20, user="", status=403)
    rows(20, user="admin", status=401)
    audit.rotate(days=365, most=10)
    assert AuditRecord.objects.count() == 10
    assert AuditRecord.objects.filter(user="ada").count() == 5
    rows(20)
    audit.rotate(days=365, most=10)
    assert AuditRecord.objects.filter(user="ada").count() == 10


def test_every_write_of_every_role_is_in_the_trail(db: None, cthulhu: FakeCthulhu) -> None:
    for role in (None, Role.NONE, Role.READONLY, Role.READ_WRITE, Role.SUPERUSER):
        client = client_of(role)
        for method in ("POST", "PUT", "PATCH", "DELETE"):
            before = AuditRecord.objects.count()
            reply = send(client, method, f"{CLUSTER}/osd/1", {})
            assert AuditRecord.objects.count() == before + 1
            assert last().status == reply.status_code


def test_a_bulk_call_is_one_row_with_its_counts_and_requests(
    admin: Client, operator: Client, cthulhu: FakeCthulhu
) -> None:
    ids = [str(uuid.uuid4()), str(uuid.uuid4())]
    results = [
        {"id": 0, "status": 202, "request_id": ids[0]},
        {"id": 1, "status": 202, "request_id": ids[1]},
        {"id": 2, "status": 304},
        {"id": 9, "status": 404, "error": {"code": "not_found"}},
    ]
    body = {"count": 4, "accepted": 2, "unchanged": 1, "failed": 1, "results": results}
    cthulhu.script("POST", f"/v1/cluster/{FSID}/osd/bulk", body)
    asked = [{"id": number, "in": False} for number in (0, 1, 2, 9)]
    reply = send(operator, "PATCH", f"{CLUSTER}/osd", asked)
    assert reply.status_code == 200, reply.content
    assert AuditRecord.objects.count() == 1
    for request_id in ids:
        row = admin.get(URL, {"request_id": request_id}).json()["results"][0]
        assert row["summary"].startswith("4 objects: 2 accepted, 1 unchanged, 1 failed")
        assert row["path"] == f"{CLUSTER}/osd"


@pytest.mark.parametrize(
    ("kind", "body", "user"),
    [
        ("application/x-www-form-urlencoded", "username=ada&password=s3cr3t", "ada"),
        ("application/x-www-form-urlencoded", "a=1&" * 5000, ""),
        ("multipart/form-data; boundary=x", "--x\r\nrubbish s3cr3t", ""),
        ("application/json", '{"username": ["ada"], "password": "s3cr3t"}', ""),
        ("application/json", '"s3cr3t"', ""),
        ("text/html", "s3cr3t", ""),
    ],
)
def test_a_login_of_any_form_is_written_down_once_and_without_its_secret(
    anonymous: Client, kind: str, body: str, user: str
) -> None:
    reply = anonymous.generic("POST", LOGIN, body.encode(), content_type=kind)
    assert 400 <= reply.status_code < 500
    record = AuditRecord.objects.get()
    assert (record.user, record.status) == (user, reply.status_code)
    if "s3cr3t" in body and kind != "application/json":
        assert "s3cr3t" not in record.body
