"""Calamari's web application with single sign-on, without cthulhu."""

from __future__ import annotations

import configparser
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from datetime import timedelta
from pathlib import Path
from typing import Any
from urllib.parse import parse_qs, urlsplit

from django.db.models import F
from django.test import Client

from calamari_demo.server import CalamariServer
from calamari_rest.auth_cache import auth_cache
from calamari_rest.models import ExternalAccount
from calamari_rest.sso.options import LDAP, LdapOptions, OidcOptions, configured
from calamari_rest.sso.recheck import recheck_due
from cthulhu.config import Config

from .slapd import PASSWORD

JSON = "application/json"
ME = "/api/v2/user/me"


class Site:
    """In the test's process, where the test decides when time passes."""

    def __init__(self, settings: Any, directory: Path, port: int) -> None:
        self._settings = settings
        self._port = port
        self.path = directory / "calamari.conf"
        self.path.touch(0o600)

    def configure(self, **sections: Mapping[str, str]) -> None:
        parser = configparser.ConfigParser(interpolation=None)
        parser.read_dict(sections)
        with self.path.open("w") as file:
            parser.write(file)
        self.reload()

    def reload(self) -> None:
        self._settings.CONFIG = self.config = Config.load(self.path)
        self._settings.CALAMARI_SIGN_ON = self.config.sign_on

    def client(self, **headers: str) -> Client:
        return Client(headers={"Host": f"127.0.0.1:{self._port}", **headers})

    def try_password(self, name: str, password: str = PASSWORD) -> Any:
        body = {"username": name, "password": password}
        return self.client().post("/api/v2/auth/login", body, JSON)

    def by_password(self, name: str, password: str = PASSWORD) -> Client:
        reply = self.try_password(name, password)
        assert reply.status_code == 200, reply.json()
        return reply.client

    def try_provider(self, provider: Any, subject: str = "", page: str = "/") -> Any:
        """The last reply of Calamari, a redirect."""
        client = self.client()
        reply = client.get("/sso/login", {"next": page})
        while reply.url.startswith(provider.issuer):
            reply = client.get(provider.visit(reply.url, subject))
        return reply

    def by_provider(self, provider: Any, subject: str = "") -> Client:
        reply = self.try_provider(provider, subject)
        assert reply.url == "/"
        return reply.client

    def token_of(self, session: Client) -> Client:
        name = session.get(ME).json()["username"]
        reply = session.post("/api/v2/auth/token", {"username": name}, JSON)
        assert reply.status_code == 201, reply.json()
        return self.client(Authorization=f"Token {reply.json()['token']}")

    def age(self, seconds: float) -> None:
        times = ("answered", "next_check", "trusted_until")
        ExternalAccount.objects.update(**{it: F(it) - timedelta(seconds=seconds) for it in times})
        auth_cache.clear()

    def after(self, seconds: float) -> None:
        """That much later, and after a pass of the background check."""
        self.age(seconds)
        for source in configured():
            recheck_due(source, LdapOptions() if source == LDAP else OidcOptions())
        auth_cache.clear()


def role_of(client: Any) -> str | None:
    """None: it is refused."""
    reply = client.get(ME)
    assert reply.status_code in (200, 403)
    return reply.json().get("role")


def refusal_of(reply: Any) -> str:
    """What the login page is told; nobody is logged in."""
    assert role_of(reply.client) is None
    target = urlsplit(reply.url)
    assert target.path == "/login"
    return parse_qs(target.query)["refused"][0]


@contextmanager
def web_server(
    directory: Path, port: int, sections: Mapping[str, Mapping[str, str]], workers: int
) -> Iterator[CalamariServer]:
    settings = {"calamari_web": {"workers": str(workers)}, **sections}
    server = CalamariServer(directory, port, directory / "no-salt", settings)
    try:
        server.configure()
        server.initialize()
        server.launch("web")
        server.wait_ready("web")
        yield server
    finally:
        server.stop()
