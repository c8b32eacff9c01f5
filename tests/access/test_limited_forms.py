"""A document or a command line in a form, as `curl -d` sends it, is read as it is in JSON."""

from __future__ import annotations

from urllib.parse import urlencode

import pytest

from tests.fixtures.web.two_clusters import OURS, TwoClusters, call

pytestmark = pytest.mark.usefixtures("web_in_process")


@pytest.mark.parametrize(
    ("resource", "body"), [("service", {"spec": "no spec"}), ("cli", {"command": "'unclosed"})]
)
def test_a_form_gets_the_same_reply_as_json(two: TwoClusters, resource: str, body: dict) -> None:
    path = f"cluster/{OURS}/{resource}"
    reply = two.admin.post(f"/api/v2/{path}", urlencode(body), "application/x-www-form-urlencoded")
    assert (reply.status_code, reply.json()) == (400, call(two.admin, "POST", path, body).json())
