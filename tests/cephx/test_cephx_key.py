"""Who may see a cephx key, and what remains of the call."""

from __future__ import annotations

import pytest
from django.test import Client

from calamari_agent.protocol.sealing import seal
from calamari_api.scopes import Scope
from calamari_demo.keyring import new_secret
from calamari_rest.grants import parse_grants
from calamari_rest.roles import Role, grants_of
from cthulhu.persistence.audit import AuditRecord
from tests.access.test_tokens import bearer, get_token
from tests.fixtures.web.fake_cthulhu import Scripted
from tests.fixtures.web.in_process import CLUSTER, client_of, make_role, make_user

pytestmark = [pytest.mark.thorough, pytest.mark.usefixtures("web_in_process")]


def show(client: Client):
    return client.post(
        f"{CLUSTER}/cephx_key", {"user": "client.a"}, content_type="application/json"
    )


def test_a_key_is_shown_uncached_and_the_audit_trail_has_only_its_user(operator: Client) -> None:
    reply = show(operator)
    assert reply.json()["keyring"] == "[client.a]\n\tkey = secret\n"
    assert reply.headers["Cache-Control"] == "no-store"
    record = AuditRecord.objects.filter(path__endswith="/cephx_key").values().get()
    assert "client.a" in record["body"]
    assert "secret" not in str(record)


def test_no_right_to_read_and_no_other_scope_shows_a_key(reader: Client) -> None:
    make_user("ada", Role.READ_WRITE)
    others = {scope: ["read", "create", "update", "delete"] for scope in Scope}
    del others[Scope.CEPHX_KEY]
    for client in (
        reader,
        bearer(get_token(read_only=True)["token"]),
        client_of(make_role("copy", grants_of(Role.READONLY))),
        client_of(make_role("others", parse_grants(others))),
    ):
        assert show(client).status_code == 403


def test_cli_shows_the_keys_in_its_output_only_to_a_role_that_may_see_them(
    cthulhu, operator, monkeypatch
):
    def as_the_agent(call):
        sealed = seal({"out": f"key: {key}", "err": ""}, call.body["public_key"])
        return Scripted(200, {"out": "(hidden)", "err": "", "status": 0, "sealed": sealed})

    key = new_secret()
    monkeypatch.setattr(cthulhu, "_default", as_the_agent)
    plain = client_of(make_role("plain", parse_grants({"command": ["update"]})))
    for client, shown in ((plain, "(hidden)"), (operator, key)):
        reply = client.post(
            f"{CLUSTER}/cli", {"command": "auth ls"}, content_type="application/json"
        )
        assert reply.json() == {"out": f"key: {shown}", "err": "", "status": 0}
