"""The CRUSH map's text crosses the web process as it is, and the reply is the original's 200."""

from __future__ import annotations

from typing import Any

import pytest
from django.test import Client

from tests.fixtures.web.fake_cthulhu import FakeCthulhu
from tests.fixtures.web.in_process import CLUSTER

pytestmark = pytest.mark.usefixtures("web_in_process")

URL = f"{CLUSTER}/crush_map"
TEXT = "# begin crush map\n\tdevice 0 osd.0  \n\n"


def post(client: Client, body: str | bytes, query: str = "", kind: str = "text/plain") -> Any:
    return client.generic("POST", URL + query, body, content_type=kind)


@pytest.mark.parametrize("kind", ["text/plain", "text/plain; charset=utf-8"])
def test_the_text_arrives_to_the_last_blank(admin: Client, cthulhu: FakeCthulhu, kind: str) -> None:
    reply = post(admin, TEXT, "?prior_version=7", kind)
    assert reply.status_code == 200
    assert set(reply.json()) == {"request_id"}
    assert cthulhu.calls[-1].body == {"text": TEXT, "prior_version": 7}


def test_a_byte_order_mark_is_no_part_of_the_text(admin: Client, cthulhu: FakeCthulhu) -> None:
    assert post(admin, TEXT.encode("utf-8-sig")).status_code == 200
    assert cthulhu.calls[-1].body == {"text": TEXT}


@pytest.mark.parametrize(
    ("body", "query", "kind", "status"),
    [
        (TEXT, "?prior_version=x", "text/plain", 400),
        (TEXT, "?prior_version=-1", "text/plain", 400),
        ("", "", "text/plain", 400),
        ("a\0b", "", "text/plain", 400),
        (b"\xff\xfe", "", "text/plain", 400),
        ("{}", "", "application/json", 415),
        ("a=b", "", "application/x-www-form-urlencoded", 415),
    ],
)
def test_anything_else_gets_no_further(
    admin: Client, cthulhu: FakeCthulhu, body: str | bytes, query: str, kind: str, status: int
) -> None:
    assert post(admin, body, query, kind).status_code == status
    assert not cthulhu.calls


def test_people_may_look_at_it_in_a_browser(admin: Client, cthulhu: FakeCthulhu) -> None:
    cthulhu.script("GET", f"/v1/{URL.partition('/api/v2/')[2]}", TEXT)
    assert admin.get(URL).json() == TEXT
    page = admin.get(URL, headers={"Accept": "text/html"})
    assert page.status_code == 200
    assert b"begin crush map" in page.content
