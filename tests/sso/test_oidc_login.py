"""The authorization code flow. Tokens that no real provider would sign come from a scripted one."""

from __future__ import annotations

import base64
import json
from pathlib import Path
from typing import Any

import pytest
from django.contrib.auth.models import User
from joserfc import jwt
from joserfc.jwk import ECKey, OctKey

from calamari_rest.models import AuditRecord, ExternalAccount
from calamari_rest.roles import Role
from tests.fixtures.web.in_process import make_user

from .daemon import make_certificate
from .real_provider import ADMINS, RealProvider
from .scripted_provider import ScriptedProvider
from .site import ME, Site, refusal_of, role_of

pytestmark = [pytest.mark.slow, pytest.mark.blocking, pytest.mark.usefixtures("web_in_process")]


@pytest.fixture
def real(site: Site, real_provider: RealProvider) -> RealProvider:
    site.configure(oidc=real_provider.section())
    return real_provider


@pytest.fixture
def scripted(site: Site, scripted_provider: ScriptedProvider) -> ScriptedProvider:
    site.configure(oidc=scripted_provider.section())
    return scripted_provider


def test_the_groups_give_the_role_at_each_login(site: Site, real: RealProvider) -> None:
    subject = real.person("readers", ADMINS)
    first = site.by_provider(real, subject)
    assert role_of(first) == "superuser"
    real.change(subject, groups=["operators", ADMINS.lower()], preferred_username="renamed")
    me = site.by_provider(real, subject).get(ME).json()
    assert (me["username"], me["role"], me["source"]) == (subject, "read/write", "oidc")
    assert role_of(first) == "read/write"


def test_a_login_without_a_mapped_group_ends_the_earlier_ones(
    site: Site, real: RealProvider
) -> None:
    subject = real.person("readers")
    session = site.by_provider(real, subject)
    token = site.token_of(session)
    real.change(subject, groups=["guests"])
    assert refusal_of(site.try_provider(real, subject)) == "no_role"
    assert AuditRecord.objects.latest("id").summary.endswith("The groups: guests")
    real.change(subject, groups=["readers"])
    site.by_provider(real, subject)
    assert (role_of(session), role_of(token)) == (None, None)


def test_no_name_or_address_leads_to_another_user(site: Site, real: RealProvider) -> None:
    make_user("alan", Role.SUPERUSER)
    wanted = ("alan", "Alan", "\uff41lan", "\uff43eph-mgr", "a b/\0")
    got = [site.by_provider(real, real.person("readers", name=it)).get(ME).json() for it in wanted]
    names = ["alan+oidc", "Alan+oidc2", "alan+oidc3", "ceph-mgr+oidc", "a_b__"]
    assert [(me["username"], me["role"]) for me in got] == [(it, "readonly") for it in names]


def test_a_reply_counts_once_and_only_in_the_browser_that_asked(
    site: Site, real: RealProvider
) -> None:
    asker, other = site.client(), site.client()
    back = real.visit(asker.get("/sso/login").url, real.person(ADMINS))
    other.get("/sso/login")
    assert refusal_of(other.get(back)) == "invalid_state"
    assert refusal_of(asker.get(back.replace("state=", "state=x"))) == "invalid_state"
    other.cookies.load({name: cookie.value for name, cookie in asker.cookies.items()})
    assert role_of(asker.get(back).client) == "superuser"
    assert refusal_of(other.get(back)) == "invalid_token"


def test_the_code_of_one_login_is_useless_in_another(site: Site, real: RealProvider) -> None:
    subject, client = real.person(ADMINS), site.client()
    stolen = real.visit(site.client().get("/sso/login").url, subject).split("&")[0]
    own = real.visit(client.get("/sso/login").url, subject).partition("&")[2]
    assert "?code=" in stolen
    assert refusal_of(client.get(f"{stolen}&{own}")) == "invalid_token"


def test_the_providers_own_refusal_is_reported(site: Site, real: RealProvider) -> None:
    assert refusal_of(site.try_provider(real, "")) == "denied"


def test_a_certificate_of_another_authority_is_refused(
    site: Site, real: RealProvider, tmp_path: Path
) -> None:
    for ca_file in ("", make_certificate(tmp_path)[0]):
        site.configure(oidc=real.section(ca_file=str(ca_file)))
        assert refusal_of(site.try_provider(real)) == "provider_unavailable"


@pytest.mark.parametrize(
    "claims",
    [
        {"iss": "http://127.0.0.1/another"},
        {"aud": "another"},
        {"aud": "another", "azp": "calamari"},
        {"aud": ["calamari", "another"], "azp": "another"},
        {"nonce": "another"},
        {"nonce": None},
        {"nonce": None, "nonce_supported": False},
        {"exp": 1_000_000_000},
        {"exp": None},
        {"nbf": 4_000_000_000},
        {"sub": None},
        {"sub": ""},
        {"sub": "\0"},
    ],
    ids=json.dumps,
)
def test_a_token_with_a_wrong_claim_is_refused(
    site: Site, scripted: ScriptedProvider, claims: dict[str, Any]
) -> None:
    scripted.claims = claims
    assert refusal_of(site.try_provider(scripted)) == "invalid_token"
    assert not User.objects.exists()
    assert AuditRecord.objects.get().status == 401


@pytest.mark.parametrize("kind", ["another key", "no signature", "the secret", "no token"])
def test_a_token_that_the_provider_has_not_signed_is_refused(
    site: Site, scripted: ScriptedProvider, kind: str
) -> None:
    client = site.client()
    back = scripted.visit(client.get("/sso/login").url, "")
    claims, key_id = scripted.id_claims(), scripted.key.kid
    parts = (json.dumps(it).encode() for it in ({"alg": "none", "kid": key_id}, claims))
    scripted.replies["token"]["id_token"] = {
        "another key": jwt.encode({"alg": "ES256", "kid": key_id}, claims, ECKey.generate_key()),
        "no signature": "".join(f"{base64.urlsafe_b64encode(it).decode()}." for it in parts),
        "the secret": jwt.encode({"alg": "HS256", "kid": key_id}, claims, OctKey.generate_key()),
        "no token": None,
    }[kind]
    assert refusal_of(client.get(back)) == "invalid_token"


def test_what_names_another_issuer_or_subject_is_refused(
    site: Site, scripted: ScriptedProvider
) -> None:
    client = site.client()
    back = scripted.visit(client.get("/sso/login").url, "")
    assert refusal_of(client.get(f"{back}&iss=another")) == "invalid_token"
    scripted.claims = {"groups": None}
    scripted.replies["userinfo"] = {"sub": "boss", "groups": ["admins"]}
    assert refusal_of(site.try_provider(scripted)) == "invalid_token"
    scripted.replies["metadata"] = {"issuer": f"{scripted.issuer}/another"}
    assert refusal_of(site.try_provider(scripted)) == "provider_unavailable"


def test_the_same_subject_of_another_issuer_is_another_user(
    site: Site, scripted: ScriptedProvider, real_provider: RealProvider
) -> None:
    subject = real_provider.person(ADMINS)
    scripted.claims = {"sub": subject}
    earlier = site.by_provider(scripted)
    site.configure(oidc=real_provider.section())
    assert role_of(site.by_provider(real_provider, subject)) == "superuser"
    assert role_of(earlier) == "readonly"


@pytest.mark.parametrize(
    ("name", "claims"),
    [
        ("realm.roles", {"realm": {"roles": ["admins", 7]}}),
        ("urn:a.b/groups", {"urn:a.b/groups": "admins"}),
    ],
)
def test_the_groups_may_be_in_any_claim(
    site: Site, scripted: ScriptedProvider, name: str, claims: dict[str, Any]
) -> None:
    site.configure(oidc=scripted.section(groups_claim=name))
    scripted.claims = claims
    assert role_of(site.by_provider(scripted)) == "superuser"


def test_only_a_page_of_calamari_follows_the_login(site: Site, scripted: ScriptedProvider) -> None:
    assert site.try_provider(scripted, page="/administration?tab=a").url == "/administration?tab=a"
    for page in ("//127.0.0.2", "/\\127.0.0.2", "http://127.0.0.2", "/\t/x", "/a\nb", "/sso/login"):
        assert site.try_provider(scripted, page=page).url == "/", page


def test_the_login_is_recorded_and_no_secret_is_readable(
    site: Site, scripted: ScriptedProvider
) -> None:
    site.by_provider(scripted)
    last = AuditRecord.objects.latest("id")
    assert (last.user, last.path, last.status) == ("eve", "/sso/callback", 200)
    stored = str([*AuditRecord.objects.values(), *ExternalAccount.objects.values()])
    assert "the-code" not in stored
    assert "refresh-me" not in stored


def test_without_the_section_there_is_no_such_login(site: Site) -> None:
    assert site.client().get("/api/v2/auth/login").json() == {}
    assert site.client().get("/sso/login").status_code == 404
    assert site.client().get("/sso/callback").status_code == 404
