"""Whoever is about to make a call learns the commands that it would run, and nothing is changed."""

from __future__ import annotations

from typing import Any

import pytest
from django.test import Client

from calamari_api.scopes import Permission, Scope
from calamari_rest.models import AuditRecord
from tests.fixtures.web.fake_cthulhu import FSID, FakeCthulhu
from tests.fixtures.web.in_process import client_of, make_role

pytestmark = pytest.mark.usefixtures("web_in_process")

URL = "/api/v2/preview/commands"
POOL = f"cluster/{FSID}/pool"


def ask(client: Client, *changes: dict[str, Any]) -> Any:
    return client.post(URL, {"changes": list(changes)}, content_type="application/json")


def test_each_call_is_asked_about_as_it_would_be_made_and_the_commands_come_in_order(
    operator: Client, cthulhu: FakeCthulhu
) -> None:
    cthulhu.script("PATCH", f"/v1/{POOL}/3", {"commands": ["ceph one", "ceph two"]})
    cthulhu.script("POST", f"/v1/cluster/{FSID}/osd/4/command/scrub", {"commands": ["ceph three"]})
    before = AuditRecord.objects.count()
    reply = ask(
        operator,
        {"method": "PATCH", "path": f"{POOL}/3", "body": {"pg_num": 64}},
        {"method": "POST", "path": f"cluster/{FSID}/osd/4/command/scrub"},
    )
    assert reply.json() == {"commands": ["ceph one", "ceph two", "ceph three"]}
    assert [call.headers.get("X-Calamari-Only-Asks") for call in cthulhu.calls] == ["1", "1"]
    assert cthulhu.calls[0].body == {"pg_num": 64}
    assert AuditRecord.objects.count() == before


@pytest.mark.parametrize(
    ("change", "field"),
    [
        ({"method": "PATCH", "path": f"{POOL}/3", "body": {"pg_num": 0}}, "changes.0.pg_num"),
        ({"method": "PATCH", "path": f"{POOL}/3", "body": [1]}, "changes.0"),
        ({"method": "POST", "path": f"{POOL}/3"}, "changes.0.method"),
        ({"method": "PATCH", "path": POOL, "body": [{"id": 1}]}, "changes.0.method"),
        ({"method": "POST", "path": "user", "body": {"username": "eve"}}, "changes.0.path"),
        ({"method": "POST", "path": "nowhere"}, "changes.0.path"),
        ({"path": POOL}, "changes.0.method"),
    ],
)
def test_what_is_wrong_is_named_with_its_place_and_cthulhu_is_not_asked(
    operator: Client, cthulhu: FakeCthulhu, change: dict[str, Any], field: str
) -> None:
    reply = ask(operator, change)
    assert reply.status_code == 400, reply.content
    assert any(name.startswith(field) for name in reply.json()["errors"])
    assert cthulhu.calls == []


def test_a_role_learns_the_commands_of_what_it_may_do(db: None, cthulhu: FakeCthulhu) -> None:
    cthulhu.script("DELETE", f"/v1/{POOL}/3", {"commands": ["ceph osd pool delete"]})
    change = {"method": "DELETE", "path": f"{POOL}/3"}
    may = client_of(make_role("may", {Scope.POOL: frozenset({Permission.DELETE})}))
    may_not = client_of(make_role("may-not", {Scope.POOL: frozenset({Permission.UPDATE})}))
    assert ask(may, change).json() == {"commands": ["ceph osd pool delete"]}
    assert ask(may_not, change).status_code == 403
