"""cthulhu's replies reach the client as they are."""

from __future__ import annotations

import gzip
import json
from pathlib import Path
from typing import Any

import pytest
from django.test import Client

from calamari_rest import remote
from tests.fixtures.web.fake_cthulhu import FSID, REQUEST_ID, FakeCthulhu
from tests.fixtures.web.in_process import CLUSTER

pytestmark = [pytest.mark.thorough, pytest.mark.usefixtures("web_in_process")]

OSDS = f"/v1/cluster/{FSID}/osd"
ROWS = [{"id": number, "uuid": "x" * 36} for number in range(100)]
FRESH = {
    "ETag": '"abc"',
    "X-Calamari-Version": "osd_map=57",
    "X-Calamari-Age": "0.4",
    "X-Calamari-Stale": "true",
}


def test_a_list_keeps_its_bytes_and_its_freshness(admin: Client, cthulhu: FakeCthulhu) -> None:
    cthulhu.script("GET", OSDS, ROWS, headers=FRESH)
    reply = admin.get(f"{CLUSTER}/osd")
    assert reply.content == json.dumps(ROWS).encode()
    assert reply["Content-Type"] == "application/json; charset=UTF-8"
    assert reply["ETag"] == '"abc"'
    assert reply["X-Calamari-Version"] == "osd_map=57"
    assert reply["X-Calamari-Age"] == "0.4"
    assert reply["X-Calamari-Stale"] == "true"
    assert reply["Cache-Control"] == "private, no-cache"


@pytest.mark.parametrize("etag", ['"abc"', 'W/"abc"'])
def test_an_etag_that_still_holds_is_304_without_a_body(
    admin: Client, cthulhu: FakeCthulhu, etag: str
) -> None:
    cthulhu.script("GET", OSDS, ROWS, headers=FRESH)
    reply = admin.get(f"{CLUSTER}/osd", headers={"If-None-Match": etag})
    assert reply.status_code == 304
    assert reply.content == b""
    assert cthulhu.calls[-1].headers["If-None-Match"] == '"abc"'


def test_who_can_unpack_gzip_gets_it_and_a_weak_etag(admin: Client, cthulhu: FakeCthulhu) -> None:
    cthulhu.script("GET", OSDS, ROWS, headers=FRESH)
    for _ in range(2):  # the second one comes from memory
        reply = admin.get(f"{CLUSTER}/osd", headers={"Accept-Encoding": "br, gzip"})
        assert reply["Content-Encoding"] == "gzip"
        assert gzip.decompress(reply.content) == json.dumps(ROWS).encode()
        assert reply["ETag"] == 'W/"abc"'
        assert "Accept-Encoding" in reply["Vary"]
        assert int(reply["Content-Length"]) == len(reply.content)


def test_a_packed_body_is_not_served_for_another_version(
    admin: Client, cthulhu: FakeCthulhu
) -> None:
    cthulhu.script("GET", OSDS, ROWS, headers={"ETag": '"one"'})
    admin.get(f"{CLUSTER}/osd", headers={"Accept-Encoding": "gzip"})
    cthulhu.script("GET", OSDS, ROWS[1:], headers={"ETag": '"two"'})
    reply = admin.get(f"{CLUSTER}/osd", headers={"Accept-Encoding": "gzip"})
    assert json.loads(gzip.decompress(reply.content)) == ROWS[1:]


def test_who_refuses_gzip_does_not_get_it(admin: Client, cthulhu: FakeCthulhu) -> None:
    cthulhu.script("GET", OSDS, ROWS)
    reply = admin.get(f"{CLUSTER}/osd", headers={"Accept-Encoding": "gzip;q=0, identity"})
    assert not reply.has_header("Content-Encoding")


def test_filters_and_the_one_who_asks_reach_cthulhu(admin: Client, cthulhu: FakeCthulhu) -> None:
    admin.get(f"{CLUSTER}/osd?pool=3&id__in[]=2&id__in[]=5&unknown=1")
    call = cthulhu.calls[-1]
    assert call.path == OSDS
    assert call.query == [("pool", "3"), ("id__in[]", "2"), ("id__in[]", "5")]
    assert call.headers["X-Calamari-User"] == "user-superuser"
    assert call.headers["X-Calamari-Remote"] == "127.0.0.1"


def test_a_write_carries_its_idempotency_key_and_answers_202(
    operator: Client, cthulhu: FakeCthulhu
) -> None:
    reply = operator.patch(
        f"{CLUSTER}/osd/3",
        {"in": False, "reweight": 0.5},
        content_type="application/json",
        headers={"Idempotency-Key": "again"},
    )
    assert reply.status_code == 202
    assert reply.json() == {"request_id": REQUEST_ID}
    call = cthulhu.calls[-1]
    assert (call.method, call.path) == ("PATCH", f"{OSDS}/3")
    assert call.body == {"in": False, "reweight": 0.5}
    assert call.headers["Idempotency-Key"] == "again"


def test_a_change_that_changes_nothing_is_304(operator: Client, cthulhu: FakeCthulhu) -> None:
    cthulhu.script("PATCH", f"{OSDS}/3", None, 304)
    reply = operator.patch(f"{CLUSTER}/osd/3", {"in": True}, content_type="application/json")
    assert (reply.status_code, reply.content) == (304, b"")


def test_the_flag_with_a_dash_is_passed_on(operator: Client, cthulhu: FakeCthulhu) -> None:
    url = f"{CLUSTER}/osd_config"
    reply = operator.patch(url, {"nodeep-scrub": True}, content_type="application/json")
    assert reply.status_code == 202
    assert cthulhu.calls[-1].body == {"nodeep-scrub": True}
    assert cthulhu.calls[-1].path == f"/v1/cluster/{FSID}/osd_config"


def test_defaults_of_a_pool_may_be_asked_for_without_a_value(
    admin: Client, cthulhu: FakeCthulhu
) -> None:
    admin.get(f"{CLUSTER}/pool?defaults")
    assert cthulhu.calls[-1].query == [("defaults", "1")]


def test_commands_of_an_osd(operator: Client, cthulhu: FakeCthulhu) -> None:
    cthulhu.script("GET", f"{OSDS}/command", ["scrub", "deep_scrub", "repair"])
    cthulhu.script(
        "GET", f"{OSDS}/0/command", {"0": {"valid_commands": ["scrub"], "more_commands": ["x"]}}
    )
    cthulhu.problem(
        "POST", f"{OSDS}/0/command/repair", 403, "command_not_valid", "repair not valid on 0"
    )
    assert operator.get(f"{CLUSTER}/osd/command").json() == ["scrub", "deep_scrub", "repair"]
    assert operator.get(f"{CLUSTER}/osd/0/command").json()["0"]["valid_commands"] == ["scrub"]
    assert operator.get(f"{CLUSTER}/osd/0/command/scrub").json() == {"valid": True}
    assert operator.get(f"{CLUSTER}/osd/0/command/x").json() == {"valid": True}
    assert operator.get(f"{CLUSTER}/osd/0/command/repair").json() == {"valid": False}
    assert operator.post(f"{CLUSTER}/osd/0/command/scrub").status_code == 202
    refused = operator.post(f"{CLUSTER}/osd/0/command/repair")
    assert refused.status_code == 403
    assert refused.json()["detail"] == "repair not valid on 0"


def test_a_problem_of_cthulhu_keeps_status_code_and_words(
    admin: Client, cthulhu: FakeCthulhu
) -> None:
    cthulhu.problem("GET", f"{OSDS}/9", 404, "not_found", "Object of type osd with id 9 not found")
    reply = admin.get(f"{CLUSTER}/osd/9")
    assert reply.status_code == 404
    assert reply.json()["detail"] == "Object of type osd with id 9 not found"
    assert reply.json()["code"] == "not_found"


def test_a_name_that_is_taken_is_409_under_the_fields_name(
    operator: Client, cthulhu: FakeCthulhu
) -> None:
    message = "Pool with name data already exists"
    cthulhu.script(
        "POST",
        f"/v1/cluster/{FSID}/pool",
        {
            "type": "about:blank",
            "title": "Conflict",
            "status": 409,
            "code": "conflict",
            "detail": message,
            "field": "name",
            "errors": {"name": [message]},
        },
        409,
    )
    body = {"name": "data", "pg_num": 8}
    reply = operator.post(f"{CLUSTER}/pool", body, content_type="application/json")
    assert reply.status_code == 409
    assert reply.json()["name"] == [message]


def test_without_cthulhu_the_answer_is_503(admin: Client, settings: Any, tmp_path: Path) -> None:
    settings.CALAMARI_RPC_SOCKET = tmp_path / "nobody.sock"
    remote.rpc.cache_clear()
    reply = admin.get("/api/v2/cluster")
    assert reply.status_code == 503
    assert reply.json()["code"] == "service_unavailable"
    assert reply.json()["detail"].startswith("RPC error ('")
    assert reply["Retry-After"]


def test_a_person_with_a_browser_sees_a_page(admin: Client, cthulhu: FakeCthulhu) -> None:
    cthulhu.script("GET", OSDS, ROWS, headers=FRESH)
    reply = admin.get(f"{CLUSTER}/osd", headers={"Accept": "text/html"})
    assert reply.status_code == 200
    assert reply["Content-Type"].startswith("text/html")
    assert b"xxxxxxxxxxxx" in reply.content
    assert not reply.has_header("ETag")


def test_clusters_and_users_also_answer_with_the_suffix_json(admin: Client) -> None:
    for url in ("/api/v2/cluster.json", f"{CLUSTER}.json", "/api/v2/user.json"):
        reply = admin.get(url, headers={"Accept": "text/html,*/*;q=0.8"})
        assert reply.status_code == 200, url
        assert reply["Content-Type"].startswith("application/json"), url


def test_head_has_the_headers_of_get_and_no_body(admin: Client, cthulhu: FakeCthulhu) -> None:
    cthulhu.script("GET", OSDS, ROWS, headers=FRESH)
    reply = admin.head(f"{CLUSTER}/osd")
    assert reply.status_code == 200
    assert reply["ETag"] == '"abc"'
    assert int(reply["Content-Length"]) == len(json.dumps(ROWS))
    assert reply.content == b""


def test_options_tell_which_fields_a_verb_takes(operator: Client, reader: Client) -> None:
    actions = operator.options(f"{CLUSTER}/pool").json()["actions"]
    assert actions["POST"]["name"]["required"] is True
    assert actions["POST"]["size"]["required"] is False
    assert "actions" not in reader.options(f"{CLUSTER}/pool").json()


def test_every_reply_has_the_security_headers(anonymous: Client) -> None:
    for url in ("/api/v2/info", "/api/v2/cluster", "/nosuch.js", "/"):
        reply = anonymous.get(url)
        assert "script-src 'self'" in reply["Content-Security-Policy"]
        assert reply["X-Content-Type-Options"] == "nosniff"
        assert reply["X-Frame-Options"] == "DENY"
        assert reply["Referrer-Policy"] == "same-origin"


def test_only_parts_of_a_page_come_without_a_policy_of_their_own(anonymous: Client) -> None:
    for kind, has_policy in {"script": False, "style": False, "sharedworker": True}.items():
        reply = anonymous.get("/nosuch.js", headers={"Sec-Fetch-Dest": kind})
        assert ("Content-Security-Policy" in reply) is has_policy
        assert reply["X-Content-Type-Options"] == "nosniff"


def test_behind_tls_cookies_are_secure(anonymous: Client) -> None:
    anonymous.get("/api/v2/auth/login", headers={"X-Forwarded-Proto": "https"})
    assert anonymous.cookies["XSRF-TOKEN"]["secure"]
