"""A small client of Calamari's REST API: session login, CSRF header, JSON."""

from __future__ import annotations

import json
from collections.abc import Mapping
from http.cookies import SimpleCookie
from typing import Any

import urllib3

from calamari_demo.errors import DemoError

API = "/api/v2/"
JSON_TYPE = "application/json"


class ApiResponse:
    """A buffered response. `headers` are case-insensitive."""

    def __init__(self, reply: urllib3.BaseHTTPResponse) -> None:
        self.status_code = reply.status
        self.headers = reply.headers
        self.content = reply.data

    @property
    def text(self) -> str:
        return self.content.decode(errors="replace")

    def json(self) -> Any:
        return json.loads(self.content)

    def __repr__(self) -> str:
        return f"<{self.status_code} {self.text[:300]}>"


class ApiClient:
    """A path like `cluster` is relative to /api/v2; `/x` is absolute.

    No status code raises. urllib3.exceptions.HTTPError when the server is unreachable.
    """

    def __init__(self, url: str, timeout: float = 30) -> None:
        self.url = url.rstrip("/")
        self.cookies: dict[str, str] = {}
        self._timeout = timeout
        self._pool = urllib3.PoolManager(retries=False)

    def login(self, username: str, password: str) -> None:
        """Open a session; DemoError when the server refuses."""
        self.get("auth/login")
        reply = self.post("auth/login", {"username": username, "password": password})
        if reply.status_code != 200:
            raise DemoError(f"{self.url} refused the login of {username}: {reply!r}")

    def get(self, path: str, headers: Mapping[str, str] | None = None) -> ApiResponse:
        return self.request("GET", path, headers=headers)

    def rows(self, path: str) -> list[Any]:
        """A list, for callers that poll: it is empty while the API is unavailable (503)."""
        reply = self.get(path)
        return list(reply.json()) if reply.status_code == 200 else []

    def post(
        self, path: str, json: Any = None, headers: Mapping[str, str] | None = None
    ) -> ApiResponse:
        return self.request("POST", path, json, headers)

    def patch(
        self, path: str, json: Any = None, headers: Mapping[str, str] | None = None
    ) -> ApiResponse:
        return self.request("PATCH", path, json, headers)

    def put(
        self, path: str, json: Any = None, headers: Mapping[str, str] | None = None
    ) -> ApiResponse:
        return self.request("PUT", path, json, headers)

    def delete(self, path: str, headers: Mapping[str, str] | None = None) -> ApiResponse:
        return self.request("DELETE", path, headers=headers)

    def address(self, path: str) -> str:
        return self.url + (path if path.startswith("/") else API + path)

    def request(
        self,
        method: str,
        path: str,
        json_body: Any = None,
        headers: Mapping[str, str] | None = None,
        body: bytes | None = None,
    ) -> ApiResponse:
        """Send `json_body` as JSON, or `body` as it is."""
        sent = self.session_headers() | dict(headers or {})
        if json_body is not None:
            body = json.dumps(json_body).encode()
            sent.setdefault("Content-Type", JSON_TYPE)
        reply = self._pool.request(
            method,
            self.address(path),
            body=body,
            headers=sent,
            redirect=False,
            timeout=self._timeout,
        )
        for line in reply.headers.getlist("Set-Cookie"):
            for name, morsel in SimpleCookie(line).items():
                self.cookies[name] = morsel.value
        return ApiResponse(reply)

    def session_headers(self) -> dict[str, str]:
        """The session's headers, for a request made by other means (a stream, a browser)."""
        headers = {"Accept": JSON_TYPE}
        if self.cookies:
            headers["Cookie"] = "; ".join(f"{name}={value}" for name, value in self.cookies.items())
        if "XSRF-TOKEN" in self.cookies:
            headers["X-XSRF-TOKEN"] = self.cookies["XSRF-TOKEN"]
        return headers
