"""`calamari-ctl sso`: test the settings of single sign-on."""

from __future__ import annotations

import argparse
import os
import pwd
import stat
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from typing import TYPE_CHECKING

from calamari_client.commands.parsers import Parser
from cthulhu.config import Config

from .common import add_command
from .errors import CommandError

if TYPE_CHECKING:
    from calamari_rest.sso.options import LdapOptions, OidcOptions


def check(options: argparse.Namespace, config: Config) -> None:
    from calamari_rest.accounts import local_users
    from calamari_rest.sso.options import configured

    if not configured():
        raise CommandError(f"{config.path} has neither [ldap] nor [oidc]")
    problems = []
    superusers = local_users().filter(is_superuser=True, is_active=True)
    if not any(user.has_usable_password() for user in superusers):
        problems.append("No local superuser can log in while the provider is down")
    for source in configured():
        found = list(dict.fromkeys(_problems(source, config, options.user)))
        if not found:
            print(f"[{source}] works")
        problems += found
    for problem in problems:
        print(f"wrong: {problem}")
    if problems:
        raise CommandError(f"{len(problems)} problem{'s' if problems[1:] else ''}")


def _problems(source: str, config: Config, user: str | None) -> Iterator[str]:
    from calamari_rest.roles import role_named
    from calamari_rest.sso.identity import Unavailable
    from calamari_rest.sso.options import LDAP, LdapOptions, OidcOptions

    yield from (warning for warning in config.warnings if warning.startswith(f"[{source}]"))
    try:
        with _as_web_user(config):
            options = LdapOptions() if source == LDAP else OidcOptions()
        if options.secret_file and options.secret_file.stat().st_mode & stat.S_IROTH:
            yield f"[{source}] everybody can read the secret in {options.secret_file}"
        for role, _ in options.roles:
            if role_named(role) is None:
                yield f"[{source}] roles: there is no role {role!r} (a line is ROLE = GROUP)"
        if isinstance(options, LdapOptions):
            yield from _ldap_problems(options, user)
        else:
            yield from _oidc_problems(options, config, user)
    except Unavailable as error:
        yield from error.args


@contextmanager
def _as_web_user(config: Config) -> Iterator[None]:
    """Root can read files that the web process cannot."""
    user_id = config.user_id
    if user_id is None or os.geteuid() != 0:
        yield
        return
    group, groups = os.getegid(), os.getgroups()
    own_group = pwd.getpwuid(user_id).pw_gid
    os.initgroups(config.user, own_group)
    os.setegid(own_group)
    os.seteuid(user_id)
    try:
        yield
    finally:
        os.seteuid(0)
        os.setegid(group)
        os.setgroups(groups)


def _ldap_problems(options: LdapOptions, user: str | None) -> Iterator[str]:
    from calamari_rest.accounts import local_users
    from calamari_rest.sso.directory import Directory, ask
    from calamari_rest.sso.identity import Unavailable

    for url in options.urls:
        try:
            yield from ask(options, Directory.problems, only=url)
        except Unavailable as error:
            yield from error.args
    if user is None:
        return
    identity = ask(options, lambda directory: directory.by_name(user))
    if identity is None:
        print(f"[ldap] {user}: no open account has this name, or several have")
    else:
        _show(f"[ldap] {user}", identity.groups, identity.role)
    if local_users().filter(username__iexact=user).exists():
        print(f"[ldap] {user} is also a local user, so a login with this name is local")


def _oidc_problems(options: OidcOptions, config: Config, user: str | None) -> Iterator[str]:
    from django.utils import timezone

    from calamari_rest.models import ExternalAccount
    from calamari_rest.sso.oidc import Provider
    from calamari_rest.sso.options import OIDC, is_loopback
    from calamari_rest.sso.views import CALLBACK, UNCHECKED

    if user is not None:
        account = ExternalAccount.objects.filter(source=OIDC, user__username=user).first()
        if account is None:
            print(f"[oidc] {user}: no such user; the audit trail has the groups of refused logins")
        else:
            title = f"[oidc] {user}, as of {account.answered:%Y-%m-%d %H:%M} UTC"
            _show(title, account.groups, options.role_for(account.groups))
    provider = Provider(options)
    named = (host for host in config.allowed_hosts if host[0] not in "*.")
    host = next((it for it in named if not is_loopback(f"//{it}")), "calamari.example.com")
    redirect_uri = (config.public_url or f"https://{host}") + CALLBACK
    print(f"[oidc] the provider must know the redirect URI, such as {redirect_uri}")
    yield from provider.problems(redirect_uri)
    if scope := next((it for it in provider.scopes if not provider.refuses(it, redirect_uri)), ""):
        print(f"[oidc] scopes: {scope}")
    else:
        yield f"[oidc] the provider refuses this client the scopes {provider.scopes[-1]}"
    if options.relogin:
        print(f"[oidc] sessions and tokens need a login every {options.relogin:.0f} s")
    unchecked = ExternalAccount.objects.filter(
        source=OIDC, credential="", trusted_until__gt=timezone.now()
    )
    if names := sorted(unchecked.values_list("user__username", flat=True)):
        print(f"warning: [oidc] {UNCHECKED}: {', '.join(names)}")


def _show(title: str, groups: Sequence[str], role: str | None) -> None:
    print(f"{title}: role {role or 'none'}")
    for group in groups:
        print(f"  group {group}")


def add_commands(parser: Parser) -> None:
    inner = parser.add_command("sso", "Single sign-on by LDAP or OpenID Connect")
    text = "Test [ldap] and [oidc] of calamari.conf against the providers"
    added = add_command(inner, "check", check, text, audited=False)
    added.add_argument("--user", help="Also show the groups and the role of this user")
