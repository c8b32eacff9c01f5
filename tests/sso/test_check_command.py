"""`calamari-ctl sso check` names each thing that is wrong."""

from __future__ import annotations

import argparse
import os
import subprocess
import sys
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path

import pytest

from calamari_ctl.errors import CommandError
from calamari_ctl.sso import check
from calamari_rest.roles import Role
from calamari_rest.sso.identity import Unavailable
from calamari_rest.sso.options import OidcOptions
from tests.fixtures.web.in_process import make_user

from .real_provider import RealProvider
from .site import Site
from .slapd import BASE, MANAGER_PASSWORD, READERS, Slapd

pytestmark = [pytest.mark.slow, pytest.mark.rotating, pytest.mark.usefixtures("web_in_process")]
Said = Callable[..., str]


@pytest.fixture
def said(site: Site, capsys: pytest.CaptureFixture[str]) -> Said:
    make_user("root", Role.SUPERUSER)

    def run(user: str | None = None, **sections: dict[str, str]) -> str:
        site.configure(**sections)
        with suppress(CommandError):
            check(argparse.Namespace(user=user), site.config)
        return capsys.readouterr().out

    return run


def test_good_settings_work_and_a_user_is_shown(
    said: Said, site: Site, slapd: Slapd, real_provider: RealProvider
) -> None:
    name, _ = slapd.person(READERS)
    out = said(name, ldap=slapd.section(), oidc=real_provider.section())
    assert f"[ldap] {name}: role readonly\n  group {READERS}\n[ldap] works\n" in out
    assert out.endswith("[oidc] works\n")
    assert site.config.warnings == ()
    subject = real_provider.person("operators")
    site.by_provider(real_provider, subject)
    assert "role read/write\n  group operators\n" in said(subject, oidc=real_provider.section())


@pytest.mark.parametrize(
    ("mistake", "words"),
    [
        ({"url": "127.0.0.1:389"}, "is not like ldaps://host[:port]"),
        ({"bind_password": "x"}, "binding as bind_dn: Invalid credentials"),
        ({"bind_password": ""}, "bind_dn and bind_password (or bind_password_file) go together"),
        ({"user_base": f"ou=typo,{BASE}"}, "user_base or user_filter: No such object"),
        ({"user_base": "example.com"}, "user_base: 'example.com' is not a DN"),
        ({"user_filter": "(a=b"}, "user_base or user_filter: Bad search filter"),
        ({"active_directory": "true"}, "no entry below user_base matches (&(sAMAccountName=*)"),
        ({"id_attribute": "nsUniqueId"}, "has no nsUniqueId that bind_dn may read"),
        ({"group_base": f"ou=people,{BASE}"}, f"{READERS} is not below group_base"),
        ({"roles": "readonly = readers"}, "roles: 'readers' is not a DN"),
        ({"roles": f"readonly = cn=typo,{BASE}"}, f"roles: cn=typo,{BASE}: No such object"),
        ({"roles": f"admin = {READERS}"}, "there is no role 'admin'"),
        ({"superuser": READERS}, "superuser is unknown (the lines of `roles` must be indented)"),
    ],
)
def test_a_mistake_in_ldap_is_named(
    said: Said, slapd: Slapd, mistake: dict[str, str], words: str
) -> None:
    slapd.person()
    out = said(ldap=slapd.section(**mistake))
    assert words in out
    assert "works" not in out


def test_each_server_is_tested(said: Said, slapd: Slapd, sso_port: int) -> None:
    slapd.person()
    urls = f"{slapd.url} ldap://127.0.0.1:{sso_port + 7} {slapd.misnamed_url}"
    down, misnamed = said(ldap=slapd.section(url=urls, ca_file=str(slapd.ca_file))).splitlines()
    assert "Can't contact LDAP server" in down
    assert "certificate" in misnamed


def test_start_tls_succeeds_every_time(said: Said, slapd: Slapd) -> None:
    """It follows a search, which a busy slapd has not quite finished in one of ten cases."""
    slapd.person()
    section = slapd.section(ca_file=str(slapd.ca_file))
    assert {said(ldap=section) for _ in range(40)} == {"[ldap] works\n"}


def test_a_mistake_in_oidc_is_named(said: Said, real_provider: RealProvider) -> None:
    issuer = real_provider.issuer
    for mistake, words in (
        ({"client_secret": "x"}, "client_id and client_secret: invalid_client"),
        ({"issuer": f"{issuer}/"}, f"issuer must be exactly '{issuer}'"),
        ({"issuer": f"{issuer}/realm"}, "404"),
        ({"ca_file": ""}, "certificate verify failed"),
    ):
        assert words in said(oidc=real_provider.section(**mistake))


def test_all_mistakes_of_a_section_are_named_at_once(site: Site, tmp_path: Path) -> None:
    missing = str(tmp_path / "missing")
    written = {"issuer": "http://idp.invalid", "recheck_seconds": "5m", "roles": "admins"}
    site.configure(oidc=written | {"client_secret_file": missing, "ca_file": str(site.path)})
    with pytest.raises(Unavailable) as raised:
        OidcOptions()
    keys = {problem.split()[1] for problem in raised.value.args}
    assert keys == {*written, "client_secret_file", "ca_file", "client_id"}


def test_a_secret_is_readable_by_the_web_process_and_not_by_everybody(
    said: Said, slapd: Slapd, tmp_path: Path
) -> None:
    slapd.person()
    file = tmp_path / "secret"
    file.write_text(f"{MANAGER_PASSWORD}\n")
    section = slapd.section(bind_password="", bind_password_file=str(file))
    file.chmod(0o644)
    assert said(ldap=section) == f"wrong: [ldap] everybody can read the secret in {file}\n"
    file.chmod(0o600)
    assert said(ldap=section) == "[ldap] works\n"
    if os.geteuid() == 0:
        assert "Permission denied" in said(ldap=section, calamari={"user": "nobody"})


def test_it_asks_for_a_local_superuser(
    site: Site, slapd: Slapd, capsys: pytest.CaptureFixture[str]
) -> None:
    slapd.person()
    site.configure(ldap=slapd.section())
    with pytest.raises(CommandError, match=r"^1 problem$"):
        check(argparse.Namespace(user=None), site.config)
    assert "No local superuser" in capsys.readouterr().out


def test_the_libraries_load_only_on_use_and_a_missing_one_is_named() -> None:
    program = """
import sys, django
django.setup()
import calamari_ctl.main, calamari_web.urls, calamari_rest.sso.recheck
assert not {"ldap", "authlib", "joserfc"} & sys.modules.keys()
sys.modules["ldap"] = None
import calamari_rest.sso.directory
"""
    ended = subprocess.run([sys.executable, "-c", program], capture_output=True, text=True)
    assert "[ldap] needs python-ldap" in ended.stderr.splitlines()[-1]
