"""Providers differ in scopes, refresh tokens and claims.

Keycloak, authentik, Google and Entra ID cannot run here: the scripted provider stands for them.
"""

from __future__ import annotations

import argparse
import time
from types import SimpleNamespace
from typing import Any

import pytest

from calamari_ctl.errors import CommandError
from calamari_ctl.sso import check
from calamari_rest.models import AuditRecord, ExternalAccount
from calamari_rest.roles import Role
from calamari_rest.sso import oidc, options
from calamari_rest.sso.identity import Unavailable
from tests.fixtures.web.in_process import make_user

from .real_provider import RealProvider
from .scripted_provider import ScriptedProvider
from .site import ME, Site, refusal_of, role_of

pytestmark = [pytest.mark.slow, pytest.mark.rotating, pytest.mark.usefixtures("web_in_process")]


@pytest.fixture
def scripted(site: Site, scripted_provider: ScriptedProvider) -> ScriptedProvider:
    site.configure(oidc=scripted_provider.section())
    scripted_provider.replies["metadata"]["scopes_supported"] = ["groups", "offline_access"]
    return scripted_provider


def last_summary() -> str:
    return AuditRecord.objects.latest("id").summary


@pytest.mark.parametrize("keys", [{"login_parameters": "prompt="}, {"client_id": "no-offline"}])
def test_a_login_without_a_refresh_token_is_reported(
    site: Site, real_provider: RealProvider, keys: dict[str, str], capsys: Any
) -> None:
    make_user("root", Role.SUPERUSER)
    site.configure(oidc=real_provider.section(**keys))
    subject = real_provider.person("readers")
    assert role_of(site.by_provider(real_provider, subject)) == "readonly"
    assert "No refresh token" in last_summary()
    check(argparse.Namespace(user=None), site.config)
    assert f"works for lifetime_seconds: {subject}\n" in capsys.readouterr().out


def test_a_scope_that_is_offered_to_other_clients_is_left_out(
    site: Site, real_provider: RealProvider
) -> None:
    by_address = {"groups_claim": "email", "roles": "readonly = alan@example.com"}
    site.configure(oidc=real_provider.section(client_id="no-groups", **by_address))
    subject = real_provider.person()
    reply = site.try_provider(real_provider, subject, "/explorer")
    assert (reply.url, role_of(reply.client)) == ("/explorer", "readonly")
    real_provider.change(subject)
    site.after(301)
    assert role_of(reply.client) is None


def test_scopes_that_the_operator_has_set_are_kept_and_checked(
    site: Site, real_provider: RealProvider, sso_port: int, capsys: Any
) -> None:
    site.configure(
        oidc=real_provider.section(client_id="no-groups", scopes="groups"),
        calamari_web={"public_url": f"http://127.0.0.1:{sso_port}"},
    )
    assert refusal_of(site.try_provider(real_provider)) == "denied"
    with pytest.raises(CommandError):
        check(argparse.Namespace(user=None), site.config)
    assert "refuses this client the scopes openid groups" in capsys.readouterr().out


def test_a_user_whom_keycloak_gives_no_offline_token_logs_in(
    site: Site, scripted: ScriptedProvider
) -> None:
    def visit(url: str, subject: str) -> str:
        refused = "offline_access" in url
        scripted.token_status = 400 if refused else 200
        scripted.replies["token"] = {"error": "not_allowed"} if refused else {}
        return scripted.visit(url, subject)

    keycloak = SimpleNamespace(issuer=scripted.issuer, visit=visit)
    assert role_of(site.by_provider(keycloak)) == "readonly"
    assert scripted.asked["scope"] == "openid profile email groups"
    scripted.token_status, scripted.replies["token"] = 400, {"error": "not_allowed"}
    assert refusal_of(site.try_provider(scripted)) == "denied"


def test_entra_id_is_not_asked_for_consent(site: Site, scripted: ScriptedProvider) -> None:
    site.configure(oidc=scripted.section(login_parameters="domain_hint=a.example acr_values=a+b"))
    scripted.replies["metadata"]["cloud_instance_name"] = "any"
    site.by_provider(scripted)
    assert "prompt" not in scripted.asked
    assert (scripted.asked["domain_hint"], scripted.asked["acr_values"]) == ("a.example", "a b")


@pytest.mark.parametrize("written", ["consent", "state=fixed", "code_challenge_method=plain"])
def test_login_parameters_leave_the_flow_alone(
    site: Site, scripted: ScriptedProvider, written: str
) -> None:
    site.configure(oidc=scripted.section(login_parameters=written))
    with pytest.raises(Unavailable, match=r"login_parameters (is not like|must not set)"):
        options.OidcOptions()


def test_google_is_asked_for_a_refresh_token_and_roles_name_verified_addresses(
    site: Site, scripted: ScriptedProvider, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(options, "GOOGLE", scripted.issuer, raising=False)
    site.configure(oidc=scripted.section(roles="readonly = eve@example.com"))
    scripted.replies["metadata"] = {}
    scripted.claims = {"groups": None, "email": "eve@example.com", "email_verified": False}
    assert refusal_of(site.try_provider(scripted)) == "no_role"
    scripted.claims["email_verified"] = True
    assert role_of(site.by_provider(scripted)) == "readonly"
    assert (scripted.asked["access_type"], scripted.asked["prompt"]) == ("offline", "consent")


def change_credential(**changes: Any) -> None:
    held = {
        **(oidc.unseal("credential", ExternalAccount.objects.get().credential) or {}),
        **changes,
    }
    kept = {name: value for name, value in held.items() if value is not None}
    ExternalAccount.objects.update(credential=oidc.seal("credential", kept))


@pytest.mark.parametrize(
    ("path", "relogin", "later"),
    [("/application/o/calamari", "", None), ("", "28800", None), ("", "", "readonly")],
)
def test_refreshes_do_not_replace_a_login_at_authentik_or_where_the_operator_says_so(
    site: Site, scripted: ScriptedProvider, path: str, relogin: str, later: str | None
) -> None:
    scripted.issuer += path
    site.configure(oidc=scripted.section(**({"relogin_seconds": relogin} if relogin else {})))
    session = site.by_provider(scripted)
    token = site.token_of(session)
    change_credential(login=None)  # as earlier releases have stored it
    site.after(100_000)
    assert role_of(token) == "readonly"
    change_credential(login=time.time() - 28801)
    for _ in range(2):
        site.after(301)
        assert (role_of(session), role_of(token)) == (later, later)
    site.by_provider(scripted)
    assert role_of(token) == "readonly"


@pytest.mark.parametrize(
    ("groups", "words"),
    [
        (None, "The claim groups is missing. The claims: aud, exp"),
        ([{"name": "admins"}], 'The claim groups is not a list of names: [{"name": "admins"}]'),
        ([], "The groups: none"),
        ([f"department {number}" for number in range(300)], "department 298; department 299"),
    ],
)
def test_the_audit_trail_says_why_no_group_gave_a_role(
    site: Site, scripted: ScriptedProvider, groups: Any, words: str
) -> None:
    scripted.claims = {"groups": groups}
    assert refusal_of(site.try_provider(scripted)) == "no_role"
    assert words in last_summary()


@pytest.mark.parametrize(
    ("name", "stored"), [("प्रिया", "प्रिया"), ("o'brien", "o_brien"), ("ad\u034f\ufe0f", "ad__")]
)
def test_a_name_keeps_its_visible_marks(
    site: Site, scripted: ScriptedProvider, name: str, stored: str
) -> None:
    scripted.claims = {"preferred_username": name}
    assert site.token_of(site.by_provider(scripted)).get(ME).json()["username"] == stored


@pytest.mark.parametrize(("ahead", "role"), [(50, "readonly"), (120, None)])
def test_the_providers_clock_may_be_a_minute_ahead(
    site: Site, scripted: ScriptedProvider, ahead: int, role: str | None
) -> None:
    scripted.claims = {"iat": int(time.time()) + ahead}
    assert role_of(site.try_provider(scripted).client) == role
