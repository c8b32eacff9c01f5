"""Roles and tokens that are limited to clusters, and users of single sign-on, on a release's demo.

The directory is a real slapd. The OpenID Connect provider is scripted, because a real one would not
know the stored refresh token years later.
"""

from __future__ import annotations

import configparser
import io
from collections.abc import Iterator
from contextlib import ExitStack, closing, contextmanager
from dataclasses import dataclass
from pathlib import Path
from urllib.parse import urlsplit

import ldap
import pytest

from calamari_demo import ports
from calamari_demo.api_client import ApiClient
from calamari_demo.errors import DemoError
from tests.sso import slapd
from tests.sso.scripted_provider import ScriptedProvider

from .used_server import PASSWORD, UsedServer, done

OTHER_CLUSTER = "00000000-0000-4000-8000-00000000beef"
ISSUER_PORT = 4508
"""In the stored rows."""
ADA = b"0f9a4f0e-5a1c-4f64-8b0e-1f2d3c4b5a69"
GRANTS = {"cluster": ["read"], "task": ["read"], "pool": ["read"], "rbd": ["read", "update"]}


def limit(used: UsedServer) -> None:
    """Each token is named after what it is limited to, and how."""
    admin, tokens = used.admin, used.secrets.setdefault("limited", {})
    for name, fsid in (("lena", used.fsid), ("elsa", OTHER_CLUSTER)):
        role = {"name": f"role of {name}", "grants": GRANTS, "clusters": [fsid]}
        done(admin.post("role", role))
        done(admin.post("user", {"username": name, "password": PASSWORD, "role": role["name"]}))
    for purpose, name, clusters in (
        ("role for this cluster", "lena", None),
        ("role for another cluster", "elsa", None),
        ("token for this cluster", "susan", [used.fsid]),
        ("token for another cluster", "susan", [OTHER_CLUSTER]),
        ("token for no cluster", "otto", []),
    ):
        asked = {"username": name, "password": PASSWORD, "name": purpose, "clusters": clusters}
        tokens[purpose] = done(admin.post("auth/token", asked))["token"]


@dataclass
class Providers:
    directory: slapd.Slapd
    ada: str
    """Her DN. She is an operator."""
    oidc: ScriptedProvider
    """It logs in eve, a reader."""

    @property
    def settings(self) -> str:
        parser, text = configparser.ConfigParser(interpolation=None), io.StringIO()
        parser.read_dict({"ldap": self.directory.section(), "oidc": self.oidc.section()})
        parser.write(text)
        return text.getvalue()

    def log_in_eve(self, client: ApiClient) -> None:
        client.get("auth/login")
        back = urlsplit(self.oidc.visit(client.get("/sso/login").headers["Location"], "eve"))
        assert client.get(f"{back.path}?{back.query}").headers["Location"] == "/"


@contextmanager
def providers(directory: Path) -> Iterator[Providers]:
    """They know the same people each time."""
    with ExitStack() as stack:
        band = ports.claim_band(8)
        stack.callback(band.release)
        server = slapd.Slapd(directory, band.start)
        stack.callback(server.stop)
        _, ada = server.person(slapd.OPERATORS, name="ada")
        same_id = [(ldap.MOD_REPLACE, "entryUUID", [ADA])]
        server.link.modify_ext_s(ada, same_id, [ldap.controls.RelaxRulesControl()])
        yield Providers(server, ada, stack.enter_context(closing(ScriptedProvider())))


def sign_on(used: UsedServer) -> None:
    """The stored calamari.conf names no provider: a test adds those that it has started."""
    config = used.directory / "calamari.conf"
    before = config.read_text()
    with providers(used.directory.parent / "slapd") as running:
        config.write_text(before + running.settings)
        used.restart_web()
        ada, eve = used.visitor(), used.visitor()
        ada.login("ada", slapd.PASSWORD)
        running.log_in_eve(eve)
        used.secrets["external"] = {
            name: done(client.post("auth/token", {"username": name}))["token"]
            for name, client in (("ada", ada), ("eve", eve))
        }
        used.ports[int(running.oidc.issuer.rpartition(":")[2])] = ISSUER_PORT
    config.write_text(before)


def mistype_a_password(used: UsedServer) -> None:
    with pytest.raises(DemoError, match="rita"):
        used.visitor().login("rita", "not her password")
