"""Every GET URL of the original on the live demonstration; and with ids that name nothing."""

from __future__ import annotations

import pytest

from tests.fixtures.stack import Calamari

from .conftest import Ids
from .urls import BOGUS, MAY_BE_UNAVAILABLE, V1, V2, names_in

pytestmark = [pytest.mark.slow, pytest.mark.smoke, pytest.mark.blocking("ceph18", "ceph20")]

URLS = [f"/api/v2/{url}" for url in V2] + [f"/api/v1/{url}" for url in V1]


def template_of(url: str) -> str:
    return url.partition("/v1/")[2] or url.partition("/v2/")[2]


@pytest.mark.parametrize("url", URLS)
def test_it_answers_on_a_live_cluster(calamari: Calamari, ids: Ids, url: str) -> None:
    reply = calamari.admin.get(url.format_map(ids))
    allowed = (200, 503) if template_of(url) in MAY_BE_UNAVAILABLE else (200,)
    assert reply.status_code in allowed, reply
    assert reply.headers["Content-Type"].lower() == "application/json; charset=utf-8"
    assert reply.json() is not None or url.endswith("/status")


@pytest.mark.parametrize(
    ("url", "name"), [(url, name) for url in URLS for name in names_in(template_of(url))]
)
def test_an_id_that_names_nothing_is_the_callers_mistake(
    calamari: Calamari, ids: Ids, url: str, name: str
) -> None:
    if name == "pool" and "?pool=" in url:
        expected: tuple[int, ...] = (400, 404)
    else:
        expected = (404,)
    reply = calamari.admin.get(url.format_map(ids | {name: BOGUS[name]}))
    assert reply.status_code in expected, reply
    assert reply.json()["detail"]


@pytest.mark.parametrize(
    "url",
    [
        "cluster/{fsid}/osd?pool=x",
        "cluster/{fsid}/osd?id__in[]=x",
        "request?state=running",
        "event?severity=LOUD",
        "event?page=0",
        "event?page=99999",
        "request?page=x",
    ],
)
def test_a_query_that_makes_no_sense_is_400(calamari: Calamari, ids: Ids, url: str) -> None:
    assert calamari.admin.get(url.format_map(ids)).status_code == 400


def test_logging_out_answers_get_and_post(calamari: Calamari) -> None:
    for path in ("/api/v1/auth/logout", "/api/v2/auth/logout", "/api/v2/auth/logout/"):
        client = calamari.client()
        for reply in (client.get(path), client.post(path)):
            assert reply.status_code == 200
            assert reply.json() == {"message": "Logged out"}


def test_a_url_that_the_original_had_not_is_404(calamari: Calamari) -> None:
    for url in ("/api/v2/nosuch", "/api/v1/nosuch", "/api/v1/request", "/api/v3/cluster"):
        reply = calamari.admin.get(url)
        assert reply.status_code == 404
        assert reply.json()["detail"] == "Not found"
