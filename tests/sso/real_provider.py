"""Node's oidc-provider, a certified implementation (provider/server.mjs)."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any
from urllib.parse import urljoin

import requests

from .daemon import Daemon

CLIENT_SECRET = "s #e ;c:r+e%t"
ADMINS = "/Ceph Admins #1: a=b, c"
ROLES = f"superuser = {ADMINS}\nread/write = operators\nreadonly = readers"


class RealProvider(Daemon):
    def __init__(self, directory: Path, port: int, calamari_url: str) -> None:
        super().__init__(directory, port, ["node", Path(__file__).parent / "provider/server.mjs"])
        # To the browser, another site than Calamari's 127.0.0.1
        self.issuer = f"https://localhost:{port}"
        client = {
            "client_id": "calamari",
            "client_secret": CLIENT_SECRET,
            "redirect_uris": [f"{calamari_url}/sso/callback"],
        }
        clients = [
            client,
            client | {"client_id": "no-groups", "scope": "openid profile email offline_access"},
            client | {"client_id": "no-offline", "scope": "openid profile email groups"},
        ]
        settings = {"port": port, "issuer": self.issuer, "certificate": str(self.certificate)}
        (directory / "settings.json").write_text(json.dumps(settings | {"clients": clients}))
        self._accounts: dict[str, Any] = {}
        self.start()

    def section(self, **changes: str) -> dict[str, str]:
        """[oidc] for this provider."""
        return {
            "issuer": self.issuer,
            "client_id": "calamari",
            "client_secret": CLIENT_SECRET,
            "ca_file": str(self.ca_file),
            "roles": ROLES,
            "timeout_seconds": "60",
        } | changes

    def person(self, *groups: str, name: str = "") -> str:
        """The `sub` of a new one, which is also the name unless one is given."""
        subject = f"alan{len(self._accounts)}"
        claims = {"preferred_username": name or subject, "email": "alan@example.com"}
        self.change(subject, **claims, groups=groups)
        return subject

    def change(self, subject: str, **claims: Any) -> None:
        """Without claims, the account is closed."""
        self._accounts[subject] = self._accounts.get(subject, {}) | claims if claims else None
        new = self.directory / "accounts.new"
        new.write_text(json.dumps(self._accounts))
        new.replace(self.directory / "accounts.json")

    def visit(self, url: str, subject: str) -> str:
        """Log in as a browser would; the address that it is sent back to."""
        with requests.Session() as browser:
            browser.trust_env, browser.verify = False, str(self.ca_file)
            while url.startswith(self.issuer):
                method = "POST" if "/interaction/" in url else "GET"
                form = {"account": subject} if method == "POST" else None
                reply = browser.request(method, url, data=form, allow_redirects=False)
                assert reply.is_redirect, reply.text
                url = urljoin(url, reply.headers["Location"])
        return url
