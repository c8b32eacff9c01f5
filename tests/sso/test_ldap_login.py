"""A password that is not a local user's is checked by the directory."""

from __future__ import annotations

import socket
from pathlib import Path

import pytest
from django.contrib.auth.models import User

from calamari_api.scopes import Permission, Scope
from calamari_rest.models import AuditRecord
from calamari_rest.roles import Role
from calamari_rest.sso.directory import ask
from calamari_rest.sso.options import LdapOptions
from tests.fixtures.web import in_process as local

from .daemon import make_certificate
from .site import JSON, ME, Site, role_of
from .slapd import AD, ADMINS, BASE, OPERATORS, PASSWORD, READERS, Slapd

pytestmark = [pytest.mark.slow, pytest.mark.blocking, pytest.mark.usefixtures("web_in_process")]


@pytest.fixture(autouse=True)
def _with_ldap(site: Site, slapd: Slapd) -> None:
    site.configure(ldap=slapd.section())


@pytest.mark.parametrize(
    ("groups", "role"),
    [
        ([READERS], "readonly"),
        ([READERS, OPERATORS], "read/write"),
        ([READERS, ADMINS], "superuser"),
    ],
)
def test_the_first_line_that_names_one_of_the_groups_gives_the_role(
    site: Site, slapd: Slapd, groups: list[str], role: str
) -> None:
    name, _ = slapd.person(*groups)
    me = site.by_password(name).get(ME).json()
    assert (me["username"], me["role"], me["source"]) == (name, role, "ldap")
    assert me["email"] == f"{name}@example.com"


def test_a_group_may_give_a_custom_role_but_not_one_that_is_missing(
    site: Site, slapd: Slapd
) -> None:
    site.configure(ldap=slapd.section(roles=f"team:a = {READERS}\nsuperuser = {ADMINS}"))
    name, _ = slapd.person(READERS, ADMINS)
    assert site.try_password(name).json()["detail"] == "The role team:a does not exist"
    local.make_role("team:a", {Scope.METRICS: frozenset({Permission.READ})})
    assert role_of(site.by_password(name)) == "team:a"


def test_groups_count_through_other_groups_even_in_a_circle(site: Site, slapd: Slapd) -> None:
    name, _ = slapd.person()
    unix = slapd.add(f"cn=u-{name},{BASE}", objectClass="posixGroup", gidNumber="7", memberUid=name)
    inner = slapd.add(f"cn=i-{name},{BASE}", objectClass="groupOfUniqueNames", uniqueMember=unix)
    outer = slapd.add(f"cn=o-{name},{BASE}", objectClass="groupOfNames", member=inner)
    slapd.change(inner, uniqueMember=[unix, outer])
    slapd.join(outer, OPERATORS)
    assert role_of(site.by_password(name)) == "read/write"


def test_without_a_mapped_group_there_is_no_login_and_no_user(site: Site, slapd: Slapd) -> None:
    reply = site.try_password(slapd.person()[0])
    assert (reply.status_code, reply.json()["code"]) == (403, "no_role")
    assert not User.objects.exists()


def test_a_wrong_or_empty_password_is_refused(site: Site, slapd: Slapd) -> None:
    name, _ = slapd.person(ADMINS)
    replies = [site.try_password(name, password) for password in ("wrong", " ", "", "\0")]
    assert [reply.status_code for reply in replies] == [401, 401, 400, 400]
    assert ask(LdapOptions(), lambda directory: directory.log_in(name, "")) is None


@pytest.mark.parametrize("pattern", ["*", "{}*", "{})(uid=*", "*)(|(uid={}", "{}\\", "{})", "({}"])
def test_a_filter_character_in_a_name_matches_nobody(
    site: Site, slapd: Slapd, pattern: str
) -> None:
    name, _ = slapd.person(ADMINS)
    assert site.try_password(pattern.format(name)).status_code == 401


def test_a_name_that_two_entries_have_is_refused(site: Site, slapd: Slapd) -> None:
    name, _ = slapd.person(ADMINS)
    slapd.person(READERS, name=name)
    assert site.try_password(name).status_code == 401


def test_the_filter_keeps_others_out(site: Site, slapd: Slapd) -> None:
    site.configure(ldap=slapd.section(user_filter="title=staff"))
    name, dn = slapd.person(READERS)
    assert site.try_password(name).status_code == 401
    slapd.change(dn, title="staff")
    assert role_of(site.by_password(name)) == "readonly"


def test_guesses_in_any_spelling_lock_out_and_are_in_the_audit_trail(
    site: Site, slapd: Slapd
) -> None:
    name, _ = slapd.person(READERS)
    # slapd takes a full-width letter for the plain one
    assert site.try_password(name.replace("a", "\uff41", 1)).status_code == 401
    for number in range(5):
        site.try_password(name.upper(), "wrong")
        site.try_password(f"domain{number}\\{name}", "wrong")
    assert site.try_password(name).json()["code"] == "locked_out"
    last = AuditRecord.objects.latest("id")
    assert (last.user, last.status) == (name, 429)
    assert "correct" not in last.body


def test_a_password_makes_a_token_without_a_session(site: Site, slapd: Slapd) -> None:
    body = {"username": slapd.person(OPERATORS)[0], "password": PASSWORD}
    token = site.client().post("/api/v2/auth/token", body, JSON).json()["token"]
    assert role_of(site.client(Authorization=f"Token {token}")) == "read/write"


def test_a_local_name_is_never_the_directorys(site: Site, slapd: Slapd) -> None:
    name, _ = slapd.person(READERS)
    owner = local.make_user(name, Role.SUPERUSER)
    assert site.try_password(name).status_code == 401
    assert site.by_password(name, local.PASSWORD).get(ME).json()["id"] == owner.pk
    other = site.by_password(f"any\\{name}").get(ME).json()
    assert (other["username"], other["role"]) == (f"{name}+ldap", "readonly")


def test_a_renamed_entry_keeps_its_user_and_a_reused_name_gets_another(
    site: Site, slapd: Slapd
) -> None:
    name, dn = slapd.person(ADMINS)
    first = site.by_password(name).get(ME).json()
    slapd.change(dn, uid=f"{name}-married")
    slapd.person(READERS, name=name)
    assert site.by_password(f"{name}-married").get(ME).json() == first
    assert site.by_password(name).get(ME).json()["username"] == f"{name}+ldap"


def test_active_directory_knows_a_user_by_three_names(site: Site, slapd: Slapd) -> None:
    site.configure(ldap=slapd.section(active_directory="yes", user_base=AD, group_base=BASE))
    name, _ = slapd.windows_person(OPERATORS)
    for typed in (name.lower(), f"CORP\\{name}", f"{name}.Hopper@corp.example.com"):
        assert role_of(site.by_password(typed)) == "read/write"
    assert [user.username for user in User.objects.all()] == [name]


def test_a_referral_is_not_followed(site: Site, slapd: Slapd) -> None:
    with socket.create_server(("127.0.0.1", 0)) as other:
        unit = slapd.add(f"ou=o{other.getsockname()[1]},{BASE}", objectClass="organizationalUnit")
        url = f"ldap://127.0.0.1:{other.getsockname()[1]}/{BASE}"
        slapd.add(f"ou=away,{unit}", objectClass=["referral", "extensibleObject"], ref=url)
        site.configure(ldap=slapd.section(user_base=BASE))
        assert role_of(site.by_password(slapd.person(READERS)[0])) == "readonly"
        other.setblocking(False)
        with pytest.raises(BlockingIOError):
            other.accept()


def test_tls_needs_the_right_authority_and_name(site: Site, slapd: Slapd, tmp_path: Path) -> None:
    name, _ = slapd.person(READERS)
    stranger, _ = make_certificate(tmp_path)
    for url, ca_file, status in (
        (slapd.tls_url, slapd.ca_file, 200),
        (slapd.url, slapd.ca_file, 200),
        (slapd.tls_url, stranger, 503),
        (slapd.url, stranger, 503),
        (slapd.tls_url, "", 503),
        (slapd.misnamed_url, slapd.ca_file, 503),
    ):
        site.configure(ldap=slapd.section(url=url, ca_file=str(ca_file)))
        assert site.try_password(name).status_code == status, (url, ca_file)


def test_the_next_server_answers_for_one_that_is_down(
    site: Site, slapd: Slapd, sso_port: int
) -> None:
    site.configure(ldap=slapd.section(url=f"ldap://127.0.0.1:{sso_port + 7}, {slapd.url}"))
    assert role_of(site.by_password(slapd.person(READERS)[0])) == "readonly"


@pytest.mark.parametrize("mistake", [{"bind_password": "wrong"}, {"user_fitler": "(a=b)"}])
def test_wrong_settings_stop_no_local_user_and_lock_out_nobody(
    site: Site, slapd: Slapd, mistake: dict[str, str]
) -> None:
    name, _ = slapd.person(READERS)
    local.make_user("root", Role.SUPERUSER)
    site.configure(ldap=slapd.section(**mistake))
    assert {site.try_password(name).json()["code"] for _ in range(11)} == {"provider_unavailable"}
    assert role_of(site.by_password("root", local.PASSWORD)) == "superuser"
    site.configure(ldap=slapd.section())
    assert role_of(site.by_password(name)) == "readonly"
