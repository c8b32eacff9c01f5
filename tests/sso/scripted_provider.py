"""A provider of our own, for the replies that no real one gives."""

from __future__ import annotations

import json
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any
from urllib.parse import parse_qs, urlsplit

from joserfc import jwt
from joserfc.jwk import ECKey


class ScriptedProvider:
    """By itself it logs in `eve`, a reader."""

    def __init__(self) -> None:
        self.key = ECKey.generate_key(auto_kid=True)
        self.claims: dict[str, Any] = {}
        """Changes to the ID token; None removes a claim."""
        self.replies: dict[str, dict[str, Any]] = {"metadata": {}, "token": {}, "userinfo": {}}
        """The same for these replies."""
        self.token_status = 200
        self._published = self.key.as_dict(private=False)
        self.asked: dict[str, str] = {}
        """The query of the last login."""
        self._nonce = ""
        provider = self

        class Handler(BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                self.rfile.read(int(self.headers.get("Content-Length", 0)))
                path = self.path.removeprefix(urlsplit(provider.issuer).path)
                self.send_response(provider.token_status if path == "/token" else 200)
                self.send_header("Content-Type", "application/json")
                self.end_headers()
                self.wfile.write(json.dumps(provider._reply(path)).encode())

            do_POST = do_GET

            def log_message(self, *_: Any) -> None:
                pass

        self._server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        self.issuer = f"http://127.0.0.1:{self._server.server_port}"
        threading.Thread(target=self._server.serve_forever, args=(0.01,), daemon=True).start()

    def close(self) -> None:
        self._server.shutdown()
        self._server.server_close()

    def section(self, **changes: str) -> dict[str, str]:
        roles = "superuser = admins\nreadonly = readers"
        fixed = {"client_id": "calamari", "timeout_seconds": "60"}
        return {"issuer": self.issuer, "roles": roles} | fixed | changes

    def visit(self, url: str, subject: str) -> str:
        self.asked = asked = {
            name: value for name, (value,) in parse_qs(urlsplit(url).query).items()
        }
        self._nonce = asked["nonce"]
        return f"{asked['redirect_uri']}?code=the-code&state={asked['state']}"

    def id_claims(self) -> dict[str, Any]:
        now = int(time.time())
        usual = {"iss": self.issuer, "sub": "eve", "aud": "calamari", "nonce": self._nonce}
        usual |= {"iat": now, "exp": now + 600, "preferred_username": "eve", "groups": ["readers"]}
        return _changed(usual, self.claims)

    def _reply(self, path: str) -> dict[str, Any]:
        if path == "/keys":
            return {"keys": [self._published]}
        if path == "/userinfo":
            return _changed({"sub": "eve"}, self.replies["userinfo"])
        if path == "/token":
            header = {"alg": "ES256", "kid": self._published["kid"]}
            tokens = {"access_token": "a", "token_type": "Bearer", "refresh_token": "refresh-me"}
            signed = jwt.encode(header, self.id_claims(), self.key)
            return _changed(tokens | {"id_token": signed}, self.replies["token"])
        metadata = {
            "issuer": self.issuer,
            "authorization_endpoint": f"{self.issuer}/authorize",
            "token_endpoint": f"{self.issuer}/token",
            "userinfo_endpoint": f"{self.issuer}/userinfo",
            "jwks_uri": f"{self.issuer}/keys",
            "id_token_signing_alg_values_supported": ["ES256", "HS256", "none"],
        }
        return _changed(metadata, self.replies["metadata"])


def _changed(usual: dict[str, Any], changes: dict[str, Any]) -> dict[str, Any]:
    return {name: value for name, value in (usual | changes).items() if value is not None}
