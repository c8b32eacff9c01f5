"""A mistyped line of [ldap] or [oidc] is reported, and stops nothing but that provider."""

from __future__ import annotations

import argparse

import pytest

from calamari_ctl.errors import CommandError
from calamari_ctl.sso import check
from calamari_rest.sso.identity import Unavailable
from calamari_rest.sso.options import LdapOptions, OidcOptions
from cthulhu.config import ConfigError

from .scripted_provider import ScriptedProvider
from .site import Site, role_of

pytestmark = pytest.mark.usefixtures("web_in_process")

FILE = """[oidc]  # see [ldap]
roles =
{}
    readonly = readers
[ldap]
  URL: ldap://127.0.0.1
  user_base = dc=a
  roles = superuser = cn=a #1

  # a comment
     readonly = cn=[b]
[calamari_web]
workers = 7  # a comment
"""


@pytest.mark.parametrize("line", ["hunter2", "= hunter2", "hunter2 # comment"])
def test_a_line_without_a_key_stops_only_its_provider(site: Site, line: str) -> None:
    site.path.write_text(FILE.format(line), newline="\r\n")
    site.reload()
    assert (site.config.web_workers, site.config.warnings) == (7, ())
    assert LdapOptions().roles == (("superuser", "cn=a #1"), ("readonly", "cn=[b]"))
    with pytest.raises(Unavailable, match=r"\[oidc\] line 3 is not KEY = VALUE") as raised:
        OidcOptions()
    assert "hunter2" not in str(raised.value)


def test_a_broken_header_of_the_next_section_is_not_taken_for_such_a_line(site: Site) -> None:
    site.path.write_text("[oidc]\nlabel = a\n[database\nurl = postgresql:///calamari\n")
    with pytest.raises(ConfigError, match=r"line +3"):
        site.reload()


def test_a_repeated_key_is_reported_and_logins_go_on(
    site: Site, scripted_provider: ScriptedProvider, capsys: pytest.CaptureFixture[str]
) -> None:
    site.configure(oidc=scripted_provider.section())
    site.path.write_text(f"{site.path.read_text()}Roles = read/write = readers\n")
    site.reload()
    with pytest.raises(CommandError):
        check(argparse.Namespace(user=None), site.config)
    assert "wrong: [oidc] roles is repeated in line 8" in capsys.readouterr().out
    assert role_of(site.by_provider(scripted_provider)) == "read/write"
