"""Sessions and tokens follow the account: by default in 300 s, and an outage gets an hour more."""

from __future__ import annotations

from typing import Any

import pytest

from calamari_rest.models import ApiToken, AuditRecord

from .real_provider import RealProvider
from .scripted_provider import ScriptedProvider
from .site import ME, Site, role_of
from .slapd import AD, ADMINS, BASE, READERS, Slapd

pytestmark = [pytest.mark.slow, pytest.mark.blocking, pytest.mark.usefixtures("web_in_process")]


def logins(site: Site, session: Any) -> list[Any]:
    return [session, site.token_of(session)]


def roles(clients: list[Any]) -> set[str | None]:
    return {role_of(client) for client in clients}


@pytest.mark.parametrize("how", ["deleted", "replaced", "no group", "ppolicy", "nsAccountLock"])
def test_a_closed_entry_loses_session_and_token(site: Site, slapd: Slapd, how: str) -> None:
    site.configure(ldap=slapd.section())
    name, dn = slapd.person(READERS)
    both = logins(site, site.by_password(name))
    if how in ("deleted", "replaced"):
        slapd.link.delete_s(dn)
    if how == "replaced":
        slapd.person(READERS, name=name)
    elif how == "no group":
        slapd.leave(dn, READERS)
    elif how == "ppolicy":
        slapd.change(dn, pwdAccountLockedTime="000001010000Z")
    elif how == "nsAccountLock":
        slapd.change(dn, nsAccountLock="TRUE")
    site.after(301)
    assert roles(both) == {None}
    assert not ApiToken.objects.exists()
    assert AuditRecord.objects.filter(user=name, summary__endswith="tokens have ended").exists()


@pytest.mark.parametrize(
    "change", [{"userAccountControl": "514"}, {"accountExpires": "132000000000000000"}]
)
def test_so_does_one_that_active_directory_has_disabled(
    site: Site, slapd: Slapd, change: dict[str, str]
) -> None:
    site.configure(ldap=slapd.section(active_directory="true", user_base=AD, group_base=BASE))
    name, dn = slapd.windows_person(READERS)
    both = logins(site, site.by_password(name))
    site.after(301)
    assert roles(both) == {"readonly"}
    slapd.change(dn, **change)
    site.after(301)
    assert roles(both) == {None}
    assert site.try_password(name).status_code == 401


def test_an_open_account_goes_on_with_its_present_role(site: Site, slapd: Slapd) -> None:
    site.configure(ldap=slapd.section())
    name, dn = slapd.person(READERS, ADMINS)
    both = logins(site, site.by_password(name))
    slapd.leave(dn, ADMINS)
    site.after(100_000)
    assert roles(both) == {"readonly"}


@pytest.mark.parametrize("fault", ["down", "wrong base", "section removed"])
def test_an_outage_has_a_grace_time_and_deletes_nothing(
    site: Site, slapd: Slapd, sso_port: int, fault: str
) -> None:
    site.configure(ldap=slapd.section())
    both = logins(site, site.by_password(slapd.person(READERS)[0]))
    site.configure(
        ldap={
            "down": slapd.section(url=f"ldap://127.0.0.1:{sso_port + 7}"),
            "wrong base": slapd.section(user_base=f"ou=typo,{BASE}"),
            "section removed": {},
        }[fault]
    )
    site.after(3000)
    assert roles(both) == {"readonly"}
    site.after(901)
    assert roles(both) == {None}
    assert "has not confirmed" in both[1].get(ME).json()["detail"]
    site.configure(ldap=slapd.section())
    site.after(31)
    assert roles(both) == {"readonly"}


def test_rotating_refresh_tokens_follow_the_groups_until_the_account_is_closed(
    site: Site, real_provider: RealProvider
) -> None:
    site.configure(oidc=real_provider.section())
    subject = real_provider.person("readers")
    both = logins(site, site.by_provider(real_provider, subject))
    for group, role in (("operators", "read/write"), ("readers", "readonly")):
        real_provider.change(subject, groups=[group])
        site.after(4000)
        assert roles(both) == {role}
    real_provider.change(subject)
    site.after(301)
    assert roles(both) == {None}
    assert not ApiToken.objects.exists()


def test_a_token_that_is_refused_after_a_lost_reply_deletes_nothing(
    site: Site, scripted_provider: ScriptedProvider
) -> None:
    site.configure(oidc=scripted_provider.section())
    both = logins(site, site.by_provider(scripted_provider))
    scripted_provider.token_status = 504
    site.after(301)
    assert roles(both) == {"readonly"}
    scripted_provider.token_status = 400
    scripted_provider.replies["token"] = {"error": "invalid_grant"}
    site.after(31)
    assert roles(both) == {None}
    scripted_provider.token_status, scripted_provider.replies["token"] = 200, {}
    site.by_provider(scripted_provider)
    assert roles(both) == {"readonly"}


@pytest.mark.parametrize(
    "reply", [{"error": "invalid_client"}, {"id_token": None}, {"id_token": "a.b.c"}]
)
def test_a_refresh_that_says_nothing_of_the_account_is_an_outage(
    site: Site, scripted_provider: ScriptedProvider, reply: dict[str, Any]
) -> None:
    site.configure(oidc=scripted_provider.section())
    both = logins(site, site.by_provider(scripted_provider))
    scripted_provider.replies["token"] = reply
    site.after(301)
    assert roles(both) == {"readonly"}
    site.after(3600)
    assert roles(both) == {None}
    assert ApiToken.objects.exists()


def test_without_a_refresh_token_a_login_has_a_lifetime(
    site: Site, scripted_provider: ScriptedProvider
) -> None:
    site.configure(oidc=scripted_provider.section(lifetime_seconds="7200  # two hours"))
    scripted_provider.replies["token"] = {"refresh_token": None}
    both = logins(site, site.by_provider(scripted_provider))
    site.after(6000)
    assert roles(both) == {"readonly"}
    site.after(1201)
    assert roles(both) == {None}
