"""A body with very many unknown fields is refused cheaply, with a short reply."""

from __future__ import annotations

import json
import time

import pytest

from cthulhu.base.redaction import redacted_body
from tests.fixtures.web.two_clusters import OURS, call

pytestmark = [
    pytest.mark.thorough,
    pytest.mark.django_db(transaction=True),
    pytest.mark.usefixtures("web_in_process"),
]

BODY = {f"f{number}": 1 for number in range(50_000)}


def test_only_the_first_ones_are_named(two):
    for path in (f"cluster/{OURS}/pool", "user"):
        seconds = []
        for _ in range(3):
            began = time.process_time()
            reply = call(two.admin, "POST", path, BODY)
            seconds.append(time.process_time() - began)
        print(f"{path}: {seconds} s of CPU")
        assert reply.status_code == 400
        assert len(reply.json()["errors"].keys() & BODY.keys()) == 100


def test_a_name_at_the_end_still_hides_the_value_in_the_audit_trail():
    body = json.dumps({"value": "hunter2", **BODY, "name": "rgw_keystone_admin_password"}).encode()
    shown = redacted_body(body, "application/json", "/", 4096)[:4096]
    assert shown == redacted_body(body, "application/json", "/")[:4096]
    assert "hunter2" not in shown
