"""cthulhu or the agent is killed at a random moment of a change of a cephx user: the request ends
truthfully, and a key is replaced once."""

from __future__ import annotations

from typing import Any

import pytest

from tests.fixtures.cephx import user_in_ceph
from tests.fixtures.changes import accepted
from tests.fixtures.freezing import SALT_IN_TIME, audit_lines, completes_despite_kill
from tests.fixtures.release import ceph_release
from tests.fixtures.secret_search import SecretSearch
from tests.fixtures.seeds import seeded
from tests.fixtures.stack import Calamari

pytestmark = [pytest.mark.slow, pytest.mark.blocking("ceph20"), pytest.mark.timeout(900)]

UNASKED = {"accept_risks": ["cannot_check"]}
"""An agent that was killed cannot tell its monitor's sessions."""


def replaced_keys(calamari: Calamari) -> int:
    """How often the monitors have replaced anybody's key."""
    prefixes = ('"auth import"', '"auth commit-pending"')
    return sum(
        line.endswith("finished") and any(prefix in line for prefix in prefixes)
        for line in audit_lines(calamari)
    )


@pytest.mark.parametrize("victim", ["agent", "cthulhu"])
def test_each_change_is_made_once(
    calamari: Calamari, cephx_user: str, secret_search: SecretSearch, victim: str
) -> None:
    moments, admin = seeded(victim), calamari.admin
    users = calamari.cluster_path("cephx_user")
    path = f"{users}/{cephx_user}"

    def survives(reply: Any) -> Any:
        completes_despite_kill(calamari, accepted(reply), victim, moments)
        calamari.wait_for(
            lambda: admin.get(users).headers.get("X-Calamari-Stale") == "false", SALT_IN_TIME, 1
        )
        user = user_in_ceph(calamari.cluster, cephx_user)
        for key in filter(None, map((user or {}).get, ("key", "pending_key"))):
            secret_search.add_key(key, cephx_user)
        return user

    created = survives(admin.post(users, {"name": cephx_user, "template": "read_only"}))
    changed = survives(admin.patch(path, {"caps": {"mgr": ""}} | UNASKED))
    assert changed == {**created, "caps": {"mon": "allow r"}}
    before = replaced_keys(calamari)
    rotated = survives(admin.post(f"{path}/command/rotate", {"immediately": True} | UNASKED))
    assert rotated["key"] != created["key"]
    assert calamari.wait_for(lambda: replaced_keys(calamari) - before) == 1
    if ceph_release() >= 18:
        assert survives(admin.post(f"{path}/command/rotate", {}))["key"] == rotated["key"]
        assert survives(admin.post(f"{path}/command/discard_key")) == rotated
        pending = survives(admin.post(f"{path}/command/rotate", {}))["pending_key"]
        assert survives(admin.post(f"{path}/command/commit_key", UNASKED))["key"] == pending
    assert survives(admin.post(f"{path}/command/remove", UNASKED)) is None
