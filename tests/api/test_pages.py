from __future__ import annotations

import pytest
from django.test import Client

from tests.fixtures.web.fake_cthulhu import FSID, REQUEST_ID, FakeCthulhu
from tests.fixtures.web.in_process import CLUSTER

pytestmark = pytest.mark.usefixtures("web_in_process")

ROWS = [{"id": 1}, {"id": 2}]


def test_a_page_has_the_originals_form_with_absolute_links(
    admin: Client, cthulhu: FakeCthulhu
) -> None:
    cthulhu.script("GET", "/v1/event", {"count": 25, "results": ROWS})
    page = admin.get("/api/v2/event?page=2&severity=WARNING").json()
    assert set(page) == {"count", "next", "previous", "results"}
    assert page["count"] == 25
    assert page["results"] == ROWS
    assert page["next"] == "http://testserver/api/v2/event?severity=WARNING&page=3"
    assert page["previous"] == "http://testserver/api/v2/event?severity=WARNING&page=1"
    assert sorted(cthulhu.calls[-1].query) == [
        ("page", "2"),
        ("page_size", "10"),
        ("severity", "WARNING"),
    ]


def test_a_page_may_be_as_long_as_old_clients_want_it(admin: Client, cthulhu: FakeCthulhu) -> None:
    admin.get("/api/v2/event?page_size=5000")
    assert ("page_size", "5000") in cthulhu.calls[-1].query


def test_the_only_page_has_no_neighbours(admin: Client, cthulhu: FakeCthulhu) -> None:
    cthulhu.script("GET", "/v1/request", {"count": 2, "results": ROWS})
    page = admin.get("/api/v2/request?page_size=2").json()
    assert page["next"] is None
    assert page["previous"] is None


def test_an_empty_list_is_a_page_too(admin: Client) -> None:
    page = admin.get("/api/v2/event").json()
    assert page == {"count": 0, "next": None, "previous": None, "results": []}


@pytest.mark.parametrize(
    ("url", "path", "extra"),
    [
        (f"{CLUSTER}/event", f"/v1/cluster/{FSID}/event", []),
        (f"{CLUSTER}/request", f"/v1/cluster/{FSID}/request", []),
        ("/api/v2/server/a_b.example.com/event", "/v1/event", [("fqdn", "a_b.example.com")]),
    ],
)
def test_events_and_requests_of_a_cluster_or_server(
    admin: Client, cthulhu: FakeCthulhu, url: str, path: str, extra: list[tuple[str, str]]
) -> None:
    assert admin.get(url).status_code == 200
    assert cthulhu.calls[-1].path == path
    assert set(extra) <= set(cthulhu.calls[-1].query)


def test_cancelling_a_request_answers_the_request(operator: Client, cthulhu: FakeCthulhu) -> None:
    row = {"id": REQUEST_ID, "state": "complete", "error": True, "error_message": "Cancelled"}
    cthulhu.script("POST", f"/v1/request/{REQUEST_ID}/command/cancel", row)
    reply = operator.post(f"/api/v2/request/{REQUEST_ID}/cancel")
    assert reply.status_code == 200
    assert reply.json() == row
