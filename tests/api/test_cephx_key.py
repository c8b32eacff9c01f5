"""Who may see a cephx key, and what remains of the call."""

from __future__ import annotations

from django.test import Client

from calamari_rest.grants import parse_grants
from calamari_rest.roles import Role, grants_of
from calamari_rest.scopes import Scope
from cthulhu.persistence.audit import AuditRecord

from .conftest import CLUSTER, client_of, make_role, make_user
from .test_tokens import bearer, get_token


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


def test_cli_asks_for_the_keys_in_its_output_only_for_a_role_that_may_see_them(cthulhu, operator):
    plain = client_of(make_role("plain", parse_grants({"command": ["update"]})))
    for client, may_see in ((plain, False), (operator, True)):
        client.post(f"{CLUSTER}/cli", {"command": "auth ls"}, content_type="application/json")
        assert ("public_key" in cthulhu.calls[-1].body) is may_see
