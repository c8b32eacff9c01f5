"""A document that is nested too deeply is refused where it is parsed."""

from __future__ import annotations

import json

import pytest

from calamari_rest.roles import Role
from tests.fixtures.orchestrator.model import FSID
from tests.fixtures.web.in_process import client_of
from tests.orchestrator.test_entry_points_agree import entries  # noqa: F401

pytestmark = [pytest.mark.thorough, pytest.mark.usefixtures("entries")]
PLAN = "/api/v2/cluster_spec/lab/plan"


def nested(depth):
    return '{"a":' * depth + "1" + "}" * depth


def aliases(count):
    """Return YAML whose text is 40 levels deep, and each alias 40 more."""
    inner = ["1", *(f"*a{n}" for n in range(count))]
    return "".join(f"a{n}: &a{n} {'[' * 40}{it}{']' * 40}\n" for n, it in enumerate(inner))


def test_no_depth_is_an_internal_error(there):
    client = client_of(Role.SUPERUSER)
    bodies = [(PLAN, json.dumps({"document": aliases(count)})) for count in (1, 30, 60)]
    for depth in (60, 400, 900, 5000, 60_000):
        bucket = {"name": "b", "owner": "o", "policy": nested(min(depth, 5000))}
        document = {"fsid": FSID, "external": True, "storage": {"buckets": [bucket]}}
        bodies += [
            (PLAN, json.dumps({"document": document})),
            (PLAN, f'{{"document": {nested(depth)}}}'),
            (f"/api/v2/cluster/{FSID}/service", f'{{"spec": {nested(depth)}}}'),
            ("/api/v2/alert_rule", f'{{"name": {nested(depth)}}}'),
        ]
    for url, body in bodies:
        reply = client.post(url, body, content_type="application/json")
        assert reply.status_code == 400, (url, len(body))
        assert "nesting" in reply.json()["detail"] or "recursion" in reply.json()["detail"]
