"""The commands that are told before a change are those that its request then runs."""

from __future__ import annotations

from typing import Any

import pytest

from tests.fixtures.changes import TWO_REPLICAS, create_pool
from tests.fixtures.stack import Calamari

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]


def told(calamari: Calamari, method: str, path: str, body: Any = None) -> list[str]:
    change = {"method": method, "path": path} | ({} if body is None else {"body": body})
    reply = calamari.admin.post("preview/commands", {"changes": [change]})
    assert reply.status_code == 200, reply
    return list(reply.json()["commands"])


def test_more_placement_groups_also_make_the_autoscaler_only_warn(
    calamari: Calamari, pool_name: str
) -> None:
    pool = create_pool(
        calamari, pool_name, size=2, pg_num=8, pg_autoscale_mode="on", **TWO_REPLICAS
    )["id"]
    path, body = calamari.cluster_path(f"pool/{pool}"), {"pg_num": 16}
    before = told(calamari, "PATCH", path, body)
    assert f"ceph osd pool set {pool_name} pg_num 16" in before
    assert f"ceph osd pool set {pool_name} pg_autoscale_mode warn" in before
    assert calamari.admin.get(path).json()["pg_num"] == 8
    identifier = calamari.admin.patch(path, body).json()["request_id"]
    assert calamari.admin.get(f"request/{identifier}").json()["commands"] == before
    calamari.wait_for_request(identifier)
    assert told(calamari, "PATCH", path, body) == []


def test_flags_and_keys_are_told_too(calamari: Calamari) -> None:
    flag = {"flag": "noout", "scope": "host", "target": "node1"}
    assert told(calamari, "POST", calamari.cluster_path("flag"), flag) == [
        "ceph osd set-group noout node1"
    ]
    set_now = calamari.admin.get(calamari.cluster_path("flag")).json()
    assert "node1" not in [row["target"] for row in set_now]
    key = calamari.admin.get("key").json()[0]["id"]
    assert told(calamari, "DELETE", f"key/{key}") == [f"salt-key --delete={key}"]
    assert calamari.admin.get(f"key/{key}").status_code == 200
