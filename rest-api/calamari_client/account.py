"""`calamari login`, `logout` and `whoami`."""

from __future__ import annotations

import argparse
import os
import socket
import sys
from dataclasses import replace
from getpass import getpass
from typing import Any
from urllib.parse import urlsplit

from .client import Client
from .commands.arguments import number
from .commands.calls import Calls
from .commands.output import printable
from .commands.parsers import Group, add_command
from .errors import BadSettings, ClientError, CommandError, NotAuthenticated
from .logins import Login, SavedLogins, find_login
from .rest_transport import tell

TOKEN_ID = 15
"""A token's first characters are its id."""


def login(options: argparse.Namespace, calls: Calls) -> Any:
    saved = SavedLogins()
    new = _server_at(options.url, options)  # a wrong URL shows before a password is typed
    new = replace(new, ca_file=new.ca_file and os.path.abspath(os.path.expanduser(new.ca_file)))
    anonymous = _client(new)
    if options.token:
        if options.username or options.read_only or options.expiry_hours:
            raise CommandError("--token takes an existing token as it is", code="invalid")
        new = replace(new, token=_secret("Token").strip(), created=False)
    else:
        body = {
            "username": options.username or _name(),
            "password": _secret("Password"),
            "name": f"calamari on {socket.gethostname()}"[:100],
            "read_only": options.read_only,
        }
        if options.expiry_hours is not None:
            body["expiry_hours"] = options.expiry_hours
        new = replace(new, token=anonymous.post("auth/token", body).data["token"], created=True)
    me, former = _whoami(_client(new)), saved.logins.get(new.url)
    saved.add(new)
    calls.changed = True
    if former and former.created and former.token != new.token:
        try:
            _revoke(replace(new, token=former.token))
        except ClientError as error:
            tell(f"warning: the former token {former.token[:TOKEN_ID]} stays valid: {error}")
    if os.environ.get("CALAMARI_TOKEN") or os.environ.get("CALAMARI_URL"):
        tell("warning: CALAMARI_URL and CALAMARI_TOKEN take precedence while they are set")
    return me


def _server_at(url: str | None, options: argparse.Namespace) -> Login:
    found = find_login(url, "", options.ca_file, options.allow_http or None)
    client = _client(found)
    client.get("auth/login")
    return replace(found, url=urlsplit(found.url)._replace(path=client.prefix).geturl())


def logout(options: argparse.Namespace, calls: Calls) -> None:
    """Never the token of the environment, which other jobs may share."""
    saved = SavedLogins()
    named = options.url or os.environ.get("CALAMARI_URL") or saved.current
    if not named or not (found := saved.logins.get(find_login(named, "", None, None).url)):
        print("No login is saved")
        return
    if not options.keep_token:
        try:
            _revoke(found)
        except ClientError as error:
            error.detail += ". The token stays valid and saved; --keep-token only forgets it"
            raise
    saved.remove(found.url)
    calls.changed = True
    print(
        f"Logged out of {found.url}; the token {'stays valid' if options.keep_token else 'is revoked'}"
    )


def whoami(options: argparse.Namespace, calls: Calls) -> Any:
    return _whoami(Client(progress=tell))


def _whoami(client: Client) -> dict[str, Any]:
    user, url = client.get("user/me"), client.login.url
    ours = client.login.token[:TOKEN_ID]
    token: dict[str, Any] = next(
        (row for row in client.rows("auth/token") if row["id"] == ours), {}
    )
    limits = [
        f"role {user['role']}",
        token.get("read_only") and "read-only token",
        token.get("clusters") and f"only for {', '.join(token['clusters'])}",
        token.get("expiry") and f"until {token['expiry'][:19]}Z",
    ]
    print(printable(f"{user['username']} at {url} ({', '.join(filter(None, limits))})"))
    return {"url": url, "user": user, "token": token}


def _client(to: Login) -> Client:
    """Somebody waits at the terminal, so it does not retry."""
    return Client(
        to.url, to.token, ca_file=to.ca_file, allow_http=to.allow_http, timeout=30, retry_for=0
    )


def _revoke(of: Login) -> None:
    try:
        _client(of).delete(f"auth/token/{of.token[:TOKEN_ID]}")
    except NotAuthenticated:
        return  # expired, or revoked already


def _name() -> str:
    if not sys.stdin.isatty():
        raise BadSettings("Without a terminal, give --username or --token", field="username")
    print("User name: ", end="", file=sys.stderr, flush=True)
    return sys.stdin.readline().strip()


def _secret(what: str) -> str:
    try:
        typed = getpass(f"{what}: ") if sys.stdin.isatty() else sys.stdin.readline().rstrip("\r\n")
    except EOFError:
        typed = ""
    if not typed.strip():
        raise BadSettings(f"The {what.lower()} is empty", field=what.lower())
    return typed


def add_commands(group: Group) -> None:
    text = "Get a token with your name and password, and save it"
    made = add_command(group, "login", login, text, False)
    made.add_argument("url", nargs="?", help="such as https://calamari.example.com")
    made.add_argument("--username", help="the password is asked for, or read from stdin")
    text = "save an existing token instead, which is asked for or read from stdin"
    made.add_argument("--token", action="store_true", help=text)
    made.add_argument("--read-only", action="store_true", help="get a token that can only read")
    made.add_argument("--expiry-hours", type=number, metavar="N", help="30 days by default")
    made.add_argument(
        "--ca-file", metavar="FILE", help="trust these PEM certificates, and no others"
    )
    made.add_argument("--allow-http", action="store_true", help="also without encryption")
    made = add_command(group, "logout", logout, "Revoke the saved token, and forget it", False)
    made.add_argument("url", nargs="?", help="by default that of the last login")
    made.add_argument("--keep-token", action="store_true", help="only forget it")
    add_command(group, "whoami", whoami, "Show the server, user and token in use", False)
