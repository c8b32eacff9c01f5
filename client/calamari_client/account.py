"""Logins, the default cluster, and the commands for users, roles and tokens."""

from __future__ import annotations

import argparse
import os
import socket
import sys
from dataclasses import replace
from typing import Any
from urllib.parse import urlsplit

from .client import Client
from .commands.arguments import argument, count, local, switch
from .commands.calls import Calls
from .commands.command import Command, command
from .commands.files import read_secret
from .commands.output import printable
from .commands.subjects import Subject
from .errors import BadSettings, ClientError, CommandError, NotAuthenticated
from .logins import Login, SavedLogins, find_login
from .rest_transport import tell

TOKEN_ID = 15
"""A token's first characters are its id."""


def login(options: argparse.Namespace, calls: Calls) -> Any:
    saved = SavedLogins()
    if not (options.url or os.environ.get("CALAMARI_URL") or saved.current):
        raise BadSettings(
            "Give the server's URL, such as https://calamari.example.com", field="url"
        )
    new = _server_at(options.url, options)  # a wrong URL shows before a password is typed
    new = replace(new, ca_file=new.ca_file and os.path.abspath(os.path.expanduser(new.ca_file)))
    anonymous = _client(new)
    if options.token:
        if options.username or options.read_only or options.expiry_hours:
            raise CommandError(
                "--token saves an existing token, and takes no options for a new one",
                code="invalid",
            )
        new = replace(new, token=read_secret("Token").strip(), created=False)
    else:
        body = {
            "username": options.username or _name(),
            "password": read_secret("Password"),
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


def use_cluster(options: argparse.Namespace, calls: Calls) -> Any:
    saved, url = SavedLogins(), find_login(None, None, None, None).url
    before = saved.clusters.pop(url, None)
    fsid = calls.find_cluster(options.name) if options.name is not None else before
    if fsid and not options.none:
        saved.clusters[url] = fsid
    if changed := (fsid := saved.clusters.get(url)) != before:
        saved.write()
    calls.changed = changed
    print(f"The default cluster is {fsid}" if fsid else "No default cluster is saved")
    if os.environ.get("CALAMARI_CLUSTER"):
        tell("warning: CALAMARI_CLUSTER takes precedence while it is set")
    return {"changed": changed, "fsid": fsid}


# fmt: off
LOGINS = Subject("", "", commands=[
    Command("login", help="Get a token with your name and password, and save it", run=login, arguments=(
        local("URL", "The server, such as https://calamari.example.com", nargs="?"),
        local("--username", "Your name. The password is asked for, or read from standard input"),
        switch("--token", "Save an existing token, which is asked for or read from standard input"),
        switch("--read-only", "Get a token that can only read"),
        local("--expiry-hours", "The token's lifetime, 30 days by default", count, metavar="N"),
        local("--ca-file", "Trust these PEM certificates, and no others", metavar="FILE"),
        switch("--allow-http", "Allow plain HTTP, on which others can read your password"))),
    Command("logout", help="Revoke the saved token, and forget it", run=logout, arguments=(
        local("URL", "The server, by default that of the last login", nargs="?"),
        switch("--keep-token", "Forget the token without revoking it"))),
    Command("whoami", help="Show the server, user and token in use", run=whoami)])
SUBJECTS = (
    Subject("", "", [Command("cluster use", help="Show or save the default cluster", arguments=(
        local("NAME", "The cluster's name or fsid", nargs="?", offers="cluster"),
        switch("--none", "Forget the default cluster")), run=use_cluster)]),
    Subject("user", "user"),
    Subject("role", "role"),
    Subject("token", "token", [command("create", "create", argument("USERNAME"))]),
    Subject("audit", "audit", [command("", "list"), command("list", "list")]),
)
# fmt: on
